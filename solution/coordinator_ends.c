/* coordinator_ends.c: completion of puts. In lab 4, the coordinator keeps
 * tracking a put after replying to the client, until a copy exists for every
 * owner. */
#include "coordinator_parts.h"

/* @solution lab4 */

/* Returns true if some node has acknowledged the new version on behalf of
 * `owner`. */
static bool is_held(const struct operation *operation, node_id owner)
{
    for (size_t i = 0; i < operation->count; i++)
        if (operation->replicas[i].answered &&
            operation->replicas[i].target.owner == owner)
            return true;
    return false;
}

/* Fills node->nodes with the key's current owners. node->ring cannot be used
 * for this, because it includes configured nodes that are not members. */
static bool find_owners(struct node *node, struct env *env, struct slice key)
{
    if (find_targets(node, env, key) != DYN_OK)
        return false;
    for (size_t i = 0; i < node->config.n; i++)
        node->nodes[i] = node->targets[i].owner;
    return true;
}

/* Returns true if the new version has been acknowledged for every owner. This
 * can be false even after all nodes have replied, because nodes that suspect
 * different owners may end up as fallbacks for the same owner. */
static bool is_held_for_all(struct node *node, struct env *env,
                            const struct operation *operation)
{
    if (!find_owners(node, env, operation->key))
        return false;
    for (size_t i = 0; i < node->config.n; i++)
        if (!is_held(operation, node->nodes[i]))
            return false;
    return true;
}

/* Calls the `missed` callback for each owner that has no acknowledged copy of
 * the new version. */
static void report_missed(struct node *node, struct env *env,
                          struct operation *operation)
{
    if (node->around.missed == NULL || !find_owners(node, env, operation->key))
        return;
    for (size_t i = 0; i < node->config.n; i++)
        if (!is_held(operation, node->nodes[i]))
            (void)node->around.missed(node->around.of, env, node->nodes[i],
                                      operation->key, operation->set);
}

/* Replies to the client unless it already has a reply. Frees the put once all
 * nodes have replied and every owner has a copy. */
static void settle_put(struct node *node, struct env *env,
                       struct operation *operation)
{
    if (!operation->answered) {
        answer(node, env, operation, &(struct reply){.code = DYN_OK});
        remember(node, env, operation);
    }
    if (quorum_count(operation->quorum, true) == operation->count &&
        is_held_for_all(node, env, operation))
        remove_operation(node, env, operation);
}

/* @provided C */

/* Completes a put once W nodes have stored it, and replies to the client
 * (section 4.5). */
void end_put(struct node *node, struct env *env, struct operation *operation)
{
    /* @solution lab4 */
    if (node->around.missed != NULL) {
        settle_put(node, env, operation);
        return;
    }
    /* @provided C */
    finish(node, env, operation, DYN_OK);
}

/* Frees an operation whose client already has its reply, without waiting any
 * longer for the remaining nodes. */
void leave(struct node *node, struct env *env, struct operation *operation)
{
    /* @solution lab4 */
    if (operation->kind == PUTTING)
        report_missed(node, env, operation);
    /* @provided C */
    remove_operation(node, env, operation);
}

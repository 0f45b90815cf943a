/* coordinator_ends.c: how puts end; with lab 4, not before all owners have the version. */
#include "coordinator_parts.h"

/* @solution lab4 */

/* Whether a node has confirmed that it holds the new version for that owner. */
static bool is_held(const struct operation *operation, node_id owner)
{
    for (size_t i = 0; i < operation->count; i++)
        if (operation->replicas[i].answered &&
            operation->replicas[i].target.owner == owner)
            return true;
    return false;
}

/* Whether the new version is held for every owner. Nodes that suspect different owners may
 * stand in for the same one. Then all have answered, and an owner is still left out. */
static bool is_held_for_all(struct node *node,
                            const struct operation *operation)
{
    if (ring_preference_list(node->ring, ring_position(operation->key),
                             node->config.n, node->nodes) != DYN_OK)
        return false;
    for (size_t i = 0; i < node->config.n; i++)
        if (!is_held(operation, node->nodes[i]))
            return false;
    return true;
}

/* Reports the owners for which no node holds the new version. */
static void report_missed(struct node *node, struct env *env,
                          struct operation *operation)
{
    if (node->around.missed == NULL ||
        ring_preference_list(node->ring, ring_position(operation->key),
                             node->config.n, node->nodes) != DYN_OK)
        return;
    for (size_t i = 0; i < node->config.n; i++)
        if (!is_held(operation, node->nodes[i]))
            (void)node->around.missed(node->around.of, env, node->nodes[i],
                                      operation->key, operation->set);
}

/* Answers a put, and forgets it when all have answered. */
static void settle_put(struct node *node, struct env *env,
                       struct operation *operation)
{
    if (!operation->answered) {
        answer(node, env, operation, &(struct reply){.code = DYN_OK});
        remember(node, env, operation);
    }
    if (quorum_count(operation->quorum, true) == operation->count &&
        is_held_for_all(node, operation))
        remove_operation(node, env, operation);
}

/* @provided C */

/* Ends a put that W nodes hold: its client is answered. */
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

/* Forgets an answered operation though some nodes have not replied. */
void leave(struct node *node, struct env *env, struct operation *operation)
{
    /* @solution lab4 */
    if (operation->kind == PUTTING)
        report_missed(node, env, operation);
    /* @provided C */
    remove_operation(node, env, operation);
}

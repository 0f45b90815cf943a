/* replica_hooks.c: what the coordinator asks the rest of its node (surroundings.h): who
 * holds a key, who stands in for an owner, and what is kept for others. */
#include "node_common.h"

#include "dynamo/err.h"
#include "dynamo/sloppy.h"
#include "dynamo/surroundings.h"

#include <string.h>

static int list_owners(struct node *node, struct slice key)
{
    return ring_preference_list(node->ring, ring_position(key), node->n,
                                node->list);
}

bool failure_owns(struct node *node, node_id who, struct slice key)
{
    if (list_owners(node, key) == DYN_OK)
        for (uint32_t i = 0; i < node->n; i++)
            if (node->list[i] == who)
                return true;
    return false;
}

static int find_targets(void *of, struct env *env, struct slice key,
                        struct target *targets)
{
    struct node *const node = of;
    const uint64_t now_ms = env_now_ms(env);
    size_t count = node->n;
    bool all_well = true;
    int rv = list_owners(node, key);

    if (node->sloppy == 0) {
        for (size_t i = 0; i < count && rv == DYN_OK; i++)
            targets[i] = (struct target){node->list[i], node->list[i]};
        return rv;
    }
    for (size_t i = 0; i < count && rv == DYN_OK; i++) {
        node->suspected[i] =
            detector_suspects(node->detector, node->list[i], now_ms);
        all_well = all_well && !node->suspected[i];
    }
    if (rv == DYN_OK && !all_well) {
        count = ring_members(node->ring, NULL, 0);
        rv = ring_preference_list(node->ring, ring_position(key), count,
                                  node->list);
        for (size_t i = node->n; i < count && rv == DYN_OK; i++)
            node->suspected[i] =
                detector_suspects(node->detector, node->list[i], now_ms);
    }
    if (rv == DYN_OK)
        rv = sloppy_targets(node->list, node->suspected, count, node->n,
                            targets);
    return rv;
}

static void note_asked(void *of, struct env *env, node_id asked)
{
    struct node *const node = of;

    /* Without memory, the detector does not suspect that node. */
    if (asked != node->self)
        (void)detector_asked(node->detector, asked, env_now_ms(env));
}

static node_id name(void *of)
{
    const struct node *const node = of;

    return node->handoff == NULL ? node->self : handoff_name(node->handoff);
}

/* Adds what was read of the key from other nodes (transition_reads.c). */
static int add_lent(struct node *node, struct slice key, struct slice *set)
{
    struct slice merged;
    int rv;

    if (node->lent.size == 0 || key.size != node->lent_key.size ||
        memcmp(key.data, node->lent_key.data, key.size) != 0)
        return DYN_OK;
    rv = coordinator_rules(node->store)->merge(*set, node->lent, &merged);
    STUDENT_FREE((void *)(uintptr_t)set->data);
    *set = rv == DYN_OK ? merged : (struct slice){NULL, 0};
    return rv;
}

static int held(void *of, struct env *env, struct slice key, struct slice *set)
{
    struct node *const node = of;
    int rv;

    if (node->handoff == NULL) {
        *set = (struct slice){NULL, 0};
        return DYN_OK;
    }
    /* Where owners change, any node may have been one, so hints for all nodes count. */
    if (node->gossip != NULL) {
        rv = handoff_held(node->handoff, env, key, node->members,
                          node->member_count, set);
        return rv == DYN_OK ? add_lent(node, key, set) : rv;
    }
    rv = list_owners(node, key);
    return rv != DYN_OK ? rv
                        : handoff_held(node->handoff, env, key, node->list,
                                       node->n, set);
}

int failure_keep_for_owners(struct node *node, struct env *env,
                            struct slice key, struct slice set)
{
    int rv = list_owners(node, key);

    if (rv == DYN_OK)
        memcpy(node->owners, node->list, node->n * sizeof *node->owners);
    for (uint32_t i = 0; i < node->n && rv == DYN_OK; i++) {
        struct slice now;

        rv = node->owners[i] == node->self
                 ? coordinator_merge(node->store, env, key, set, &now)
                 : handoff_keep(node->handoff, env, node->owners[i], key, set);
    }
    return rv;
}

static int hold(void *of, struct env *env, node_id owner, struct slice key,
                struct slice set)
{
    struct node *const node = of;
    struct slice now;

    /* This node has become an owner since it began to coordinate, or keeps no hints. */
    if (owner == node->self || node->handoff == NULL)
        return coordinator_merge(node->store, env, key, set, &now);
    /* The node that sent the hint may not know the present owners yet. */
    if (node->gossip != NULL && !failure_owns(node, owner, key))
        return failure_keep_for_owners(node, env, key, set);
    return handoff_keep(node->handoff, env, owner, key, set);
}

static int missed(void *of, struct env *env, node_id owner, struct slice key,
                  struct slice set)
{
    struct node *const node = of;

    return node->sloppy != 0 && node->handoff != NULL
               ? hold(node, env, owner, key, set)
               : DYN_OK;
}

static int storing(void *of, struct env *env, struct slice key,
                   struct slice set)
{
    struct node *const node = of;

    (void)env;
    if (node->gossip != NULL && !failure_owns(node, node->self, key))
        node->strays = true;
    return node->antientropy == NULL
               ? DYN_OK
               : antientropy_storing(node->antientropy, key, set);
}

void failure_surround(struct node *node)
{
    coordinator_surround(
        node->store,
        &(struct surroundings){.of = node,
                               .targets = find_targets,
                               .asked = note_asked,
                               .name = name,
                               .held = held,
                               .hold = hold,
                               .storing = node->antientropy == NULL &&
                                                  node->gossip == NULL
                                              ? NULL
                                              : storing,
                               .missed = missed});
}

#include "previous_rings.h"

#include "dynamo/err.h"
#include "node_common.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { PREVIOUS_RINGS_MAX = 32 }; /* older rings are discarded */

int lab4_previous_rings_init(struct previous_rings *previous,
                             const struct config *config,
                             const struct placement *placement)
{
    *previous = (struct previous_rings){
        .config = config,
        .placement = placement,
        .is_peer = calloc(config->member_count, sizeof(bool)),
        .nodes = lab4_alloc_node_list(config)};
    return previous->is_peer == NULL || previous->nodes == NULL ? DYN_ENOMEM
                                                                : DYN_OK;
}

static void free_rings(struct previous_rings *previous)
{
    for (size_t i = 0; i < previous->ring_count; i++)
        close_ring(previous->rings[i]); // NOLINT(*.ArrayBound)
    free(previous->rings);
    previous->rings = NULL;
    previous->ring_count = 0;
}

void lab4_previous_rings_close(struct previous_rings *previous)
{
    free_rings(previous);
    free(previous->changes);
    free(previous->is_peer);
    free(previous->nodes);
}

/* Returns the settled_count that applies to a new change log. */
static size_t count_settled(const struct previous_rings *previous,
                            const struct view_change *changes, size_t count)
{
    size_t settled = 0;

    /* Gossip can insert a change in the middle of the log, so only the common
     * prefix of the old and new logs remains settled. */
    while (settled < count && settled < previous->settled_count &&
           memcmp(&changes[settled], &previous->changes[settled],
                  sizeof *changes) == 0)
        settled++;
    /* Every change log starts with the joins of the seed nodes. settled_count
     * is not persistent, so a restarted node falls back to this minimum. */
    if (settled < previous->config->first)
        settled = previous->config->first;
    if (count > PREVIOUS_RINGS_MAX && settled < count - PREVIOUS_RINGS_MAX)
        settled = count - PREVIOUS_RINGS_MAX;
    return settled < count ? settled : count;
}

int lab4_previous_rings_set_view(struct previous_rings *previous,
                                 const struct view *view, enum view_state state)
{
    const size_t count = view_changes(view, NULL, 0);
    struct view_change *const changes = calloc(count + 1, sizeof *changes);

    assert(previous->settled_count <= previous->change_count);
    if (changes == NULL)
        return DYN_ENOMEM;
    (void)view_changes(view, changes, count);
    previous->settled_count = count_settled(previous, changes, count);
    free_rings(previous);
    free(previous->changes);
    previous->changes = changes;
    previous->change_count = count;
    previous->view_pending = state == VIEW_STATE_PENDING;
    return DYN_OK;
}

void lab4_previous_rings_discard(struct previous_rings *previous)
{
    assert(!previous->view_pending);
    free_rings(previous);
    previous->settled_count = previous->change_count;
    previous->needed = false;
}

/* ---- Building the rings ---- */

/* Builds the ring that results from the first `count` changes. Like view_ring,
 * skips changes that the ring rejects. */
static int apply_changes(const struct previous_rings *previous, size_t count,
                         struct ring **ring)
{
    struct ring *result = NULL;
    int rv = ring_open(&result, &previous->config->ring);

    assert(count <= previous->change_count);
    for (size_t i = 0; i < count && rv == DYN_OK; i++) {
        const struct view_change *const change = &previous->changes[i];

        if ((change->kind == VIEW_JOIN
                 ? ring_join(result, change->node, change->weight)
                 : ring_leave(result, change->node)) == DYN_ENOMEM)
            rv = DYN_ENOMEM;
    }
    if (rv == DYN_OK)
        *ring = result;
    else
        close_ring(result);
    return rv;
}

int lab4_previous_rings_ring_after(const struct previous_rings *previous,
                                   size_t count, struct ring **ring)
{
    for (; count > 0; count--) {
        const int rv = apply_changes(previous, count, ring);

        if (rv != DYN_OK || ring_members(*ring, NULL, 0) >= previous->config->n)
            return rv;
        close_ring(*ring);
    }
    return lab4_placement_build_seed_ring(previous->placement, ring);
}

/* Sets is_peer for every member of the ring except this node. */
static void mark_peers(struct previous_rings *previous, const struct ring *ring)
{
    const struct config *const config = previous->config;
    const size_t count =
        ring_members(ring, previous->nodes, config->member_count);

    for (size_t i = 0; i < config->member_count; i++)
        for (size_t j = 0; j < count && j < config->member_count; j++)
            if (previous->nodes[j] == config->members[i] &&
                previous->nodes[j] != config->self)
                previous->is_peer[i] = true;
}

int lab4_previous_rings_build(struct previous_rings *previous)
{
    const size_t count = previous->change_count - previous->settled_count +
                         (previous->view_pending ? 1 : 0);
    int rv = DYN_OK;

    if (count == previous->ring_count)
        return DYN_OK;
    /* The rings are freed whenever a value that `count` depends on changes. */
    assert(previous->rings == NULL);
    previous->rings = calloc(count, sizeof(struct ring *));
    if (previous->rings == NULL)
        return DYN_ENOMEM;
    memset(previous->is_peer, 0, previous->config->member_count * sizeof(bool));
    mark_peers(previous, previous->placement->ring);
    for (size_t i = 0; i < count && rv == DYN_OK; i++) {
        rv = lab4_previous_rings_ring_after(
            previous, previous->settled_count + i, &previous->rings[i]);
        if (rv == DYN_OK) {
            previous->ring_count++;
            mark_peers(previous, previous->rings[i]);
        }
    }
    if (rv != DYN_OK)
        free_rings(previous);
    return rv;
}

/* ---- Looking up a key ---- */

/* Returns true if the ring assigns the key to N nodes other than this node, and
 * stores those owners in previous->nodes. */
static bool is_owned_by_others(struct previous_rings *previous,
                               const struct ring *ring, struct slice key)
{
    const struct config *const config = previous->config;

    if (ring_preference_list(ring, ring_position(key), config->n,
                             previous->nodes) != DYN_OK)
        return false;
    for (uint32_t i = 0; i < config->n; i++)
        if (previous->nodes[i] == config->self)
            return false;
    return true;
}

int lab4_previous_rings_next(struct previous_rings *previous, struct slice key,
                             size_t *index, const node_id **owners)
{
    const int rv = lab4_previous_rings_build(previous);

    if (rv != DYN_OK)
        return rv;
    *owners = previous->nodes;
    for (; *index < previous->ring_count; ++*index)
        if (is_owned_by_others(previous, previous->rings[*index], key)) {
            previous->needed = true;
            return DYN_OK;
        }
    /* Check the current ring last. If a view is pending, the loop above has
     * already checked it. */
    if (!previous->view_pending && *index == previous->ring_count &&
        is_owned_by_others(previous, previous->placement->ring, key))
        return DYN_OK;
    return DYN_ENOENT;
}

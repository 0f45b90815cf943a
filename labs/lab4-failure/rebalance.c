/* rebalance.c: when the membership changes, a node makes its ring anew and hands on
 * what belongs to other nodes now. */
#include "node_common.h"

#include "dynamo/err.h"
#include "dynamo/surroundings.h"
#include "dynamo/view.h"

#include <stdlib.h>
#include <string.h>

/* Looked at in one go. */
enum { MOVE_MOST = 256 };

/* ---- Placement ---- */

/* The ring of the store's first members. */
static int make_first_ring(const struct node *node, struct ring **ring)
{
    struct ring *made = NULL;
    int rv = ring_open(&made, &node->places);

    for (size_t i = 0; rv == DYN_OK && i < node->first; i++)
        rv = ring_join(made, node->members[i], 1);
    if (rv == DYN_OK)
        *ring = made;
    else
        ring_close(made);
    return rv;
}

/* Room for all nodes of a ring. */
static int make_room(struct node *node, const struct ring *ring)
{
    const size_t there = ring_members(ring, NULL, 0),
                 count =
                     there > node->member_count ? there : node->member_count;
    node_id *const list = calloc(count + 1, sizeof *list);
    bool *const suspected = calloc(count + 1, sizeof *suspected);

    if (list == NULL || suspected == NULL) {
        free(list);
        free(suspected);
        return DYN_ENOMEM;
    }
    free(node->list);
    free(node->suspected);
    node->list = list;
    node->suspected = suspected;
    return DYN_OK;
}

/* DYN_ETODO while that is not written without which nothing is compared, though
 * antientropy_open is. The question is about a range of no node, so nobody is answered. */
static int try_antientropy(const struct node *node, struct env *env)
{
    const struct message question = {
        .kind = MESSAGE_ASK_TREE,
        .range = {(const uint8_t *)node->owners, node->n * sizeof(node_id)},
        .path = {(const uint8_t *)"", 0},
        .hash = {(const uint8_t *)"", 0}};

    memset(node->owners, 0xff, node->n * sizeof(node_id));
    return antientropy_take(node->antientropy, env, node->self, &question)
               ? DYN_OK
               : failure_note_error(env, "antientropy_take", DYN_ETODO);
}

static int open_antientropy(struct node *node, struct env *env)
{
    const struct antientropy_config config = {.self = node->self,
                                              .n = node->n,
                                              .ring = node->ring,
                                              .store = node->store,
                                              .detector = node->detector};

    int rv;

    if (node->sync_ms == 0)
        return DYN_OK;
    rv = failure_note_error(env, "antientropy_open",
                            antientropy_open(&node->antientropy, &config, env));
    return rv == DYN_OK ? try_antientropy(node, env) : rv;
}

int failure_place(struct node *node, struct env *env)
{
    struct ring *made = NULL;
    int rv;

    if (node->gossip != NULL && gossip_view(node->gossip) == NULL)
        rv = failure_note_error(env, "gossip_view", DYN_ETODO);
    else if (node->gossip != NULL)
        rv = failure_note_error(
            env, "view_ring",
            view_ring(gossip_view(node->gossip), &node->places, &made));
    else
        rv = make_first_ring(node, &made);
    if (rv == DYN_OK && ring_members(made, NULL, 0) < node->n) {
        ring_close(made);
        if (node->ring != NULL)
            return failure_follow_view(node, false);
        rv = make_first_ring(node, &made);
    }
    if (rv != DYN_OK)
        return rv;
    rv = make_room(node, made);
    if (rv == DYN_OK && node->gossip != NULL)
        rv = failure_follow_view(node, false);
    if (rv != DYN_OK) {
        ring_close(made);
        return rv;
    }
    antientropy_close(node->antientropy);
    node->antientropy = NULL;
    ring_close(node->ring);
    node->ring = made;
    failure_begin_move(node);
    return open_antientropy(node, env);
}

void failure_hear(struct node *node, struct env *env)
{
    node->stale = failure_follow_view(node, true) != DYN_OK;
    failure_read_anew(node, env);
    failure_settle(node, env);
}

/* ---- What has other owners now ---- */

/* A key and a set that outlive what happens to the store. */
struct copied {
    uint8_t *bytes;
    struct slice key, set;
};

static bool copy(struct copied *copied, struct slice key, struct slice set)
{
    copied->bytes = malloc(key.size + set.size + 1);
    if (copied->bytes == NULL)
        return false;
    memcpy(copied->bytes, key.data, key.size);
    memcpy(copied->bytes + key.size, set.data, set.size);
    copied->key = (struct slice){copied->bytes, key.size};
    copied->set = (struct slice){copied->bytes + key.size, set.size};
    return true;
}

void failure_begin_move(struct node *node)
{
    node->move = MOVE_KEYS;
    node->moved_size = 0;
    node->strays = false;
}

static void come_to(struct node *node, struct slice place)
{
    memcpy(node->moved, place.data, place.size);
    node->moved_size = place.size;
}

/* If this node is no owner of the next key any more, what it holds of the key becomes a
 * hint for each owner. Its own copy is removed when all hints are in the store. A hint is
 * dropped as always: when its owner has said that it has the versions. False: there is no
 * next key. */
static bool move_key(struct node *node, struct env *env)
{
    const struct slice after = {node->moved, node->moved_size};
    struct slice key, set;
    struct copied copied;

    if (coordinator_next(node->store, env, after, &key, &set) != DYN_OK)
        return false;
    come_to(node, key);
    /* Without memory, the key stays where it is. */
    if (failure_owns(node, node->self, key) || !copy(&copied, key, set))
        return true;
    if (failure_keep_for_owners(node, env, copied.key, copied.set) == DYN_OK)
        (void)coordinator_drop(node->store, env, copied.key);
    free(copied.bytes);
    return true;
}

/* If the next hint is for a node that is no owner any more, it becomes a hint for each
 * present owner. Its versions stay on this node, so that it forgets no name (handoff.h).
 * False: there is no next hint. */
static bool move_hint(struct node *node, struct env *env)
{
    struct slice place, set, key;
    struct copied copied;
    node_id owner = 0;

    if (node->moved_size == 0) {
        node->moved[0] = HINT_PREFIX;
        node->moved_size = 1;
    }
    if (env_next(env, (struct slice){node->moved, node->moved_size}, &place,
                 &set) != DYN_OK ||
        place.data[0] != HINT_PREFIX || place.size <= HINT_HEAD)
        return false;
    come_to(node, place);
    for (size_t i = 1; i < HINT_HEAD; i++)
        owner = owner << 8 | place.data[i];
    key = (struct slice){place.data + HINT_HEAD, place.size - HINT_HEAD};
    if (failure_owns(node, owner, key) || !copy(&copied, key, set))
        return true;
    if (failure_keep_for_owners(node, env, copied.key, copied.set) == DYN_OK)
        (void)env_delete(env, (struct slice){node->moved, node->moved_size});
    free(copied.bytes);
    return true;
}

void failure_move_some(struct node *node, struct env *env)
{
    bool more = true;

    for (int i = 0; i < MOVE_MOST && more; i++)
        more = node->move == MOVE_KEYS ? move_key(node, env)
                                       : move_hint(node, env);
    if (more)
        return;
    node->move = node->move == MOVE_KEYS ? MOVE_HINTS : MOVE_NOTHING;
    node->moved_size = 0;
}

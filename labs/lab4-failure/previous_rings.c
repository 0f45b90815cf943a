/* previous_rings.c: by which rings keys may be placed somewhere.
 *
 * A change of the membership does not reach all nodes at once, and new owners receive their
 * keys bit by bit. Two rules keep keys readable meanwhile:
 *
 * - A node places keys by a new view only when all nodes that it does not suspect have heard
 *   of it. So whichever ring the coordinator of a put uses, the owners by all other rings in
 *   use know that they have to ask elsewhere, too (transition_reads.c).
 * - A node remembers the rings before the present one until every node of them has confirmed
 *   twice that it uses the same view and keeps nothing for this node. (Twice: the last node
 *   may have handed keys to one that had confirmed before.) */
#include "node_common.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"
#include "dynamo/view.h"

#include <stdlib.h>
#include <string.h>

enum {
    FORMER_MOST = 32, /* rings; those before them are forgotten */
    SETTLE_MOST = 32, /* nodes that are asked in one go */
    SYNC_ROUNDS = 3,  /* in which anti-entropy has compared with every node */
    PASSES = 2,
};

struct former {
    struct view_change *changes; /* from which the present ring follows */
    size_t count;
    bool
        waiting; /* the view is not in use yet: some node may not have heard of it */
    size_t settled; /* keys have left all rings of fewer changes */
    /* Of `settled` changes, of one more, and so on, without node->ring; made when a key is
     * looked for. */
    struct ring **rings;
    size_t ring_count;
    bool wanted;        /* some key was looked for in them */
    uint64_t view;      /* that others are asked for */
    uint64_t since_ms;  /* when they were asked first */
    int passes;         /* how often all have said it */
    bool *asked, *said; /* of each of node->members */
};

static void drop_rings(struct former *former)
{
    for (size_t i = 0; i < former->ring_count; i++)
        ring_close(former->rings[i]);
    free(former->rings);
    former->rings = NULL;
    former->ring_count = 0;
}

void failure_close_former(struct node *node)
{
    struct former *const former = node->former;

    if (former == NULL)
        return;
    drop_rings(former);
    free(former->changes);
    free(former->asked);
    free(former->said);
    free(former);
}

int failure_open_former(struct node *node)
{
    struct former *const made = calloc(1, sizeof *made);

    if (made == NULL)
        return DYN_ENOMEM;
    node->former = made;
    made->asked = calloc(node->member_count, sizeof *made->asked);
    made->said = calloc(node->member_count, sizeof *made->said);
    return made->asked == NULL || made->said == NULL ? DYN_ENOMEM : DYN_OK;
}

int failure_follow_view(struct node *node, bool waiting)
{
    struct former *const former = node->former;
    const struct view *const view = gossip_view(node->gossip);
    const size_t count = view_changes(view, NULL, 0);
    struct view_change *const changes = calloc(count + 1, sizeof *changes);
    size_t same = 0, settled;

    if (changes == NULL)
        return DYN_ENOMEM;
    (void)view_changes(view, changes, count);
    while (same < count && same < former->count &&
           memcmp(&changes[same], &former->changes[same], sizeof *changes) == 0)
        same++;
    settled = same < former->settled ? same : former->settled;
    /* All know the first members. After a crash it is not known what has settled. */
    if (settled < node->first)
        settled = node->first;
    if (count > FORMER_MOST && settled < count - FORMER_MOST)
        settled = count - FORMER_MOST;
    drop_rings(former);
    free(former->changes);
    former->changes = changes;
    former->count = count;
    former->settled = settled < count ? settled : count;
    former->waiting = waiting;
    return DYN_OK;
}

bool failure_waits(const struct node *node)
{
    return node->former != NULL && node->former->waiting;
}

/* ---- The rings ---- */

/* The ring after the first `count` changes, as view_ring makes it of all. */
static int make_ring(const struct node *node, size_t count, struct ring **ring)
{
    struct ring *made = NULL;
    int rv = ring_open(&made, &node->places);

    for (size_t i = 0; i < count && rv == DYN_OK; i++) {
        const struct view_change *const change = &node->former->changes[i];

        if ((change->kind == VIEW_JOIN
                 ? ring_join(made, change->node, change->weight)
                 : ring_leave(made, change->node)) == DYN_ENOMEM)
            rv = DYN_ENOMEM;
    }
    if (rv == DYN_OK)
        *ring = made;
    else
        ring_close(made);
    return rv;
}

/* Notes which nodes are in a ring. */
static void note_asked(struct node *node, const struct ring *ring)
{
    const size_t count = ring_members(ring, node->list, node->member_count);

    for (size_t i = 0; i < node->member_count; i++)
        for (size_t j = 0; j < count && j < node->member_count; j++)
            if (node->list[j] == node->members[i] &&
                node->list[j] != node->self)
                node->former->asked[i] = true;
}

static int make_rings(struct node *node)
{
    struct former *const former = node->former;
    const size_t count =
        former->count - former->settled + (former->waiting ? 1 : 0);
    int rv = DYN_OK;

    if (count == former->ring_count)
        return DYN_OK;
    former->rings = calloc(count, sizeof(struct ring *));
    if (former->rings == NULL)
        return DYN_ENOMEM;
    memset(former->asked, 0, node->member_count * sizeof *former->asked);
    note_asked(node, node->ring);
    for (size_t i = 0; i < count && rv == DYN_OK; i++) {
        rv = make_ring(node, former->settled + i, &former->rings[i]);
        if (rv == DYN_OK) {
            former->ring_count++;
            note_asked(node, former->rings[i]);
        }
    }
    if (rv != DYN_OK)
        drop_rings(former);
    return rv;
}

/* Whether this node is an owner of the key by the ring. If not, the owners are in
 * node->list. */
static bool owns_by(struct node *node, const struct ring *ring,
                    struct slice key)
{
    /* No node has placed keys by a ring that is too small (failure_place). */
    if (ring_preference_list(ring, ring_position(key), node->n, node->list) !=
        DYN_OK)
        return true;
    for (uint32_t i = 0; i < node->n; i++)
        if (node->list[i] == node->self)
            return true;
    return false;
}

int failure_next_ring(struct node *node, struct slice key, size_t *ring)
{
    struct former *const former = node->former;
    const int rv = make_rings(node);

    if (rv != DYN_OK)
        return rv;
    for (; *ring < former->ring_count; ++*ring)
        if (!owns_by(node, former->rings[*ring], key)) {
            former->wanted = true;
            return DYN_OK;
        }
    /* While a view is not in use yet, node->ring is one of the others. */
    if (!former->waiting && *ring == former->ring_count &&
        !owns_by(node, node->ring, key))
        return DYN_OK;
    return DYN_ENOENT;
}

/* ---- When all nodes have heard of a view, and when keys have left the rings before ---- */

/* Names a view in "ping" and "pong"; 0 names none. An odd name asks whether a node uses the
 * view and keeps nothing for the one that asks; the even number before it, whether the node
 * has heard of the view. */
static uint64_t name_view(const struct node *node)
{
    struct digest hash;

    if (view_hash(gossip_view(node->gossip), &hash) != DYN_OK)
        return 0;
    return bytes_read(hash.byte, 8) | 1;
}

/* Whether a hint is kept for that node. */
static bool keeps_for(struct env *env, node_id owner)
{
    uint8_t place[HINT_HEAD] = {HINT_PREFIX};
    struct slice next, set;

    bytes_write(place + 1, 4, owner);
    return env_next(env, (struct slice){place, sizeof place}, &next, &set) ==
               DYN_OK &&
           next.size > sizeof place &&
           memcmp(next.data, place, sizeof place) == 0;
}

uint64_t failure_answer_ping(struct node *node, struct env *env, node_id from,
                             uint64_t view)
{
    const bool heard = view != 0 && node->former != NULL && !node->stale &&
                       (view | 1) == name_view(node);
    const bool done = heard && !node->former->waiting &&
                      node->move == MOVE_NOTHING && !node->strays &&
                      !keeps_for(env, from);

    return ((view & 1) == 0 ? heard : done) ? view : 0;
}

void failure_take_pong(struct node *node, struct env *env, node_id from,
                       uint64_t view)
{
    struct former *const former = node->former;
    bool all = true;

    if (former == NULL || view == 0 || view != former->view)
        return;
    for (size_t i = 0; i < node->member_count; i++) {
        if (node->members[i] == from)
            former->said[i] = true;
        all = all && (!former->asked[i] || former->said[i]);
    }
    if (all && former->waiting)
        failure_settle(node, env);
}

/* A node that has left and is silent may never come back. What it held other owners hold,
 * and anti-entropy has brought it here. */
static bool is_gone(const struct node *node, struct env *env, node_id who)
{
    const size_t count =
        ring_members(node->ring, node->list, node->member_count);
    const uint64_t now_ms = env_now_ms(env);

    for (size_t i = 0; i < count && i < node->member_count; i++)
        if (node->list[i] == who)
            return false;
    return node->sync_ms > 0 &&
           detector_suspects(node->detector, who, now_ms) &&
           now_ms - node->former->since_ms >
               (uint64_t)SYNC_ROUNDS * count * node->sync_ms;
}

/* Whether the answer of a node is not waited for. */
static bool is_passed_over(const struct node *node, struct env *env,
                           node_id who)
{
    return node->former->waiting
               ? detector_suspects(node->detector, who, env_now_ms(env))
               : is_gone(node, env, who);
}

void failure_settle(struct node *node, struct env *env)
{
    struct former *const former = node->former;
    uint64_t view = name_view(node);
    size_t missing = 0;

    if (former == NULL || !(former->wanted || former->waiting) || node->stale ||
        view == 0 || make_rings(node) != DYN_OK)
        return;
    if (former->waiting)
        view &= ~(uint64_t)1;
    if (view != former->view) {
        memset(former->said, 0, node->member_count * sizeof *former->said);
        former->view = view;
        former->passes = 0;
        former->since_ms = env_now_ms(env);
    }
    for (size_t i = 0; i < node->member_count && missing < SETTLE_MOST; i++) {
        const node_id who = node->members[i];

        if (!former->asked[i] || former->said[i] ||
            is_passed_over(node, env, who))
            continue;
        missing++;
        (void)detector_asked(node->detector, who, env_now_ms(env));
        env_send(env, who,
                 &(struct message){.kind = MESSAGE_PING, .operation = view});
    }
    if (missing > 0)
        return;
    memset(former->said, 0, node->member_count * sizeof *former->said);
    if (former->waiting) {
        node->stale = failure_place(node, env) != DYN_OK;
        return;
    }
    if (++former->passes < PASSES)
        return;
    drop_rings(former);
    former->settled = former->count;
    former->wanted = false;
    former->view = 0;
}

/* node_common.h: the node of lab 4, which dynamo_node.c and failure_*.c implement. */
#ifndef LAB4_FAILURE_H
#define LAB4_FAILURE_H

#include "dynamo/antientropy.h"
#include "dynamo/coordinator.h"
#include "dynamo/detector.h"
#include "dynamo/gossip.h"
#include "dynamo/handoff.h"
#include "dynamo/ring.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { HINT_HEAD = 1 + 4, PLACE_MAX = HINT_HEAD + KEY_SIZE_MAX };

/* When keys may have other owners than before, a node looks through what it holds in its
 * own name, and then through its hints. */
enum move { MOVE_NOTHING, MOVE_KEYS, MOVE_HINTS };

struct node {
    node_id self;
    uint32_t n, r, sloppy, handoff_ms, sync_ms, gossip_ms, retry_ms, give_up_ms;
    struct ring_config places;
    node_id *members; /* all nodes that there can be */
    size_t member_count, first;
    struct ring *ring;
    struct detector *detector;
    struct handoff *handoff;         /* NULL: hints are never looked at */
    struct antientropy *antientropy; /* NULL: none is wanted */
    struct gossip *gossip;           /* NULL: membership never changes */
    struct node *store; /* the coordinator's node, which is another struct */
    node_id *list;   /* room for all nodes of the ring, and all that can be */
    bool *suspected; /* likewise */
    node_id *owners; /* room for n */
    bool stale; /* the view has changed, and there was no memory to follow it */
    enum move move;
    bool strays;              /* it has stored a key of which it is no owner */
    uint8_t moved[PLACE_MAX]; /* the last key that `move` has come to */
    size_t moved_size;
    struct former *former;    /* NULL: membership never changes */
    struct reading *readings; /* the latest first */
    uint64_t reading_count;   /* begun so far */
    /* What was read elsewhere of a key, while it is told. */
    struct slice lent_key, lent;
    timer_id probe, look, sync, ask, step, read;
};

/* Frees what a function of a student's has allocated. In a host that is no memory of
 * malloc's (labs/host/heap.h). */
#ifndef STUDENT_FREE
#define STUDENT_FREE free
#endif
void STUDENT_FREE(void *address);

/* Gives `rv`. If it is an error, notes which function returned it: outside the node only
 * the result of open is known. */
int failure_note_error(struct env *env, const char *function, int rv);

/* ---- replica_hooks.c ---- */

/* Has the coordinator ask this node who holds a key (surroundings.h). */
void failure_surround(struct node *node);

/* Whether `who` is an owner of a key. If so, all its owners are in node->list. */
bool failure_owns(struct node *node, node_id who, struct slice key);

/* Keeps a set for all owners of its key, one of which may be this node. */
int failure_keep_for_owners(struct node *node, struct env *env,
                            struct slice key, struct slice set);

/* ---- rebalance.c ---- */

/* Places keys by the present view of the membership. If fewer than n nodes are members,
 * the ring stays as it was. */
int failure_place(struct node *node, struct env *env);

/* The view has changed. When all nodes have heard of it, keys are placed by it. Without
 * memory for this, the next TIMER_GOSSIP tries again. */
void failure_hear(struct node *node, struct env *env);

/* Begins to look for keys and hints that have other owners now. */
void failure_begin_move(struct node *node);

/* Hands some of them on. */
void failure_move_some(struct node *node, struct env *env);

/* ---- previous_rings.c ---- */

int failure_open_former(struct node *node);
void failure_close_former(struct node *node);

/* Notes the present view. Keys are placed by it now, or `waiting`: later, as some node may not
 * have heard of it. */
int failure_follow_view(struct node *node, bool waiting);
bool failure_waits(const struct node *node);

/* Finds the first ring from *ring on, of those that may still be in use, by which this node
 * is no owner of the key, and stores the owners in node->list. The oldest ring is 0, the last
 * the present one. DYN_ENOENT: there is none. DYN_ENOMEM. */
int failure_next_ring(struct node *node, struct slice key, size_t *ring);

/* Called every gossip_ms. While this node waits: asks the others, by "ping" with the name of
 * the view, whether they have heard of it; when all have, places keys by it. Afterwards: asks
 * whether they use it, too, and keep nothing for this node; when all have confirmed this,
 * forgets former rings. */
void failure_settle(struct node *node, struct env *env);
/* What "pong" says to that: the same name, or 0. */
uint64_t failure_answer_ping(struct node *node, struct env *env, node_id from,
                             uint64_t view);
void failure_take_pong(struct node *node, struct env *env, node_id from,
                       uint64_t view);

/* ---- node_status.c ---- */

/* Replies to "status?" with lists of nodes, one list per line:
 *     members: 1 2 3
 *     suspects: 3
 *     rebalancing:        this node, while it is applying a membership change
 *     lab3-coordinator:   this node, if coordinator.c was not extended for lab 4 */
void failure_send_status(struct node *node, struct env *env, node_id to,
                         uint64_t operation);

/* ---- transition_reads.c ---- */

/* Whether a client's get has to wait until this node has read the key from others. It then
 * goes on by itself. */
bool failure_read_first(struct node *node, struct env *env, request_id request,
                        const struct request *asked);

/* The same of a "versions?"; and whether a "versions" is the answer to such a reading. */
bool failure_take_versions(struct node *node, struct env *env, node_id from,
                           const struct message *message);

/* Called every retry_ms while there are readings: asks again. */
void failure_read_again(struct node *node, struct env *env);
/* Keys have other owners now: begins all readings anew. */
void failure_read_anew(struct node *node, struct env *env);

void failure_close_readings(struct node *node);

#endif

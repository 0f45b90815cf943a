/* view_barrier.h: waits for the other nodes during a membership change.
 *
 * A change does not reach all nodes at once, and new owners receive their keys
 * gradually. Two barriers keep every key readable in the meantime:
 *
 * 1. A node switches to the ring of a new view only after every node that it
 *    does not suspect has received that view. Whichever ring the coordinator of
 *    a put uses, the owners on the other rings will therefore also look for the
 *    key on that ring (transition_reads.h).
 * 2. A node keeps its previous rings until every member of those rings has
 *    confirmed, in two separate rounds, that it uses the same view and has
 *    nothing left to hand off to the node. One round is not enough, because the
 *    last node to confirm may have handed keys to one that confirmed earlier.
 *
 * A query is sent in the `operation` field of a "ping". The "pong" repeats the
 * query to confirm it, and contains 0 otherwise. */
#ifndef LAB4_VIEW_BARRIER_H
#define LAB4_VIEW_BARRIER_H

#include "dynamo/detector.h"
#include "dynamo/view.h"
#include "placement.h"
#include "previous_rings.h"
#include "rebalance.h"

#include <stdint.h>

struct view_barrier {
    const struct config *config;
    const struct placement *placement;
    struct previous_rings *previous;
    const struct rebalance *rebalance;
    struct detector *detector;

    uint64_t query;      /* the query being sent to peers, or 0 if none */
    uint64_t started_ms; /* when the query was first sent */
    int rounds;          /* completed rounds of confirmations */
    /* confirmed[i] is true if config->members[i] confirmed in this round. */
    bool *confirmed;
    node_id *nodes; /* scratch space */
};

/* Returns DYN_OK or DYN_ENOMEM. The other arguments must outlive `barrier`. */
int lab4_barrier_init(struct view_barrier *barrier, const struct config *config,
                      const struct placement *placement,
                      struct previous_rings *previous,
                      const struct rebalance *rebalance,
                      struct detector *detector);
void lab4_barrier_close(struct view_barrier *barrier);

/* Returns a nonzero ID derived from the view's hash, or 0 if hashing fails. The
 * functions below take the ID of this node's latest view. */
uint64_t lab4_barrier_view_id(const struct view *view);

/* Pings the peers that have not yet confirmed the current query. Returns true
 * once the first barrier has been passed, in which case the caller must switch
 * to the new ring. Discards the previous rings once the second barrier has been
 * passed. */
bool lab4_barrier_poll(struct view_barrier *barrier, struct env *env,
                       uint64_t view_id);

/* Returns the value of the `operation` field for the "pong" that replies to a
 * peer's query. */
uint64_t lab4_barrier_reply(const struct view_barrier *barrier, struct env *env,
                            uint64_t view_id, node_id from, uint64_t query);

/* Records a peer's "pong". Returns true if every peer has now confirmed the
 * pending view, so that the caller can poll without waiting for its timer. */
bool lab4_barrier_on_pong(struct view_barrier *barrier, node_id from,
                          uint64_t query);

#endif

/* detector.h: a local, timeout-based failure detector (section 4.8.3). You
 * implement these functions in detector.c (lab 4, part A).
 *
 * A node detects failures from its own traffic and does not consult other
 * nodes. It suspects a peer that leaves a request unanswered for too long, and
 * stops suspecting the peer as soon as any message arrives from it. Suspected
 * peers are probed with exponential backoff. A peer that stays down therefore
 * causes very little traffic, yet its recovery is still detected.
 *
 * These functions work on in-memory data only. Times come from this node's
 * clock (env_now_ms). They are below 2^63 ms and never decrease from one call
 * to the next.
 *
 * Ownership: the caller must close every detector that it opens. Pointer
 * arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with false if the function returns a bool. Only detector_close
 * accepts NULL. Any function that returns an error code may return
 * DYN_ENOMEM. */
#ifndef DYNAMO_DETECTOR_H
#define DYNAMO_DETECTOR_H

#include "dynamo/node.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* ---- Suspicion ---- */

struct detector; /* defined by your implementation */

/* All values are in milliseconds, in the range 1 .. DETECTOR_MS_MAX. */
struct detector_config {
    /* The timeout: how long a request may go unanswered before the node is
     * suspected. */
    uint32_t patience_ms;
    /* The delay from the start of the suspicion to the first probe. */
    uint32_t probe_ms;
    /* The maximum interval between two probes; at least probe_ms. */
    uint32_t probe_most_ms;
};

enum {
    DETECTOR_MS_MAX = 3600000, /* one hour */
    /* The limit on an adaptive timeout, as a multiple of patience_ms. */
    DETECTOR_PATIENCE_MOST = 4,
};

/* Creates a detector with no suspected nodes and stores it in *detector. The
 * caller must close it.
 * DYN_EINVAL: a setting is out of range. */
int detector_open(struct detector **detector,
                  const struct detector_config *config);

/* Frees the detector. NULL is allowed. */
void detector_close(struct detector *detector);

/* Records that a node is being sent a request that requires a reply. If a
 * request to that node is already outstanding, the timeout still runs from the
 * earlier request. */
int detector_asked(struct detector *detector, node_id node, uint64_t now_ms);

/* Records that a message arrived from a node, whether or not it is a reply.
 * Afterwards, no request to that node is outstanding. It is not an error to
 * call this function when no request is outstanding. */
int detector_heard(struct detector *detector, node_id node, uint64_t now_ms);

/* Returns whether a node is suspected. A node is suspected if a request to it
 * has been outstanding for at least patience_ms.
 *
 * A detector may optionally adapt its timeout. This is allowed for a node that
 * has been slow at least once, meaning that a message arrived from it after a
 * request had been outstanding for more than a tenth of patience_ms. For such a
 * node, the detector may use a longer timeout, up to DETECTOR_PATIENCE_MOST
 * times patience_ms, and may choose a different timeout for each request. */
bool detector_suspects(const struct detector *detector, node_id node,
                       uint64_t now_ms);

/* ---- Probes ----
 *
 * A probe checks whether a suspected node is alive. The first probe is due
 * probe_ms after the suspicion began. Each later probe is due one backoff
 * interval after detector_due last returned the node. The first interval is
 * twice probe_ms, and each later interval is twice the previous one. All
 * intervals are capped at probe_most_ms. */

/* Lists the nodes that are due for a probe. Stores them in
 * nodes[0 .. *count - 1] in ascending order, and treats them as probed at
 * `now_ms`. If more than `capacity` nodes are due, those with the lowest IDs
 * are listed and the others remain due.
 * DYN_EINVAL: `capacity` is 0. */
int detector_due(struct detector *detector, uint64_t now_ms, node_id *nodes,
                 size_t capacity, size_t *count);

/* Stores in *at_ms the time at which the next probe is due. That time may be in
 * the past.
 * DYN_ENOENT: no probe will become due unless another request is sent. */
int detector_next(const struct detector *detector, uint64_t *at_ms);

#endif

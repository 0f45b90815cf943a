/* detector.h: a local, timeout-based failure detector (section 4.8.3). You
 * implement these functions in detector.c (lab 4).
 *
 * Times come from this node's clock (env_now_ms), and never decrease from one
 * call to the next. */
#ifndef DYNAMO_DETECTOR_H
#define DYNAMO_DETECTOR_H

#include "dynamo/node.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Suspicion ---- */

struct detector; /* defined by your implementation */

/* All values are in milliseconds, in the range 1 .. DETECTOR_MS_MAX. */
struct detector_config {
    uint32_t patience_ms;   /* the timeout for a request */
    uint32_t probe_ms;      /* the initial interval between probes */
    uint32_t probe_most_ms; /* the maximum interval; at least probe_ms */
};

enum {
    DETECTOR_MS_MAX = 3600000, /* one hour */
    /* The limit on an adaptive timeout, as a multiple of patience_ms. */
    DETECTOR_PATIENCE_MOST = 4,
};

/* Creates a detector with no suspected nodes. The caller must close it. */
[[nodiscard]] int detector_open(struct detector **detector,
                                const struct detector_config *config);

/* Frees the detector. NULL is allowed. */
void detector_close(struct detector *detector);

/* Records that a node is being sent a request that requires a reply. */
[[nodiscard]] int detector_asked(struct detector *detector, node_id node,
                                 uint64_t now_ms);

/* Records that a message arrived from a node, whether or not it is a reply.
 * Afterwards, no request to that node is outstanding. */
[[nodiscard]] int detector_heard(struct detector *detector, node_id node,
                                 uint64_t now_ms);

/* Returns whether a node is suspected, which is the case once its oldest
 * outstanding request has timed out. The timeout may be anything from
 * patience_ms to DETECTOR_PATIENCE_MOST times patience_ms. A node stays
 * suspected until a message arrives from it. */
bool detector_suspects(const struct detector *detector, node_id node,
                       uint64_t now_ms);

/* ---- Probes ----
 *
 * Probes find out whether a suspected node has recovered. Only a node with an
 * outstanding request may be probed. Any schedule within these limits is
 * correct:
 * - Recovery is detected quickly. A suspected node never waits longer than
 *   probe_most_ms for a probe. Early in an outage, the limit is tighter: after
 *   T ms of suspicion, the next probe is due within 4 * (T + probe_ms).
 * - Long outages are cheap. In any period of length T during one outage, a node
 *   gets at most 50 + 4 * T / probe_most_ms probes.
 *
 * Suggested design (optional): send the first probe probe_ms after the
 * suspicion began, and then double the interval up to probe_most_ms. */

/* Stores the nodes that are due for a probe in nodes[0 .. *count - 1], and
 * treats them as probed at `now_ms`. Nodes that do not fit remain due. */
[[nodiscard]] int detector_due(struct detector *detector, uint64_t now_ms,
                               node_id *nodes, size_t capacity, size_t *count);

/* Stores in *at_ms the time at which detector_due should be called next, even
 * if no node is suspected yet. The time is in the future unless a probe is due.
 * DYN_ENOENT: no request is outstanding. */
[[nodiscard]] int detector_next(const struct detector *detector,
                                uint64_t *at_ms);

/* ---- Robustness (full track only) ----
 *
 * NULL pointers, settings that are out of range and a capacity of 0 are
 * rejected with DYN_EINVAL, or with false. A call that runs out of memory
 * returns DYN_ENOMEM and changes nothing. There may be more than 1,000 nodes,
 * and times may approach 2^63 ms. */

#endif

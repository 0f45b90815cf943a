/* hedge.h: hedged requests, in which a read queries a second replica when the
 * first is slow (Dean and Barroso, The Tail at Scale, 2013). You implement
 * these functions in hedge.c (lab 5).
 *
 * The hedging delay is the per_million percentile of hedge_first, or first_us
 * while there are fewer than HEDGE_LEARNED samples. A read may use the delay
 * from its start or from any later time. You may cache the delay for up to
 * HEDGE_LEARNED samples.
 *
 * A token bucket keeps hedged requests from worsening an overload. Each read
 * that has a second replica earns `budget` credits, and other reads may too. A
 * hedged request costs 1,000 credits. The bucket holds HEDGE_CREDIT credits,
 * and may start at any level.
 *
 * The caller provides the network and the clock. Times are in microseconds and
 * never decrease. Arguments are borrowed for the duration of the call. */
#ifndef DYNAMO_HEDGE_H
#define DYNAMO_HEDGE_H

#include "dynamo/histogram.h"

#include <stddef.h>
#include <stdint.h>

struct hedge_config {
    /* The percentile to use as the delay, in millionths: 0 .. 1,000,000. */
    uint32_t per_million;
    /* The initial delay: 0 .. HEDGE_US_MAX. */
    uint64_t first_us;
    /* The number of hedged requests allowed per thousand reads: 0 .. 1000. */
    uint32_t budget;
};

enum {
    HEDGE_US_MAX = 60000000,
    HEDGE_REPLICAS_MAX = 64,
    HEDGE_LEARNED = 100,
    HEDGE_CREDIT = 10000,
};

struct hedge; /* defined by your implementation */

/* Creates a hedge object, which the caller must close. */
[[nodiscard]] int hedge_open(struct hedge **hedge,
                             const struct hedge_config *config);

/* Frees the hedge object, including any reads in progress. */
void hedge_close(struct hedge *hedge);

/* ---- Reads ---- */

/* Starts a read from 1 .. HEDGE_REPLICAS_MAX distinct replicas. The caller
 * immediately queries replicas[0]. Stores the read's number in *read. Reads are
 * numbered consecutively from 0, because callers use the number as an index. */
[[nodiscard]] int hedge_begin(struct hedge *hedge, uint64_t now_us,
                              const uint32_t *replicas, size_t count,
                              uint64_t *read);

/* Selects a read to hedge now, and any of its other replicas, which the caller
 * then queries. You may choose any read that has no reply, has not been hedged,
 * and has been running for at least its delay. A read that cannot be hedged for
 * lack of credit may be hedged later or never.
 * DYN_ENOENT: there is no such read, or not enough credit. */
[[nodiscard]] int hedge_due(struct hedge *hedge, uint64_t now_us,
                            uint64_t *read, uint32_t *replica);

/* Finds when hedge_due will next return a replica, if nothing else happens. A
 * time in the past means immediately.
 * DYN_ENOENT: no read is waiting to be hedged, or there is not enough
 * credit. */
[[nodiscard]] int hedge_next(const struct hedge *hedge, uint64_t *at_us);

/* Records a replica's reply to a read. The read uses the first reply, but stays
 * in progress until every queried replica has replied. A duplicate or
 * unsolicited reply, or a reply to an abandoned read, has no effect and may
 * return DYN_ENOENT. */
[[nodiscard]] int hedge_answered(struct hedge *hedge, uint64_t read,
                                 uint32_t replica, uint64_t now_us);

/* Abandons a read in progress. Each histogram that has no sample for the read
 * yet records the time elapsed so far, so that timeouts show up in the tail.
 * DYN_ENOENT: the read has already ended. */
[[nodiscard]] int hedge_give_up(struct hedge *hedge, uint64_t read,
                                uint64_t now_us);

/* ---- Statistics ---- */

/* Finds the replica that should coordinate the write after a read (section 5).
 * The caller calls this function right after reporting a read's first reply,
 * and the result is the replica that sent that reply. */
[[nodiscard]] int hedge_coordinator(const struct hedge *hedge,
                                    uint32_t *replica);

/* The following histograms are owned by the hedge object and stay valid until
 * the next call that modifies it. */

/* Returns the read latencies, from the start of each read to its first
 * reply. */
const struct histogram *hedge_latency(const struct hedge *hedge);

/* Returns the latencies of first requests, from the start of each read to the
 * reply from replicas[0], even if another replica replied earlier. */
const struct histogram *hedge_first(const struct hedge *hedge);

/* ---- Robustness (full track only) ----
 *
 * - NULL pointers and out-of-range numbers return DYN_EINVAL, or NULL for a
 *   histogram, and have no effect. hedge_close accepts NULL.
 * - A failed allocation returns DYN_ENOMEM and has no effect.
 * - Settings and replica IDs may reach their limits, and times may reach
 *   2^63 - 1. */

#endif

/* hedge.h: hedged requests, in which a read queries a second replica when the
 * first is slow. This module also chooses the replica that should coordinate
 * the write after a read. You implement these functions in hedge.c (lab 5,
 * part D).
 *
 * A slow replica makes a read slow only if no other replica is queried, but
 * always querying two replicas doubles the load. A compromise is to send the
 * second (hedged) request only when the first has taken longer than the 95th
 * percentile, which costs just one extra request in twenty (Dean and Barroso,
 * The Tail at Scale, 2013). However, if all replicas are slow because they are
 * overloaded, hedged requests slow them down further, which triggers even more
 * hedged requests. Hedged requests therefore have a budget that is never
 * exceeded.
 *
 * A hedged read returns the first reply that it gets, so it is an R = 1 read
 * and can be stale. With N = 3 and W = 2, for example, it can miss an
 * acknowledged put that a quorum read with R = 2 would see.
 *
 * The caller provides the network and the clock. It queries the replicas that
 * these functions select, and reports their replies. These functions work on
 * in-memory data only. Times are in microseconds and come from a single clock.
 * They are below 2^63 and never decrease from one call to the next.
 *
 * Ownership: the caller must close every hedge object that it opens. Pointer
 * arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL. Only hedge_close accepts NULL. Any function that returns an error
 * code may return DYN_ENOMEM. A call that fails changes no state and writes no
 * output. */
#ifndef DYNAMO_HEDGE_H
#define DYNAMO_HEDGE_H

#include "dynamo/histogram.h"

#include <stddef.h>
#include <stdint.h>

struct hedge_config {
    /* The fraction of first requests that should finish without a hedged
     * request, in millionths: 0 .. 1,000,000. Dean and Barroso's 95th
     * percentile is 950,000. */
    uint32_t per_million;
    /* The hedging delay to use until there are enough latency samples, in
     * microseconds: 0 .. HEDGE_US_MAX. */
    uint64_t first_us;
    /* The number of hedged requests allowed per thousand reads: 0 .. 1000. */
    uint32_t budget;
};

enum {
    HEDGE_US_MAX = 60000000,
    HEDGE_REPLICAS_MAX = 64,
    /* The number of first requests that must be measured before the percentile
     * is used as the hedging delay. */
    HEDGE_LEARNED = 100,
    /* The maximum credit that can accumulate, in thousandths of a hedged
     * request. */
    HEDGE_CREDIT = 10000,
};

struct hedge; /* defined by your implementation */

/* Creates a hedge object and stores it in *hedge. The caller must close it.
 * DYN_EINVAL: a setting is out of range. */
int hedge_open(struct hedge **hedge, const struct hedge_config *config);

/* Frees the hedge object, including any reads in progress. NULL is allowed. */
void hedge_close(struct hedge *hedge);

/* ---- Reads ---- */

/* Starts a read. The caller immediately queries the first entry of `replicas`.
 * The second entry, if there is one, is the replica that hedge_due may return
 * later. Stores the read's number in *read. Reads are numbered from 0 in the
 * order in which they start.
 *
 * The read's hedging delay is fixed at this point. The delay is the per_million
 * percentile of hedge_first (histogram_percentile). While hedge_first holds
 * fewer than HEDGE_LEARNED requests, the delay is first_us instead.
 *
 * Each read adds `budget` to the credit. The credit starts at 0 and is capped
 * at HEDGE_CREDIT.
 *
 * DYN_EINVAL: `count` is 0 or greater than HEDGE_REPLICAS_MAX, or the first two
 * replicas are the same. */
int hedge_begin(struct hedge *hedge, uint64_t now_us, const uint32_t *replicas,
                size_t count, uint64_t *read);

/* Selects a read whose hedged request should be sent now, and the replica to
 * send it to. The request is treated as sent, and reduces the credit by 1,000.
 * A read is eligible if it has no reply yet, has a second replica that has not
 * been queried, and has been running for at least its delay. Among eligible
 * reads, the read whose delay expired first is chosen, and ties go to the
 * lowest read number. The caller queries the replica immediately and calls this
 * function again until there is nothing left to send.
 * DYN_ENOENT: no read is eligible, or the credit is below 1,000. A read that
 * cannot be hedged now for lack of credit may be hedged later. */
int hedge_due(struct hedge *hedge, uint64_t now_us, uint64_t *read,
              uint32_t *replica);

/* Finds when hedge_due will next return a replica. This assumes that no read is
 * started, answered or abandoned in the meantime. The result is the time at
 * which that read's delay expires, even if it is in the past.
 * DYN_ENOENT: no read is waiting to query its second replica, or the credit is
 * below 1,000. */
int hedge_next(const struct hedge *hedge, uint64_t *at_us);

/* Records a replica's reply to a read. The read uses the first reply. A later
 * reply is recorded only in hedge_first, and only if it comes from the first
 * replica. The read is finished when every queried replica has replied. If no
 * hedged request has been sent, the first reply therefore finishes the read.
 * DYN_ENOENT: no such read is in progress, the replica was not queried, or the
 * replica has already replied. */
int hedge_answered(struct hedge *hedge, uint64_t read, uint32_t replica,
                   uint64_t now_us);

/* Abandons a read that the caller is no longer waiting for, whether or not it
 * has a reply. If a reply is still missing, the time elapsed up to `now_us` is
 * a lower bound on its latency and is recorded instead. An unanswered read is
 * recorded in hedge_latency, and an unanswered first request in hedge_first.
 * DYN_ENOENT: no such read is in progress. */
int hedge_give_up(struct hedge *hedge, uint64_t read, uint64_t now_us);

/* ---- Statistics ---- */

/* Finds the fastest replica of the most recently answered read. A read counts
 * as answered when its first reply arrives. If several reads were answered at
 * the same time, the reply that was reported last wins.
 *
 * A write usually follows a read of the same key, and the replica that replied
 * first to that read should coordinate the write (section 5). That replica is
 * fast and has the value that was read, which improves the chance of
 * read-your-writes consistency. The caller therefore calls this function as
 * soon as a read gets its first reply, and saves the result in the read's
 * context, which the client passes back with the write. A later call could
 * reflect a read of another key, which has different replicas.
 * DYN_ENOENT: no read has received a reply. */
int hedge_coordinator(const struct hedge *hedge, uint32_t *replica);

/* The following histograms are owned by the hedge object and stay valid until
 * the next call that modifies it. Both functions return NULL if `hedge` is
 * NULL. */

/* Returns the read latencies, from the start of each read to its first reply. A
 * read that was abandoned without a reply is recorded with the time until it
 * was abandoned. */
const struct histogram *hedge_latency(const struct hedge *hedge);

/* Returns the latencies of first requests. Each is measured from the start of
 * the read to the reply from its first replica, even if another replica replied
 * earlier. If the read was abandoned before that reply, the time until it was
 * abandoned is recorded. Hedging delays are computed from this histogram, not
 * from hedge_latency, because these latencies describe the replicas and do not
 * depend on hedging. */
const struct histogram *hedge_first(const struct hedge *hedge);

#endif

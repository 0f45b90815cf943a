/* staleness.h: a model of the staleness, latency and availability that result
 * from given quorum sizes. You implement these functions in staleness.c
 * (lab 2).
 *
 * In the quorum sizes, n is 1 .. STALENESS_NODES_MAX, r and w are 1 .. n, and f
 * is ignored. All times are in microseconds (us). Pointer arguments are
 * borrowed only for the duration of the call. */
#ifndef DYNAMO_STALENESS_H
#define DYNAMO_STALENESS_H

#include "dynamo/prng.h"
#include "dynamo/quorum.h"

#include <stddef.h>
#include <stdint.h>

#define STALENESS_NODES_MAX 64u

/* ---- One put and one get ----
 *
 * This is the model of 'Probabilistically Bounded Staleness' (Bailis et al.,
 * 2012, section 4), named WARS after its four delays. The coordinator, which is
 * not a replica, sends a put's value to all n replicas at once, and does the
 * same with a get's request.
 *
 * The value reaches a replica after the `write` delay, and the acknowledgement
 * returns after a further `ack` delay. The get's request reaches the replica
 * after the `read` delay, measured from the start of the get, and the reply
 * returns after a further `response` delay. No messages are lost, there is no
 * read repair, and no other put is in progress. */

struct staleness_delays { /* the delays of one replica */
    uint32_t write_us, ack_us, read_us, response_us;
};

struct staleness_outcome {
    /* The time from sending the value until w replicas have acknowledged it, at
     * which point the put returns. */
    uint64_t put_us;
    /* The time from the start of a get until r replicas have replied. */
    uint64_t get_us;
    /* The minimum time from the put's return to the start of the get for which
     * the get is fresh. The get is fresh if the value reached one of the first
     * r replicas to reply no later than the get's request did. Simultaneous
     * replies may be taken in any order that does not depend on the delays. */
    uint32_t fresh_after_us;
};

/* Computes the outcome of one put and one get with the given delays. `delays`
 * has one entry for each of the n replicas. */
[[nodiscard]] int staleness_once(const struct quorum_sizes *sizes,
                                 const struct staleness_delays *delays,
                                 struct staleness_outcome *outcome);

/* ---- Monte Carlo simulation ---- */

/* The latency distribution of one kind of message. Every sample is equally
 * likely. */
struct staleness_samples {
    const uint32_t *us;
    size_t count; /* at least 1 */
};

struct staleness_legs {
    struct staleness_samples write, ack, read, response;
};

/* Simulates `count` trials, and stores their outcomes in outcomes[]. Each of a
 * trial's 4n delays is drawn independently from the samples of its leg. The
 * draws use and advance *generator. */
[[nodiscard]] int staleness_many(const struct quorum_sizes *sizes,
                                 const struct staleness_legs *legs,
                                 struct prng *generator,
                                 struct staleness_outcome *outcomes,
                                 size_t count);

/* Returns the fraction of outcomes in which the get is fresh if it starts t_us
 * after the put returns. The outcomes may be in any order. */
double staleness_fresh(const struct staleness_outcome *outcomes, size_t count,
                       uint64_t t_us);

/* Finds the smallest time *t_us for which staleness_fresh returns at least
 * `share`, which is in 0 .. 1. */
[[nodiscard]] int staleness_wait(const struct staleness_outcome *outcomes,
                                 size_t count, double share, uint64_t *t_us);

/* ---- Availability ---- */

struct staleness_availability {
    double r_up;    /* at least r of the n replicas are up */
    double w_up;    /* at least w are up */
    double both_up; /* at least max(r, w) are up */
};

/* Computes the probabilities that enough replicas are up. Each of the n
 * replicas is up with probability `up`, independently of the others. The
 * results must be within 1e-9 of the exact values. */
[[nodiscard]] int
staleness_available(const struct quorum_sizes *sizes, double up,
                    struct staleness_availability *availability);

/* ---- Robustness (full track only) ----
 *
 * NULL pointers, NaN, numbers that are out of range and legs without samples
 * are invalid arguments (err.h). So is a `count` of 0, except in
 * staleness_many. Results must be correct at the limits of every range. */

#endif

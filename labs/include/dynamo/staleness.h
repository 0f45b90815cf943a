/* staleness.h: a model of the staleness, latency and availability that result
 * from given quorum sizes. It computes how likely a get is to see the last put,
 * how long gets and puts take, and how often they can reach a quorum. You
 * implement these functions in staleness.c (lab 2, part D).
 *
 * The functions are deterministic. Samples and the random number generator are
 * passed in as arguments, so the same arguments give the same results.
 *
 * In the quorum sizes, n is 1 .. STALENESS_NODES_MAX, r and w are 1 .. n, and f
 * is ignored. All times are in microseconds (us).
 *
 * Ownership: pointer arguments are borrowed only for the duration of the call.
 * No function returns memory that the caller must free.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with 0 if the function returns a fraction. However, an array
 * may be NULL if its count is 0. Sizes and other numbers are checked next, and
 * are rejected with DYN_EINVAL if they are out of range. DYN_ENOMEM is always
 * possible. */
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
     * which point the put returns. (The version query that precedes the write
     * is not counted.) */
    uint64_t put_us;
    /* The time from the start of a get until r replicas have replied. */
    uint64_t get_us;
    /* The minimum time from the put's return to the start of the get for which
     * the get is fresh, or 0 if the get is fresh immediately. The get uses the
     * first r replies, with ties broken by the order of the replicas. The get
     * is fresh if the value reached at least one of those replicas no later
     * than the get's request did. */
    uint32_t fresh_after_us;
};

/* Computes the outcome of one put and one get with the given delays. `delays`
 * has one entry for each of the n replicas.
 * DYN_EINVAL: the sizes are out of range. */
int staleness_once(const struct quorum_sizes *sizes,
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

/* Simulates `count` trials, each consisting of one put and one get. Stores the
 * outcomes in outcomes[0 .. count-1]. Each trial needs 4n delays. Draw each
 * delay from the samples of its leg using *generator, independently of all
 * other delays and in any order you like. The draws advance *generator, so a
 * second call simulates different delays.
 * DYN_EINVAL: the sizes are out of range, or a leg has no samples. Nothing is
 * drawn in that case. */
int staleness_many(const struct quorum_sizes *sizes,
                   const struct staleness_legs *legs, struct prng *generator,
                   struct staleness_outcome *outcomes, size_t count);

/* Returns the fraction of outcomes in which the get is fresh if it starts t_us
 * after the put returns. The result is in 0 .. 1, and is 0 if `count` is 0. The
 * outcomes may be in any order. */
double staleness_fresh(const struct staleness_outcome *outcomes, size_t count,
                       uint64_t t_us);

/* Finds the smallest time *t_us for which staleness_fresh returns at least
 * `share`. For example, a share of 0.999 gives the time after which 99.9 % of
 * gets are fresh.
 * DYN_EINVAL: `count` is 0, or `share` is not a number in 0 .. 1. */
int staleness_wait(const struct staleness_outcome *outcomes, size_t count,
                   double share, uint64_t *t_us);

/* ---- Availability ---- */

struct staleness_availability {
    /* Probability that at least r of the n replicas are up, so that a get can
     * return. */
    double r_up;
    /* Probability that at least w replicas are up, so that a value can be
     * stored. */
    double w_up;
    /* Probability that at least max(r, w) replicas are up. A put that queries
     * versions first needs that many replicas, and so does a get that may have
     * to write back (register.h). */
    double both_up;
};

/* Computes the probabilities that enough replicas are up. Each of the n
 * replicas is up with probability `up`, independently of the others. The
 * results must be within 1e-12 of the exact values.
 * DYN_EINVAL: the sizes are out of range, or `up` is not a number in 0 .. 1. */
int staleness_available(const struct quorum_sizes *sizes, double up,
                        struct staleness_availability *availability);

#endif

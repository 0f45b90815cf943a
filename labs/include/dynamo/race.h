/* race.h: a client of your own design that decides which replicas to query, and
 * when. You implement these functions in race.c (lab 5).
 *
 * Each node of the store handles its requests one at a time. Nodes occasionally
 * pause for about a tenth of a second, and one node is slow. A get completes
 * with its first reply (R = 1). Clients are compared by two metrics:
 * - Tail cost: the 99.9th percentile of latency at half load, multiplied by the
 *   number of requests per get.
 * - Throughput: the gets per second that complete within 25 ms, with 100 users
 *   who each start a new get as soon as the previous one completes.
 *
 * The caller provides the network and the clock, and reports events. After each
 * event, and whenever a time returned by race_next is reached, the caller calls
 * race_ask until no node is returned, and then calls race_next. Times are in
 * microseconds and never decrease. Arguments are borrowed for the duration of
 * the call.
 *
 * Errors: see err.h. A function that returns an error code returns DYN_OK,
 * DYN_ENOENT if its comment allows it, or DYN_ENOMEM, which ends the race. */
#ifndef DYNAMO_RACE_H
#define DYNAMO_RACE_H

#include <stddef.h>
#include <stdint.h>

enum {
    RACE_NODES_MAX = 64,
    RACE_REPLICAS_MAX = 8,
};

struct race; /* defined by your implementation */

/* Creates a client and stores it in *race. The caller must close it. The store
 * has `nodes` nodes, 1 .. RACE_NODES_MAX, with IDs 0 .. nodes - 1. */
[[nodiscard]] int race_open(struct race **race, uint32_t nodes);

/* Frees the client, including any gets in progress. */
void race_close(struct race *race);

/* Starts a get. `nodes` lists the distinct replicas of the key in the order of
 * the preference list, and `count` is 1 .. RACE_REPLICAS_MAX. Any of these
 * replicas can serve the get. Gets are numbered from 0 in the order in which
 * they start. */
[[nodiscard]] int race_begin(struct race *race, uint64_t now_us, uint64_t get,
                             const uint32_t *nodes, size_t count);

/* Selects a request to send now, and stores it in *get and *node. The get must
 * not have a reply yet, and the node must be one of its replicas that has not
 * been queried for it. Every get must eventually be sent.
 * DYN_ENOENT: there is nothing to send now. */
[[nodiscard]] int race_ask(struct race *race, uint64_t now_us, uint64_t *get,
                           uint32_t *node);

/* Sets *at_us to the time at which race_ask should be called if no event occurs
 * first, at most one minute from now. Up to 50,000 of these wake-ups per run
 * may send nothing.
 * DYN_ENOENT: no wake-up is needed. */
[[nodiscard]] int race_next(const struct race *race, uint64_t *at_us);

/* Records a node's reply to a get. The get uses the first reply. Every queried
 * node eventually replies exactly once. */
[[nodiscard]] int race_answered(struct race *race, uint64_t now_us,
                                uint64_t get, uint32_t node);

#endif

/* race.h: a client of your own design that decides which replicas to query, and
 * when. You implement these functions in race.c (lab 5, part H).
 *
 * The other headers specify exactly what a client does, but this header only
 * sets constraints. The race is a competition for the best client in the class.
 * All clients run against the same store with the same gets. Each node handles
 * its requests one at a time. Nodes occasionally pause for a tenth of a second,
 * and one node is old and slow.
 *
 * Clients are ranked by two metrics. The first is the 99.9th percentile of get
 * latency while the store is at half load. The second is the number of gets per
 * second that complete within 25 ms. It is measured with 100 users. Each user
 * sends a new get as soon as the previous get completes.
 *
 * A get completes with the first reply, so it is an R = 1 read. Unlike a quorum
 * read with R + W > N, it can return stale data and miss an acknowledged put.
 * The race measures only speed, not freshness.
 *
 * The caller provides the network and the clock, and reports events. After each
 * event, and whenever a time returned by race_next is reached, the caller calls
 * race_ask until no node is returned, and then calls race_next. These functions
 * work on in-memory data only. Times are in microseconds, come from a single
 * clock, and never decrease from one call to the next.
 *
 * Ownership: the caller must close every client that it opens. Pointer
 * arguments are borrowed only for the duration of the call. They are never
 * NULL, except that race_close accepts NULL.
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
int race_open(struct race **race, uint32_t nodes);

/* Frees the client, including any gets in progress. */
void race_close(struct race *race);

/* Starts a get. `nodes` lists the distinct replicas of the key in the order of
 * the preference list, and `count` is 1 .. RACE_REPLICAS_MAX. Any of these
 * replicas can serve the get. Gets are numbered from 0 in the order in which
 * they start. */
int race_begin(struct race *race, uint64_t now_us, uint64_t get,
               const uint32_t *nodes, size_t count);

/* Selects a node to query now. Stores the node in *node and the get's number in
 * *get, and treats the request as sent. The node must be a replica of the get's
 * key that has not yet been queried for this get, and the get must not have a
 * reply yet. The caller queries the node immediately and calls this function
 * again until no node is returned.
 * DYN_ENOENT: no node should be queried now. */
int race_ask(struct race *race, uint64_t now_us, uint64_t *get, uint32_t *node);

/* Finds when race_ask will next return a node, assuming that no event is
 * reported before then. At that time race_ask must return a node: spurious
 * wake-ups violate this contract. The time must be at most one minute away.
 * Every get must eventually be sent to a node.
 * DYN_ENOENT: race_ask will not return a node until another event is
 * reported. */
int race_next(const struct race *race, uint64_t *at_us);

/* Records a node's reply to a get. The get uses the first reply. Every queried
 * node eventually replies exactly once. */
int race_answered(struct race *race, uint64_t now_us, uint64_t get,
                  uint32_t node);

#endif

/* outage.h: a coordinator policy of your own design, which decides where to
 * send each put while nodes fail (sections 4.6 and 4.8.3). You implement these
 * functions in outage.c (lab 4).
 *
 * The caller simulates a coordinator and a cluster, which goes through a series
 * of outages. A request succeeds if OUTAGE_QUORUM distinct nodes reply to it
 * within OUTAGE_DEADLINE_MS.
 *
 * Every message counts against a budget, whether or not it arrives. A probe or
 * a message to one of the request's owners costs 1. A message to any other
 * node, a fallback node, costs OUTAGE_FALLBACK_COST, because its hint must be
 * handed off later. Replies are free. Once a message exceeds the remaining
 * budget, no more messages are sent.
 *
 * Policies are measured by their total cost per request. It includes the
 * messages, OUTAGE_FAILURE_COST if the request fails, and OUTAGE_MISSING_COST
 * for each copy short of N, which anti-entropy must supply later. A node has a
 * copy if it ever replies to the request.
 *
 * Time starts at 0 and advances in ticks of OUTAGE_TICK_MS. One request starts
 * in each of the first OUTAGE_REQUESTS ticks. In every tick, the caller calls:
 *
 * 1. outage_heard for each reply that arrives in this tick;
 * 2. outage_send for each request that is in progress, oldest first;
 * 3. outage_probe.
 *
 * A request is in progress until it succeeds or its deadline is reached. A
 * reply that arrives exactly at the deadline still counts. A healthy node
 * replies to every message, after 10 to 30 ms.
 *
 * Any result other than DYN_OK ends the run. */
#ifndef DYNAMO_OUTAGE_H
#define DYNAMO_OUTAGE_H

#include "dynamo/node.h"

#include <stddef.h>
#include <stdint.h>

enum {
    OUTAGE_NODES = 8,  /* with the IDs 0 .. OUTAGE_NODES - 1 */
    OUTAGE_OWNERS = 3, /* N */
    OUTAGE_QUORUM = 2, /* W */
    OUTAGE_TICK_MS = 10,
    OUTAGE_DEADLINE_MS = 40, /* from the start of a request */
    OUTAGE_REQUESTS = 4800,
    OUTAGE_BUDGET = 16000, /* for the entire run */
    OUTAGE_FALLBACK_COST = 3,
    OUTAGE_MISSING_COST = 3,
    OUTAGE_FAILURE_COST = 20,
};

/* The state of one request at one node. */
struct outage_replica {
    node_id node;
    uint32_t sends;   /* how often the request has been sent to the node */
    uint64_t sent_ms; /* when it was last sent; 0 if `sends` is 0 */
    bool replied;
};

/* A request in progress. The caller keeps these records for you. */
struct outage_request {
    uint64_t begun_ms; /* unique to the request */
    /* The key's preference list, which contains every node. The first
     * OUTAGE_OWNERS entries are the owners. */
    struct outage_replica list[OUTAGE_NODES];
};

struct outage; /* defined by your implementation */

/* Creates a policy and stores it in *outage. The caller must close it. */
[[nodiscard]] int outage_open(struct outage **outage);

/* Frees the policy. */
void outage_close(struct outage *outage);

/* Chooses the nodes to send a request to now. Stores their IDs in
 * nodes[0 .. *count - 1], and always sets *count, which may be 0. The array has
 * OUTAGE_NODES entries. You may send a request to the same node repeatedly, but
 * the node counts only once toward the quorum. */
[[nodiscard]] int outage_send(struct outage *outage, uint64_t now_ms,
                              const struct outage_request *request,
                              node_id *nodes, size_t *count);

/* Chooses the nodes to probe now, and stores them as outage_send does. Nodes
 * reply to a probe as they would to any other message, but the reply does not
 * count toward any quorum. */
[[nodiscard]] int outage_probe(struct outage *outage, uint64_t now_ms,
                               node_id *nodes, size_t *count);

/* Records a node's reply to a request or probe that was sent at `sent_ms`.
 * Every reply is reported, even if its request is no longer in progress.
 * Replies may arrive out of order. */
[[nodiscard]] int outage_heard(struct outage *outage, uint64_t now_ms,
                               node_id node, uint64_t sent_ms);

#endif

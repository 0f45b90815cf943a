/* client.h: client-driven coordination, in which a client finds a key's
 * replicas and coordinates its own gets (section 6.4). You implement these
 * functions in client.c (lab 5, part C).
 *
 * Behind a load balancer, a request reaches an arbitrary node. That node
 * queries the replicas, waits for enough replies, and then replies to the
 * client. This adds a network hop and another node that might be slow at that
 * moment. A client that queries the replicas directly avoids both. In the
 * paper, this cuts the mean and the 99.9th percentile latency by more than half
 * (Table 2). The cost is that the client's view of the membership goes stale
 * when nodes join or leave. The client therefore polls a node for its view
 * every ten seconds, and also polls immediately when it finds that a node is
 * missing.
 *
 * The caller provides the network, the clock and the random numbers. It calls
 * client_ask and client_get, sends requests to the nodes that those functions
 * return, and reports the results. These functions work on in-memory data only.
 * Times are in microseconds and come from a single clock. They are below 2^63
 * and never decrease from one call to the next.
 *
 * Ownership: the caller must close every client that it opens. Pointer
 * arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. NULL pointers, including those inside a struct, are
 * checked first and rejected with DYN_EINVAL. Only client_close accepts NULL.
 * Any function that returns an error code may return DYN_ENOMEM. A call that
 * fails changes no state and writes no output. */
#ifndef DYNAMO_CLIENT_H
#define DYNAMO_CLIENT_H

#include "dynamo/node.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
    CLIENT_US_MAX = 60000000,
    CLIENT_NODES_MAX = 1024,
    CLIENT_REPLICAS_MAX = 64,
    CLIENT_PARTITIONS_MAX = 65536,
};

struct client_config {
    /* The nodes to poll while the client has no view, with no duplicates. Any
     * number is a valid node ID, including 0. */
    const node_id *seeds;
    size_t seed_count; /* 1 .. CLIENT_NODES_MAX */
    /* The number of replies that a get needs: 1 .. CLIENT_REPLICAS_MAX. */
    uint32_t r;
    /* The interval between polls for a view: 1 .. CLIENT_US_MAX. The paper uses
     * 10,000,000. */
    uint64_t poll_us;
    uint64_t wait_us; /* timeout for the reply to a poll: 1 .. poll_us */
};

struct client; /* defined by your implementation */

/* Creates a client with no view and stores it in *client. The caller must close
 * it.
 * DYN_EINVAL: a setting is out of range. */
int client_open(struct client **client, const struct client_config *config);

/* Frees the client, including any gets in progress. NULL is allowed. */
void client_close(struct client *client);

/* ---- The membership view ---- */

/* A node's view of the cluster: the members, and the replicas of each
 * partition. */
struct client_view {
    /* The logical timestamp of the latest join or leave. A higher stamp means a
     * newer view. */
    uint64_t stamp;
    const node_id *nodes; /* the members, with no duplicates */
    size_t count;         /* r .. CLIENT_NODES_MAX */
    uint32_t partitions;  /* 1 .. CLIENT_PARTITIONS_MAX */
    /* Replicas per partition: r .. count, and at most CLIENT_REPLICAS_MAX. */
    uint32_t n;
    /* The replicas of partition p are replicas[p * n .. p * n + n - 1]. They
     * are distinct members, listed in the order of the partition's preference
     * list. */
    const node_id *replicas;
};

/* Chooses a node to poll for its view, if a poll is due. Stores the node in
 * *node and treats the poll as sent. A poll is due in any of these cases:
 * - The client has never polled a node, even if it already has a view.
 * - The last poll is unanswered, and wait_us has elapsed since it was sent.
 * - The last poll was answered, and poll_us has elapsed since it was sent.
 * - The last poll was answered, and a node has been marked missing
 *   (client_missing) since the poll was sent and is still missing. This applies
 *   even if that node has been missing before.
 *
 * The candidates are the members, or the seeds if the client has no view.
 * Missing nodes are excluded, unless all are missing. The result is the
 * candidate at index `random` modulo the number of candidates, counting from 0
 * in the order in which the candidates were supplied.
 * DYN_ENOENT: no poll is due. */
int client_ask(struct client *client, uint64_t now_us, uint64_t random,
               node_id *node);

/* Finds when the next poll is due, assuming that no event is reported before
 * then. This is the time at which client_ask will next return a node. A result
 * of 0 means immediately. */
int client_next(const struct client *client, uint64_t *at_us);

/* Reports a view received from a node. The view counts as the reply to the last
 * poll, no matter how late it arrives. It replaces the client's view if it is
 * newer or if the client has no view. When the view is replaced, no node is
 * marked missing any longer.
 * DYN_EINVAL: a number is out of range, or the number of partitions differs
 * from that of the client's current view. The number of partitions never
 * changes. */
int client_learn(struct client *client, const struct client_view *view);

/* Marks a node as missing, because it is unreachable or does not hold the
 * requested key. The node stays missing until the client receives a newer view
 * or the node replies to a get. A member that is down therefore triggers a
 * single poll, not one poll per request.
 * DYN_ENOENT: the node is not a member, or the client has no view.
 * DYN_EEXIST: the node is already marked missing. */
int client_missing(struct client *client, node_id node);

/* ---- Requests ---- */

/* Starts a get of a key in the given partition. Stores the N replicas in
 * nodes[], in the order of the view, and their number in *count. nodes[] has
 * space for CLIENT_REPLICAS_MAX entries. The caller queries all N replicas at
 * once. Stores the get's number in *get. Gets are numbered from 0.
 * DYN_EUNAVAILABLE: the client has no view.
 * DYN_EINVAL: there is no such partition. */
int client_get(struct client *client, uint32_t partition, uint64_t *get,
               node_id *nodes, size_t *count);

/* Records a replica's reply to a get. Sets *over to whether R replicas have now
 * replied. If they have, the get is complete, and the caller merges their
 * replies to obtain the result. A new view does not affect a get that is in
 * progress.
 * DYN_ENOENT: no such get is in progress, the node was not queried, or the node
 * has already replied. */
int client_answered(struct client *client, uint64_t get, node_id node,
                    bool *over);

/* Abandons a get when the caller stops waiting for its replies.
 * DYN_ENOENT: no such get is in progress. */
int client_give_up(struct client *client, uint64_t get);

/* Chooses the node that should coordinate a put of a key in the given
 * partition. Only a replica can coordinate a put. The first replica to reply to
 * a get of this partition becomes the partition's preferred node, replacing the
 * previous preferred node. That node is currently fast, and if the get was for
 * the same key, it has the value that was read (section 5).
 *
 * If there is no preferred node, or if that node is currently missing or does
 * not hold this partition, the result is the first replica that is not missing.
 * If all replicas are missing, the result is the first replica.
 * DYN_EUNAVAILABLE: the client has no view.
 * DYN_EINVAL: there is no such partition. */
int client_coordinator(const struct client *client, uint32_t partition,
                       node_id *node);

#endif

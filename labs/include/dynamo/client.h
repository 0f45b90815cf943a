/* client.h: client-driven coordination, in which a client finds a key's
 * replicas and coordinates its own gets (section 6.4). You implement these
 * functions in client.c (lab 5).
 *
 * The caller provides the network, the clock and the random numbers. It sends
 * requests to the nodes that these functions select, and reports the results.
 * Times are in microseconds and never decrease. Arguments are borrowed for the
 * duration of the call. */
#ifndef DYNAMO_CLIENT_H
#define DYNAMO_CLIENT_H

#include "dynamo/node.h"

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

/* Creates a client with no view, which the caller must close. */
[[nodiscard]] int client_open(struct client **client,
                              const struct client_config *config);

/* Frees the client, including any gets in progress. */
void client_close(struct client *client);

/* ---- The membership view ---- */

/* A node's view of the cluster: the members, and the replicas of each
 * partition. */
struct client_view {
    /* The number of joins and leaves in the view. Merging views only adds
     * changes, so the client treats a higher stamp as a newer view. */
    uint64_t stamp;
    const node_id *nodes; /* the members, with no duplicates */
    size_t count;         /* r .. CLIENT_NODES_MAX */
    uint32_t partitions;  /* 1 .. CLIENT_PARTITIONS_MAX; never changes */
    /* Replicas per partition: r .. count, and at most CLIENT_REPLICAS_MAX. */
    uint32_t n;
    /* The replicas of partition p are replicas[p * n .. p * n + n - 1]. They
     * are distinct members, listed in the order of the partition's preference
     * list. */
    const node_id *replicas;
};

/* Reports a view received from a node, which answers the last poll. The client
 * keeps the newest view that it has received. */
[[nodiscard]] int client_learn(struct client *client,
                               const struct client_view *view);

/* Marks a member as missing, because it is unreachable or does not hold the
 * requested key. The node stays missing until it replies to a get in progress.
 * A late reply or a newer view may also clear the mark.
 *
 * If the node is not a member or is already missing, the call has no effect,
 * and may return DYN_ENOENT or DYN_EEXIST. */
[[nodiscard]] int client_missing(struct client *client, node_id node);

/* ---- Polling (provided on the core track) ---- */

/* Chooses a node to poll for its view, and treats the poll as sent.
 *
 * The first poll is due immediately. The next one is due poll_us after the last
 * poll was sent, or wait_us if that poll is unanswered. You may vary both
 * intervals by up to half. Each time a node becomes missing, the client may
 * send one extra poll. It must do so immediately, unless a poll is in flight.
 *
 * Poll a member or a seed, and avoid missing nodes unless all members are
 * missing. While polls go unanswered, eventually try every member that is not
 * missing, or every seed if there is no view. You may use `random` for this.
 * DYN_ENOENT: no poll is due. */
[[nodiscard]] int client_ask(struct client *client, uint64_t now_us,
                             uint64_t random, node_id *node);

/* Finds when client_ask will next return a node, if nothing else happens. A
 * time in the past, such as 0, means immediately. */
[[nodiscard]] int client_next(const struct client *client, uint64_t *at_us);

/* ---- Requests ---- */

/* Starts a get of a key in the given partition. Stores its N replicas in
 * nodes[], which has space for CLIENT_REPLICAS_MAX entries, and N in *count.
 * The caller queries them all. Stores a number in *get that this client has
 * never used before.
 * DYN_EUNAVAILABLE: the client has no view. */
[[nodiscard]] int client_get(struct client *client, uint32_t partition,
                             uint64_t *get, node_id *nodes, size_t *count);

/* Records a replica's reply, and sets *over to whether it completes the get. A
 * get completes when R different nodes that it queried have replied, even if
 * the view has changed since it started.
 *
 * A duplicate, late or unsolicited reply does not count, and may return
 * DYN_ENOENT. */
[[nodiscard]] int client_answered(struct client *client, uint64_t get,
                                  node_id node, bool *over);

/* Abandons a get. May return DYN_ENOENT if the get has already ended. */
[[nodiscard]] int client_give_up(struct client *client, uint64_t get);

/* Chooses a replica of the given partition to coordinate a put. It must not be
 * missing, unless all replicas are.
 *
 * After a get of the partition completes, choose the replica that replied
 * first, which is fast and usually has the value that was read (section 5).
 * This is optional if gets of the partition overlap, or if the view has changed
 * or a node has become missing since the get started.
 * DYN_EUNAVAILABLE: the client has no view. */
[[nodiscard]] int client_coordinator(const struct client *client,
                                     uint32_t partition, node_id *node);

/* ---- Robustness (full track only) ----
 *
 * - NULL pointers, including those inside a struct, and out-of-range numbers
 *   return DYN_EINVAL and have no effect. So does a newer view with a different
 *   number of partitions. client_close accepts NULL.
 * - A failed allocation returns DYN_ENOMEM and has no effect.
 * - Sizes, node IDs and stamps may reach their limits, and times may reach
 *   2^63 - 1. */

#endif

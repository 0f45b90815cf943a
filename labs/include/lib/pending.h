/* pending.h: the gets and puts that a node is coordinating, and their timers.
 *
 * These functions never call your handlers or reply to a client, and only
 * pending_send sends a message. */
#ifndef LIB_PENDING_H
#define LIB_PENDING_H

#include "dynamo/env.h"
#include "dynamo/quorum.h"
#include "lib/slices.h"

struct pending_table;

/* What an operation knows about one replica. All fields except `node` are yours
 * to set, and are initially zero. */
struct peer {
    node_id node;
    bool replied;
    struct version version; /* for lab 2 */
    struct slice value;     /* owned (slices.h), and freed with the operation */
    struct slice set;       /* the same, for lab 3 */
};

/* Identifies a forwarded put by its sender and that node's operation number.
 * The number is never 0, but 0 is a valid node ID. */
struct forward_id {
    node_id node;
    uint64_t number;
};

/* A get or put that is waiting for other nodes. It is lost in a crash. */
struct pending {
    /* Set by pending_open. */
    uint64_t number; /* higher than all earlier ones, even across crashes */
    struct slice key;
    node_id *replicas;  /* the key's N replicas, which may include this node */
    struct peer *peers; /* one for each replica, in the same order */
    size_t peer_count;

    /* Yours to set, and initially zero. */
    request_id request;
    enum request_kind kind;
    int phase;
    struct version version; /* for lab 2 */
    struct slice value;     /* owned, and freed with the operation */
    struct quorum *quorum;  /* closed with the operation */
    void *extra; /* for anything else; passed to free() with the operation */

    /* Also yours, for lab 3. */
    struct slice set, context; /* owned, and freed with the operation */
    struct forward_id origin;  /* for a put that was forwarded to this node */
    node_id chosen;            /* for a put that this node forwards */
};

/* Creates an operation without timers, or returns NULL if out of memory. */
struct pending *pending_open(struct pending_table *table, struct env *env,
                             struct slice key);

/* Ends an operation and cancels its timers. It is freed after your handler
 * returns. Until then, you may still read it or close it again. */
void pending_close(struct pending *op, struct env *env);

/* Returns the open operation with the reply's number and key, or NULL. */
struct pending *pending_find(struct pending_table *table,
                             const struct message *reply);

/* Returns the next older open operation, or NULL if there is none. If `op` is
 * NULL, returns the newest one. */
struct pending *pending_next(struct pending_table *table,
                             const struct pending *op);

/* Returns the peer with this ID, or NULL if that node is not a replica. */
struct peer *pending_peer(struct pending *op, node_id node);

/* Sends a request once, with the operation's number and key filled in. */
void pending_send(struct pending *op, struct env *env, node_id to,
                  struct message request);

/* Schedules one call of your on_retry or on_deadline handler, respectively.
 * This replaces the operation's previous timer of the same kind. */
void pending_set_retry(struct pending *op, struct env *env, uint64_t after_ms);
void pending_set_deadline(struct pending *op, struct env *env,
                          uint64_t after_ms);

#endif

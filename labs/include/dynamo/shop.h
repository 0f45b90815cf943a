/* shop.h: the cart service in front of the store (Figure 1 of the paper). You
 * implement the handlers in shop.c (lab 5).
 *
 * Customers send requests to the shop, and the shop makes *calls* (gets and
 * puts) to the nodes of lab 4's store. A load balancer spreads the requests
 * over SHOP_INSTANCES processes, which run your code and share nothing but the
 * store. Like a node, a shop performs no I/O. From env.h, it may use the clock,
 * timers, random numbers and notes. Arguments are borrowed until the handler
 * returns. */
#ifndef DYNAMO_SHOP_H
#define DYNAMO_SHOP_H

#include "dynamo/cart.h"
#include "dynamo/client.h"
#include "dynamo/env.h"

#include <stddef.h>
#include <stdint.h>

/* ---- The rules ----
 *
 * The handout states the goal, and `make shop` checks it. Acknowledge a change
 * only after its put has succeeded. Store items under their own names. You may
 * add other entries, such as tombstones, but must not show them.
 *
 * Shops that meet the goal are compared by *cost*: the time that the nodes
 * spend working, per request. A node handles one event at a time. Handling a
 * call, message or timer takes 0.3 ms, and a disk sync takes 1 ms. The
 * network between the nodes drops 1 % of the messages. */

enum {
    SHOP_DEADLINE_MS = 300,
    SHOP_INSTANCES = 3,
    SHOP_NODES = 7,        /* IDs start at 1; the last joins later */
    SHOP_PARTITIONS = 620, /* one for each key */
    SHOP_KEYS_MAX = 3,     /* per page */
    SHOP_NAME_MAX = 24,    /* bytes, including the terminating zero */
};

/* ---- The store's settings ---- */

/* The settings of every node of the store (config.def). */
struct shop_settings {
    uint32_t n;          /* 1 .. 5 */
    uint32_t r, w;       /* 1 .. n */
    uint32_t sloppy;     /* 0 or 1 */
    uint32_t retry_ms;   /* 5 .. 1000; a node is suspected after two of these */
    uint32_t give_up_ms; /* 50 .. 2000 */
    uint32_t handoff_ms; /* 50 .. 2000 */
    uint32_t sync_ms;    /* 0, or 200 .. 20000 */
    uint32_t strategy;   /* 1 (the default) .. 3, as in ring.h; T = Q = 64 */
};

/* Chooses the store's settings. *settings initially holds the defaults. */
void shop_configure(struct shop_settings *settings);

/* ---- Handlers ---- */

struct shop; /* defined by your implementation */

/* Creates an instance. `view` stays valid until shop_close, and is updated in
 * place shortly after a node joins. You may pass it to client_learn. */
[[nodiscard]] int shop_open(struct shop **shop, const struct client_view *view,
                            struct env *env);

/* Frees the instance, including any requests in progress. */
void shop_close(struct shop *shop);

/* The key of a cart or another list of items. Every key starts out empty. */
struct shop_key {
    char name[SHOP_NAME_MAX];
    uint32_t partition; /* less than SHOP_PARTITIONS */
};

enum shop_action { SHOP_VIEW = 1, SHOP_ADD = 2, SHOP_REMOVE = 3 };

/* A customer's request. It contains no pointers, so you can copy it. */
struct shop_request {
    request_id id; /* unique, and less than 2^32 */
    enum shop_action action;
    /* A page has two or three distinct keys. A change has one. */
    struct shop_key keys[SHOP_KEYS_MAX];
    size_t key_count;
    /* The item to add or remove. Its name starts with a letter. No item is
     * added twice, and counts are ignored. Repeating a put cannot lose an item,
     * but a copy that arrives late can bring back a removed one. */
    char item[SHOP_NAME_MAX];
};

/* Handles a request. Reply with shop_show or shop_reply, either now or from a
 * later handler. Only the first reply counts. */
void shop_on_request(struct shop *shop, struct env *env,
                     const struct shop_request *request);

/* The result of a call. Every call gets exactly one result, but a paused node
 * replies only after it resumes. */
struct shop_result {
    /* These fields identify the call. */
    uint64_t tag;
    node_id node;
    const char *key;
    bool is_put;
    uint64_t sent_ms;
    /* DYN_OK, or DYN_EUNAVAILABLE if the node is down, unreachable or
     * overloaded, or could not reach a quorum. A put that fails may still take
     * effect. */
    int code;
    /* The siblings and the context that a successful get returned. Pass the
     * siblings to cart_reconcile, and the context to the next put. */
    const struct slice *values;
    size_t count;
    struct slice context;
};

/* Handles the result of a call. */
void shop_on_result(struct shop *shop, struct env *env,
                    const struct shop_result *result);

/* Handles a timer that was set with env_timer. */
void shop_on_timer(struct shop *shop, struct env *env, int kind, uint64_t arg);

/* ---- Provided functions ---- */

/* Returns the view->n replicas of a key, in preference list order. */
const node_id *shop_replicas(const struct client_view *view,
                             const struct shop_key *key);

/* Returns the request's item, for cart_add and cart_remove. */
struct slice shop_item(const struct shop_request *request);

/* Asks a node to coordinate a get. `tag` is any number of your choice. Any node
 * can coordinate any call. A call fails immediately if the node is down, or is
 * on the other side of a network partition. */
void shop_get(struct env *env, node_id node, const struct shop_key *key,
              uint64_t tag);

/* Reads a key directly from `count` replicas, for example the nodes selected by
 * client_get (section 6.4). Each node produces a result, as for a get. A
 * successful result has the merged versions of all nodes that have replied so
 * far, so use the one that completes your quorum. There is no read repair, and
 * no fallback to other nodes. */
void shop_read_replicas(struct env *env, const node_id *nodes, size_t count,
                        const struct shop_key *key, uint64_t tag);

/* Asks a node to coordinate a put of an encoded cart. */
void shop_put(struct env *env, node_id node, const struct shop_key *key,
              const struct cart *cart, struct slice context, uint64_t tag);

/* Replies to SHOP_VIEW with one cart for each key of the request, in order. */
void shop_show(struct env *env, request_id request, struct cart *const *carts,
               size_t count);

/* Acknowledges a change with DYN_OK, or fails any request with an error. */
void shop_reply(struct env *env, request_id request, int code);

#endif

/* register_node.h: a provided node that runs the handlers in register.c.
 *
 * If register.c defines register_protocol, the library defines register_program
 * and the five register_* callbacks of dynamo/register.h, which masking.c uses.
 *
 * The library uses the store keys "f" and "noperations", and all keys that
 * begin with "k". The other keys are yours. */
#ifndef LIB_REGISTER_NODE_H
#define LIB_REGISTER_NODE_H

#include "dynamo/err.h"
#include "dynamo/register.h"
#include "lib/counter.h"
#include "lib/pending.h"
#include "lib/register_record.h"
#include "lib/slices.h"

/* A node, which is opened and closed for you. */
struct node {
    struct config config;               /* valid, but `members` is NULL */
    const struct register_rules *rules; /* register.c's or masking.c's */
    struct pending_table *pending;
    struct node_state *state; /* defined by you, and zeroed at every start */
};

struct register_protocol {
    /* The rules of register_program. `suits` may be NULL. */
    const struct register_rules *rules;
    size_t state_size; /* sizeof(struct node_state) */

    /* Called when the node starts or restarts, before node->pending exists. An
     * error aborts the start. */
    int (*on_open)(struct node *node, struct env *env);

    /* Handles a get or a put, whose key and value have valid sizes. */
    void (*on_request)(struct node *node, struct env *env, request_id id,
                       const struct request *request);

    /* Handles a message, which may have been sent by this node. */
    void (*on_message)(struct node *node, struct env *env, node_id from,
                       const struct message *message);

    /* An operation's timer handlers, which are called only while it is open.
     * Set timers only through pending.h, and not with env_timer. */
    void (*on_retry)(struct node *node, struct env *env, struct pending *op);
    void (*on_deadline)(struct node *node, struct env *env, struct pending *op);

    /* Optional: frees any memory that node->state points to. It is also called
     * if the node fails to start. */
    void (*on_close)(struct node *node);
};

extern const struct register_protocol register_protocol;

#endif

/* program.h: the interface of a node's program, which consists of its state and
 * five callbacks.
 *
 * The runtime calls one function at a time. All state must be kept in struct
 * node, which the program defines, or in the node's local store (env.h).
 * Nothing else persists between calls. Data passed to a function is borrowed
 * until the function returns. */
#ifndef DYNAMO_PROGRAM_H
#define DYNAMO_PROGRAM_H

#include "dynamo/env.h"
#include "dynamo/message.h"
#include "dynamo/node.h"
#include "dynamo/ring.h"

#include <stddef.h>
#include <stdint.h>

struct node; /* defined by your implementation */

/* The configuration of a node. Only `self` and `disk` differ between the nodes
 * of a cluster. */
struct config {
    node_id self;
    /* All nodes, including `self`, in ascending order. */
    const node_id *members;
    size_t member_count;
    /* The argument for ring_open. The nodes join in the order of `members`. */
    struct ring_config ring;
    /* The uint32_t fields n, r, w, f, retry_ms and give_up_ms, plus the
     * settings introduced in lab 4. See config.def for their meanings and
     * ranges. */
#define CONFIG_VALUE(name, least, most, usual, text) uint32_t name;
#include "dynamo/config.def"
    /* The disk number, used from lab 4 on. It is 1 for the node's first local
     * store. If the node restarts without its store, its new disk number is
     * higher than all of its previous disk numbers. */
    uint32_t disk;
    /* The weight of each member, or NULL if all weights are 1, as they are in
     * the tests. The array is valid until close. */
    const uint32_t *weights;
};

struct program {
    const char *name;

    /* Starts the node, or restarts it after a crash. After a crash, the local
     * store holds the data that was durable, and all other state is lost.
     * `config` is borrowed until open returns. Stores the new state in *node
     * and returns DYN_OK. open may call any function in env.h. */
    int (*open)(struct node **node, const struct config *config,
                struct env *env);

    /* Handles a client request. This node is the request's coordinator (section
     * 4.5) and must call env_reply once, either now or from a later handler. */
    void (*on_request)(struct node *node, struct env *env, request_id request,
                       const struct request *asked);

    void (*on_message)(struct node *node, struct env *env, node_id from,
                       const struct message *message);

    void (*on_timer)(struct node *node, struct env *env, timer_id timer,
                     int kind, uint64_t arg);

    /* Frees all of the node's state. This function is not called when the node
     * crashes. */
    void (*close)(struct node *node);
};

/* The programs of the labs, and the files that define them. The lab 4 program
 * is provided. */
extern const struct program register_program; /* lab 2, register.c */
extern const struct program masking_program;  /* lab 2, masking.c */
extern const struct program vclock_program;   /* lab 3, coordinator.c */
extern const struct program dvv_program;      /* lab 3, dvv.c */
extern const struct program failure_program;  /* lab 4, dynamo_node.c */

/* ---- Robustness (full track only) ----
 *
 * open returns DYN_EINVAL for an invalid configuration, and DYN_ECORRUPT for
 * another program's store (setup.h checks both). If an allocation fails, open
 * or a request may fail with DYN_ENOMEM, but a running node keeps working.
 * close ignores NULL. */

#endif

/* register.h: a value for each key, on N replicas: the lecture's versioned
 * register, as a program (program.h). You write register_program in register.c
 * (lab 2, part B).
 *
 * The node that gets a client's request coordinates it, whether it is a replica
 * of the key or not.
 *     put: ask R replicas for their versions; choose a higher one; send it
 *          with the value to all N; answer when W hold it.
 *     get: ask for version and value; take the highest of R answers; make sure
 *          that enough replicas hold it; answer. */
#ifndef DYNAMO_REGISTER_H
#define DYNAMO_REGISTER_H

#include "dynamo/env.h"
#include "dynamo/message.h"
#include "dynamo/node.h"
#include "dynamo/program.h"
#include "dynamo/slice.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* ---- What the register promises ----
 *
 * Answers. To a put: DYN_OK, no values. To a get: DYN_OK and the one value, or
 * no values if the key was never written (a value of 0 bytes is a value).
 * DYN_EUNAVAILABLE when give_up_ms have passed since the request; DYN_ENOMEM.
 * Every request is answered once, unless its coordinator crashes.
 *
 * Outcome. A put that was answered DYN_OK has happened. A put that was answered
 * with an error, or not at all, may have happened, may happen later, or never.
 *
 * For any N, R and W, a get returns only a value that some put of that key wrote.
 * If R + W > N, the register is linearizable. This means that there is one order
 * of all puts that happened and all gets that were answered DYN_OK, with these
 * two properties. Each get returns the value of the last put before it. And if an
 * operation was answered before another was asked, it comes first. (Two puts need
 * not meet in a replica: 2W > N is not required.)
 * If R + W <= N, a get may miss puts that were answered DYN_OK.
 *
 * All this holds while messages are lost, delayed, duplicated and reordered, while
 * nodes crash at any point and restart with nothing but their stores, and while no
 * two clocks agree.
 *
 * Liveness. Suppose that from some moment on, all messages between the coordinator
 * and max(R, W) replicas or more arrive. Then its operations end, answered DYN_OK.
 * Each of their two phases ends soon after the next time it asks, see retry_ms. */

/* ---- What is laid down ----
 *
 * Configuration: the ranges are those of config.def; `f` is ignored. open returns
 * DYN_EINVAL if a value is out of its range, if `members` does not ascend or lacks
 * `self`, or if no ring can have such members.
 *
 * Placement: the replicas of a key are the first n nodes of its preference list,
 * ring_preference_list(ring, ring_position(key), n), in a ring of config.ring
 * that all members joined in their order with weight 1.
 *
 * Messages: message.def has a replica's answer to each question. A replica answers
 * any node, at once, by one message. The answer repeats `operation` and `key`, and
 * "stored" also repeats `version`. A node that is not a replica of the key need not
 * answer, and its answers do not count. A replica that gets a "store" with a higher
 * version than its own stores the value, and only then answers "stored". Versions are
 * compared by counter, then by writer. A "store" may have another node as the writer of
 * its version only to pass on a value that this other node wrote.
 *
 * Time: each of the two phases of a request begins to ask at once. Every retry_ms, the
 * coordinator asks those of the N that have not answered, again or for the first time.
 * Each put is sent to all N, if necessary after it is answered. */

/* ---- What is yours to choose ----
 *
 * - The layout of the store.
 * - The numbers of operations, and how a node keeps them.
 * - How versions are made unique, and which counters are skipped for that. (Skip
 *   few: after twenty puts, counters are still below 1,000.)
 * - Which replicas are asked first, and when they are asked more often.
 * - Whether a coordinator that is a replica sends itself messages or looks into its
 *   own store.
 * - How many operations run at the same time, and in which order.
 * - Which answers let a get do without writing back.
 *
 * The nodes of a cluster may run different implementations. They share nothing but
 * the meaning of the messages. */

/* ---- What the two registers have in common ----
 *
 * A masking register (masking.h) differs from this one only in the three functions
 * below. If register_open calls them through its rules, masking.c needs no coordinator
 * of its own. Tests open only the two programs, so you need nothing of this section
 * but struct register_reply. */

/* The answer of one replica. The value is borrowed. It is empty in an answer to
 * "version?". */
struct register_reply {
    node_id from;
    struct version version;
    struct slice value;
};

/* `replies` are from `count` different replicas of one key, R or more. If they do not
 * suffice, a function returns DYN_EUNAVAILABLE, and is called again when there are more
 * answers. */
struct register_rules {
    const char *name; /* of the program */

    /* Whether N, R, W and f, which are in the ranges of config.def, suit it. */
    bool (*suits)(const struct config *config);

    /* Stores in *counter the highest counter that the put has to exceed. */
    int (*counter)(const struct config *config,
                   const struct register_reply *replies, size_t count,
                   uint64_t *counter);

    /* Stores in *chosen the index of the reply that the get returns, and in *needed the
     * number of replicas that must hold it before the get is answered. 0: none has to. */
    int (*choose)(const struct config *config,
                  const struct register_reply *replies, size_t count,
                  size_t *chosen, uint32_t *needed);
};

/* The functions of program.h for a register with any rules. The rules are borrowed as
 * long as the node runs. */
int register_open(struct node **node, const struct config *config,
                  struct env *env, const struct register_rules *rules);
void register_on_request(struct node *node, struct env *env, request_id request,
                         const struct request *asked);
void register_on_message(struct node *node, struct env *env, node_id from,
                         const struct message *message);
void register_on_timer(struct node *node, struct env *env, timer_id timer,
                       int kind, uint64_t arg);
void register_close(struct node *node);

#endif

/* register.h: a versioned register, which stores one value
 * per key on N replicas. The register is a program (program.h). You implement
 * it in register.c (lab 2), either as handlers for lib/register_node.h
 * or by defining register_program yourself.
 *
 * The node that receives a client's request coordinates it, whether or not that
 * node is a replica of the key.
 *     put: query R replicas for their versions, choose a higher version, and
 *          reply to the client once W replicas have stored it.
 *     get: take the highest version among the replies of R replicas, make
 *          sure that enough replicas have stored it, and return its value. */
#ifndef DYNAMO_REGISTER_H
#define DYNAMO_REGISTER_H

#include "dynamo/env.h"
#include "dynamo/message.h"
#include "dynamo/node.h"
#include "dynamo/program.h"
#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Guarantees ----
 *
 * Replies. Every request gets exactly one reply, unless its coordinator
 * crashes. A successful put returns DYN_OK and no values. A successful get
 * returns DYN_OK and a value that was written to the key (possibly empty), or
 * no values if it found none. A request that has not completed give_up_ms after
 * it arrived fails with DYN_EUNAVAILABLE, at most 2 * retry_ms late. A put that
 * failed or got no reply may still take effect.
 *
 * Safety. If R + W > N, the register is linearizable: every successful
 * operation appears to take effect at one instant between its request and its
 * reply. This holds even if messages are lost, delayed, duplicated or
 * reordered, nodes crash at any point and restart with only their local stores,
 * and no two clocks agree. If R + W <= N, a get may miss puts.
 *
 * Liveness. A request must succeed soon after max(R, W) replicas become
 * reachable. Retrying every retry_ms is enough, and so is exponential backoff.
 * If those replicas become reachable T ms after the request arrived, the limit
 * on its latency is 3 * T + 4 * retry_ms plus message delays, unless it times
 * out first.
 *
 * If nothing fails, no request waits for a timer longer than 0 ms, and all N
 * replicas hold a put's version or a higher one within give_up_ms. */

/* ---- Required behaviour ----
 *
 * The nodes of a cluster may run different implementations, so they must agree
 * on the following.
 *
 * Placement. The replicas of a key are ring_preference_list(ring,
 * ring_position(key), n), on the ring that setup_ring (setup.h) builds. Replies
 * from other nodes do not count.
 *
 * Messages. A replica replies to any node's request, from the handler that
 * receives it. The reply echoes `operation` and `key`, and "stored" also echoes
 * `version`.
 *
 * Versions are compared by counter and then by writer, which is the node that
 * coordinated the put. A key that was never written has version 0.0. */

/* ---- Implementation choices ----
 *
 * Everything else is up to you, including:
 * - The layout of the local store.
 * - How operation numbers and versions are made unique.
 * - Which replicas are contacted, and when requests are retried.
 * - Whether an operation queries with "version?", "read?" or both.
 * - Whether a coordinator sends at once or from a timer of 0 ms.
 * - Whether a coordinator sends messages to itself or uses its store directly.
 * - Whether concurrent operations are queued or combined.
 * - Which replies allow a get to skip the write-back. */

/* ---- Code shared by the two registers ----
 *
 * This section is a suggested design and is optional. If your node makes its
 * decisions through struct register_rules, masking.c can reuse it. */

/* The reply of one replica. The struct does not own the value, which is empty
 * in a reply to "version?". */
struct register_reply {
    node_id from;
    struct version version;
    struct slice value;
};

/* The functions that distinguish one kind of register from another. `replies`
 * holds the replies of `count` distinct replicas of one key, where `count` is
 * at least R. If the replies are not sufficient, a function returns
 * DYN_EUNAVAILABLE and is called again when more replies have arrived. */
struct register_rules {
    const char *name; /* the name of the program */

    /* Returns whether this register supports the configured N, R, W and f. */
    bool (*suits)(const struct config *config);

    /* Finds the highest counter that the put must exceed. */
    int (*counter)(const struct config *config,
                   const struct register_reply *replies, size_t count,
                   uint64_t *counter);

    /* Sets *chosen to the index of the reply whose value the get returns. Sets
     * *needed to the number of replicas that must hold that value before the
     * get completes, or to 0 if there is no such requirement. */
    int (*choose)(const struct config *config,
                  const struct register_reply *replies, size_t count,
                  size_t *chosen, uint32_t *needed);
};

/* Implements the callbacks of program.h for a register with the given rules.
 * The rules are borrowed for as long as the node runs. These functions are
 * provided if you use lib/register_node.h. */
[[nodiscard]] int register_open(struct node **node, const struct config *config,
                                struct env *env,
                                const struct register_rules *rules);
void register_on_request(struct node *node, struct env *env, request_id request,
                         const struct request *asked);
void register_on_message(struct node *node, struct env *env, node_id from,
                         const struct message *message);
void register_on_timer(struct node *node, struct env *env, timer_id timer,
                       int kind, uint64_t arg);
void register_close(struct node *node);

#endif

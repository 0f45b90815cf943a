/* register.h: the versioned register from the lecture, which stores one value
 * per key on N replicas. The register is a program (program.h). You implement
 * register_program in register.c (lab 2, part B).
 *
 * The node that receives a client's request coordinates it, whether or not that
 * node is a replica of the key.
 *     put: query R replicas for their versions, choose a higher version,
 *          send it with the value to all N replicas, and reply to the client
 *          once W replicas have stored it.
 *     get: query the replicas for their versions and values, take the
 *          highest version among R replies, make sure that enough replicas
 *          have stored it, and reply to the client. */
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

/* ---- Guarantees ----
 *
 * Replies. A successful put returns DYN_OK and no values. A successful get
 * returns DYN_OK and a single value, or no values if the key has never been
 * written (an empty value still counts as a value). Either request fails with
 * DYN_EUNAVAILABLE when its timeout expires, give_up_ms after the request, and
 * may fail with DYN_ENOMEM. Every request gets exactly one reply, unless its
 * coordinator crashes.
 *
 * Outcome. A put that returned DYN_OK has taken effect. If a put returned an
 * error or got no reply, its outcome is unknown: it may have taken effect, may
 * take effect later, or may never take effect.
 *
 * For any N, R and W, a get returns only a value that some put wrote to that
 * key.
 *
 * If R + W > N, the register is linearizable. That is, all puts that took
 * effect and all gets that returned DYN_OK can be arranged in one total order
 * with two properties:
 * - Each get returns the value of the last put before it.
 * - If one operation returned before another was issued, the earlier operation
 *   comes first.
 * The write quorums of two puts need not intersect: 2W > N is not required.
 *
 * If R + W <= N, a get may miss puts that returned DYN_OK.
 *
 * These guarantees hold even if messages are lost, delayed, duplicated or
 * reordered, nodes crash at any point and restart with only their local stores,
 * and no two clocks agree.
 *
 * Liveness. Suppose that from some point on, all messages between the
 * coordinator and at least max(R, W) replicas are delivered. Then the
 * coordinator's operations complete with DYN_OK. Each of an operation's two
 * phases completes soon after the coordinator next sends its requests (see
 * retry_ms). */

/* ---- Required behaviour ----
 *
 * Configuration. The valid ranges are in config.def, and `f` is ignored. The
 * open function returns DYN_EINVAL if a setting is out of range, if `members`
 * is not in strictly ascending order or does not contain `self`, or if no ring
 * can be built with these members.
 *
 * Placement. The replicas of a key are the first n nodes of its preference
 * list, ring_preference_list(ring, ring_position(key), n). The ring is created
 * from config.ring, and all members join it in order with weight 1.
 *
 * Messages. A replica's reply to each request is listed in message.def. A
 * replica replies to any node immediately, with a single message. The reply
 * echoes `operation` and `key`, and "stored" also echoes `version`. A node that
 * is not a replica of the key need not reply, and its replies do not count.
 *
 * A replica that receives a "store" with a higher version than its own must
 * store the value before it replies "stored". Versions are compared by counter
 * and then by writer. The version in a "store" may name a node other than the
 * sender as its writer only if the sender is propagating a value which that
 * node wrote.
 *
 * Timing. Each of the two phases of an operation starts sending requests
 * immediately. Every retry_ms, the coordinator sends the request to each of the
 * N replicas that has not replied, whether or not that replica was contacted
 * before. Every put is sent to all N replicas, if necessary after the reply to
 * the client. */

/* ---- Implementation choices ----
 *
 * The following are up to you:
 * - The layout of the local store.
 * - How operations are numbered, and how a node keeps track of those numbers.
 * - How versions are made unique, and which counter values are skipped to
 *   achieve that. (Do not skip many: counters must still be below 1,000 after
 *   twenty puts.)
 * - Which replicas are contacted first, and whether to retry more often.
 * - Whether a timeout has its own timer, or is noticed at the next retry.
 * - Whether a coordinator that is also a replica sends messages to itself or
 *   accesses its local store directly.
 * - How many operations run concurrently, and in which order.
 * - Which replies allow a get to skip the write-back.
 *
 * The nodes of a cluster may run different implementations. They can rely only
 * on the documented meaning of the messages. */

/* ---- Code shared by the two registers ----
 *
 * A masking register (masking.h) differs from this register only in the three
 * functions of struct register_rules. If the node created by register_open
 * always calls these functions through its rules, masking.c does not need its
 * own coordinator. The tests use only the two programs, so everything in this
 * section except struct register_reply is optional. */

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

    /* Returns whether this register supports the configured N, R, W and f. They
     * have already been checked against the ranges in config.def. */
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
 * The rules are borrowed for as long as the node runs. */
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

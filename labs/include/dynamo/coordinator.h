/* coordinator.h: Dynamo's get and put operations (sections 4.3 to 4.5). Under
 * the conditions given below, the store never loses an acknowledged write, and
 * keeps concurrent versions until a client reconciles them. You implement
 * vclock_program in coordinator.c (lab 3, part C). dvv_program (dvv.c) is the
 * same program with a different kind of version set.
 *
 *     get(key) -> (context, values)     put(key, context, value)
 *
 * A replica holds a set of versions for each key. vclock_program uses the sets
 * of siblings.h, and dvv_program uses those of dvv.h. */
#ifndef DYNAMO_COORDINATOR_H
#define DYNAMO_COORDINATOR_H

#include "dynamo/env.h"
#include "dynamo/err.h"
#include "dynamo/message.h"
#include "dynamo/node.h"
#include "dynamo/program.h"
#include "dynamo/slice.h"
#include "dynamo/vclock.h"

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#ifndef __FILE_NAME__ /* predefined by gcc 12 and later */
#define __FILE_NAME__ (strrchr("/" __FILE__, '/') + 1)
#endif

/* ---- Guarantees ----
 *
 * Replies to a get:
 *     DYN_OK            At least R replicas have replied. The reply holds
 *                       the value of every version that one of those replicas
 *                       holds and none of them has superseded, in any order.
 *                       It also holds a single context for these values. If
 *                       there is no such version, it holds no values.
 *     DYN_ERANGE        There are more than REPLY_VALUES_MAX such values.
 *                       The reply may still hold all of them and their
 *                       context. A real node then passes them to its client.
 * Replies to a put:
 *     DYN_OK            The put succeeded.
 *     DYN_ERANGE        The resulting set would have more than
 *                       REPLY_VALUES_MAX versions or encode to more than
 *                       STORE_VALUE_MAX bytes, or a counter is already
 *                       UINT64_MAX.
 *     DYN_ECORRUPT      The context is invalid.
 *     DYN_EEXIST        siblings_put rejected the put (siblings.h).
 * Replies to either request:
 *     DYN_EINVAL        The size of the key or value is outside the limits
 *                       in message.h.
 *     DYN_EUNAVAILABLE  The request timed out (give_up_ms has elapsed since
 *                       it arrived), or its outcome cannot be determined.
 *     DYN_ENOMEM        Out of memory.
 * Every request gets exactly one reply, unless its coordinator crashes.
 *
 * Outcome. Puts have at-most-once semantics. A put that returned DYN_OK has
 * taken effect exactly once. A put that returned DYN_EUNAVAILABLE or
 * DYN_ENOMEM, or got no reply, may have taken effect, may take effect later, or
 * may never take effect, but it never takes effect twice. A put that returned
 * any other error has not taken effect.
 *
 * A put carries the context of a get, and is said to have *read* the values
 * that the get returned. Transitively, it has also read everything that the
 * puts of those values had read. A put supersedes the values that it has read,
 * and no others.
 * - A get returns only values that were written, never returns the same put
 *   twice, and never returns a value that is superseded by another value in the
 *   same reply.
 * - If R + W > N, a get returns every value whose put returned DYN_OK before
 *   the get was issued, except for values that are superseded by another value
 *   in the reply.
 *
 * dvv_program provides these guarantees regardless of the order in which
 * clients use the contexts returned by gets, and even if they use an old
 * context or no context. vclock_program provides them as long as all of the
 * following hold:
 * - No two clients put the same key through the same coordinator.
 * - Each client bases its put on the get that it has just completed, and never
 *   uses a context for a second put.
 * - No clock is truncated.
 * If R + W <= N, a put in vclock_program may supersede values that it has not
 * read.
 *
 * The guarantees hold even if messages are lost, delayed, duplicated or
 * reordered, nodes crash at any point and restart with only their local stores,
 * and no two clocks agree.
 *
 * Liveness. Suppose that from some point on, the network delivers all messages
 * between a node X and at least max(R, W) replicas, and all messages among
 * those replicas. Suppose also that nodes that are no longer reachable do not
 * reply. Then every later request to X completes with DYN_OK, soon after X's
 * next retry (retry_ms). */

/* ---- Required behaviour ----
 *
 * Configuration. The configuration and placement are the same as for
 * register_program (register.h), and open returns DYN_EINVAL in the same cases.
 *
 * Contexts. Contexts are opaque to clients. A context consists of a set's
 * context clock, encoded by vclock_encode, followed by a 16-byte MD5 checksum.
 * The checksum covers the key's length (4 bytes, big-endian), the key and the
 * encoded clock, in that order. A context that has been modified or truncated,
 * or that belongs to another key, is therefore detected and rejected. A client
 * that has not read anything sends an empty (zero-length) context.
 *
 * Replicas. A replica holds a set of versions for each key, initially empty. It
 * handles two requests:
 *     "versions?"  The replica replies "versions" with its encoded set
 *                  (siblings.h, dvv.h), or with zero bytes if it has never
 *                  stored the key.
 *     "merge"      The replica merges the received set into its own, and
 *                  replies "merged" once the result is stored. Zero bytes
 *                  represent an empty set. The replica does not reply if the
 *                  set cannot be decoded, or if the result would encode to
 *                  more than STORE_VALUE_MAX bytes.
 * A replica replies to any node immediately, with a single message that echoes
 * `operation` and `key`. If only empty sets have been merged into a key, the
 * replica may reply with either zero bytes or an encoded empty set. A node that
 * is not a replica of the key need not reply, and its replies do not count.
 *
 * Gets. Any node can coordinate a get. It queries all N replicas at once,
 * merges the replies of R of them, and replies to the client. It then performs
 * read repair (section 5). The node keeps the get's state until all N replicas
 * have replied, or until retry_ms has elapsed since its reply to the client.
 * During that time, it also merges late replies. It sends the merged set to
 * every replica whose reply differs from that set, including itself and
 * replicas that reply late. If a late reply adds to the set, the node sends the
 * set again.
 *
 * Puts. Only a replica of the key can coordinate a put, because a new version
 * needs a counter from its coordinator. The coordinator creates the version
 * with siblings_put or dvv_put, passing its own ID and env_now_ms.
 * vclock_program truncates the clock to VCLOCK_PAIRS_MAX entries. The
 * coordinator stores the set and sends the whole set in a "merge" to all other
 * replicas at once. It replies to the client once W replicas, including itself,
 * have stored the set. In vclock_program, each version has its own clock, so
 * the coordinator may instead send a set that contains only the new version, as
 * the paper's coordinator does (section 4.5).
 *
 * Forwarding. If a node receives a put but is not a replica of the key, it
 * sends "versions?" to the replicas. It sends the put in a "forward" to the
 * first replica that replies, and to no other replica. It then relays the
 * result from the "forwarded" reply to the client. Until "forwarded" arrives,
 * the node retransmits "forward" to the same replica every retry_ms, with the
 * same `operation`, and sends nothing to the other replicas. `operation` is at
 * least 1. A node never uses the same number for two forwarded puts, even
 * across crashes, and assigns increasing numbers in the order in which it
 * received the puts.
 *
 * "forward" is idempotent. The coordinator creates one version for a put, no
 * matter how many times "forward" arrives. If it has ever rejected the put, it
 * creates no version. This holds even if the coordinator crashes. The
 * coordinator replies when the put is finished: either when W replicas have
 * stored it, or when it times out with DYN_EUNAVAILABLE, give_up_ms after
 * "forward" first arrived. A node that is not a replica does not reply.
 *
 * To detect duplicates, the coordinator compares the number of a "forward" with
 * all numbers that it has ever received from the same sender, including before
 * crashes:
 *     It is higher than all     The put is new. Create a version.
 *     of them.
 *
 *     Fewer than FORWARDS_KEPT  Create a version, unless this put has
 *     of them are higher.       already been applied or rejected. If that
 *                               may have happened before a crash and the
 *                               coordinator cannot tell, create no version
 *                               and reply DYN_EUNAVAILABLE.
 *
 *     At least FORWARDS_KEPT    You may reply DYN_EUNAVAILABLE without
 *     of them are higher.       creating a version.
 *
 * Timing. Until a client request has been answered, the node that handles it
 * sends its message every retry_ms to each of the N replicas that has not
 * replied, whether or not that replica was contacted before. */

enum { FORWARDS_KEPT = 64 };

/* ---- Implementation choices ----
 *
 * The following are up to you:
 * - The layout of the local store, and how operations are numbered and tracked.
 * - The order in which the replicas are contacted.
 * - Whether a coordinator that is also a replica sends messages to itself or
 *   accesses its local store directly.
 * - How long a coordinator keeps sending a put after replying to the client,
 *   and whether it sends the set as originally created or as currently stored.
 * - Whether a get that has timed out performs read repair.
 * - Whether a put that failed for lack of memory counts as rejected.
 * - Whether vclock_program keeps more versions than it has to. For example, a
 *   node could use a second actor ID in clocks when the client of a put has not
 *   read the node's latest version. */

/* ---- Code shared by the two programs ----
 *
 * The two programs differ only in their kind of version set. If your
 * coordinator accesses sets only through the rules below, the same code works
 * for both programs, and dvv_program does not need its own coordinator. The
 * tests use only the two programs, so this whole section is optional. */

/* The operations on one kind of version set. Sets are passed in and out in
 * encoded form, and zero bytes represent an empty set. Every result is
 * allocated with malloc and must be freed by the caller. The functions return
 * DYN_ECORRUPT if a set cannot be decoded. */
struct version_rules {
    const char *name; /* the name of the program */

    /* Applies a put that this node coordinates, and stores the resulting set in
     * *made. The coordinator, not this function, checks whether the set is too
     * large for the store. Any error from this function becomes the reply to
     * the put.
     * DYN_ERANGE: the set would have more than REPLY_VALUES_MAX versions, or a
     * counter is UINT64_MAX. */
    int (*put)(struct slice set, const struct vclock *context, node_id node,
               uint64_t time_ms, struct slice value, struct slice *made);

    /* Merges two sets and stores the result in *merged. */
    int (*merge)(struct slice a, struct slice b, struct slice *merged);

    /* Extracts the values and the context of a set. *values is an array of
     * *count slices. The array and the bytes that its slices point to share a
     * single allocation. *context is the set's context, which the caller must
     * close. */
    int (*read)(struct slice set, struct slice **values, size_t *count,
                struct vclock **context);
};

/* Checks whether merge and read are implemented, by calling both with empty
 * sets. Returns DYN_ETODO if either is not implemented, and DYN_OK otherwise.
 * `file` is the source file that should define them, and is used in the log
 * message. Without this check, an unimplemented function would show up in tests
 * only as replicas that never reply. */
static inline int version_rules_written(const struct version_rules *rules,
                                        struct env *env, const char *file)
{
    const struct slice none = {NULL, 0};
    struct slice merged = none, *values = NULL;
    struct vclock *context = NULL;
    size_t count = 0;
    const char *function = "merge_versions";
    int rv = rules->merge(none, none, &merged);

    free((void *)merged.data);
    if (rv != DYN_ETODO) {
        function = "read_versions";
        rv = rules->read(none, &values, &count, &context);
        free(values);
        vclock_close(context);
    }
    if (rv != DYN_ETODO)
        return DYN_OK;
    env_note(env, "%s of %s fails", function, file);
    return rv;
}

/* Opens a node that uses the given rules. The rules are borrowed until the node
 * is closed. This function and the functions below implement the callbacks of
 * program.h. */
int coordinator_open(struct node **node, const struct config *config,
                     struct env *env, const struct version_rules *rules);
/* Starts handling a client request. */
void coordinator_on_request(struct node *node, struct env *env,
                            request_id request, const struct request *asked);
/* Handles an incoming message, which may have been sent by this node. */
void coordinator_on_message(struct node *node, struct env *env, node_id from,
                            const struct message *message);
/* Handles a timer that has fired. */
void coordinator_on_timer(struct node *node, struct env *env, timer_id timer,
                          int kind, uint64_t arg);
/* Frees all of the node's state. NULL is ignored. */
void coordinator_close(struct node *node);

#endif

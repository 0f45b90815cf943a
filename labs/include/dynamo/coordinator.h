/* coordinator.h: Dynamo's get and put operations (sections 4.3 to 4.5). You
 * implement vclock_program in coordinator.c (lab 3). It uses the
 * version sets of siblings.h. dvv_program (dvv.c) is the same program with the
 * sets of dvv.h. */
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

/* ---- Guarantees ----
 *
 * Replies. Every request gets exactly one reply, unless its node crashes.
 * - A get returns DYN_OK with the values and the context of the merged sets of
 *   at least R replicas, all read after the request arrived.
 * - A put returns DYN_OK once W replicas are known to have stored its version.
 * - A put is rejected with DYN_ECORRUPT if its context is invalid, or with the
 *   error from siblings_put. A rejected put never takes effect.
 * - A request fails with DYN_EUNAVAILABLE if it has not completed after
 *   give_up_ms, or if the outcome of a forwarded put is unknown. Such a put may
 *   still take effect. The timeout may be up to 2 * retry_ms late.
 *
 * Safety. A put has *read* the values of the get whose context it carries, and
 * everything that the puts of those values had read.
 * - A put takes effect at most once. It supersedes the values that it has read,
 *   and no others.
 * - A get returns only values that were written, none of which supersedes
 *   another.
 * - If R + W > N, a get returns every value that was acknowledged before the
 *   get was issued, or a value that supersedes it.
 * These guarantees hold even if messages are lost, delayed, duplicated or
 * reordered, nodes crash at any point, and no two clocks agree. vclock_program
 * may assume that R + W > N, that no clock is truncated, that each put uses the
 * context of a fresh get, and that no two clients put the same key through the
 * same coordinator. It may also assume that a put whose outcome is unknown is
 * never executed after the same client's next put.
 *
 * Latency. A slow or dead replica must not delay a request that the others can
 * serve. A node therefore contacts all N replicas at once, and proceeds as soon
 * as it has enough replies. The exception is a forwarded put, which waits for
 * the one replica that it was forwarded to.
 *
 * Liveness. A request must succeed soon after the nodes that it needs become
 * reachable. Retrying every retry_ms is enough, and so is exponential backoff.
 * If those nodes become reachable T ms after the request arrived, the limit on
 * its latency is 3 * T + 4 * retry_ms plus message delays, unless it times out
 * first.
 *
 * Read repair (section 5). After a get succeeds, the coordinator keeps merging
 * late replies for retry_ms. Each replica that has replied by then must be
 * sent any versions that it lacks, within 2 * retry_ms of the get's success.
 * This includes the coordinator, if it is a replica. The node eventually frees
 * the get's state, even if a replica never replies. It may keep a record for
 * each key, and for each of the latest 4,096 gets. */

/* ---- Protocol ----
 *
 * Nodes with different implementations must work together in one cluster. A key
 * is stored only by its replicas, which are the first N nodes of its preference
 * list on the ring that setup_ring (setup.h) builds.
 *
 * Contexts. A context consists of a set's context clock, encoded by
 * vclock_encode, followed by a 16-byte MD5 checksum. The checksum covers the
 * key's length (4 bytes, big-endian), the key and the encoded clock, in that
 * order. A client that has not read anything sends a zero-length context.
 *
 * Replicas. A replica replies to any node immediately, and echoes `operation`
 * and `key`. Zero bytes may be used in place of an encoded empty set.
 *     "versions?"  The replica replies "versions" with its stored set, or
 *                  with zero bytes if it has never stored the key.
 *     "merge"      The replica merges the received set into its own, and
 *                  replies "merged" once the result is stored.
 *
 * Puts. A replica coordinates the puts that it receives. It creates the version
 * with siblings_put or dvv_put under its own ID, stores it, and then sends it
 * to the other replicas in a "merge". vclock_program truncates the version's
 * clock to VCLOCK_PAIRS_MAX entries, using env_now_ms as the timestamp.
 * dvv_program must send its whole set.
 *
 * Forwarding. Any other node finds a live replica with "versions?", and sends
 * the put to that replica in a "forward". The replica handles it like a
 * client's put, and returns the result in "forwarded" for the node to relay.
 * - A put is only ever forwarded to one replica, under one `operation` number,
 *   which is never 0.
 * - "forward" is idempotent, even if the replica crashes. A duplicate of a
 *   finished put gets the result again.
 * - If the replica no longer knows whether it has executed the put, it replies
 *   DYN_EUNAVAILABLE, and does not execute it.
 *
 * Deduplication. lib/pending.h and lib/forwards.h already follow these rules,
 * so they concern you only if you do not use that library:
 * - A node gives each put that it forwards a unique, positive number. If put B
 *   arrives after put A was forwarded, B gets a higher number than A, even if
 *   the node crashed in between.
 * - A replica may forget a put in two cases: it has received FORWARDS_KEPT
 *   higher numbers from the sender, or it received an equal or higher number
 *   before it last crashed. */

enum { FORWARDS_KEPT = 64 };

/* ---- Implementation choices ----
 *
 * Everything else is up to you. For example, a node may:
 * - use any store layout, and access its own replica without a message;
 * - send from a timer of 0 ms, instead of from the current handler;
 * - learn from any reply that a replica holds a version;
 * - keep sending a put after replying to the client;
 * - repair replicas whenever it notices that they are stale. */

/* ---- Code shared by the two programs ----
 *
 * The coordinator accesses sets only through the rules below, so the same code
 * works for both programs. If you use lib/coordinator_node.h, your
 * coordinator.c does not need this section. Otherwise it must define struct
 * node, vclock_program and the coordinator_* functions. */

/* The operations on one kind of version set. Sets are passed in encoded form,
 * and zero bytes represent an empty set. The caller must free every result. The
 * functions return DYN_ECORRUPT if a set cannot be decoded. */
struct version_rules {
    const char *name; /* the name of the program */

    /* Applies a put that this node coordinates, and stores the resulting set in
     * *made. Any error becomes the reply to the put. */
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

/* Returns DYN_ETODO and logs the name of `file` if merge or read is not
 * implemented yet. */
[[nodiscard]] static inline int
version_rules_written(const struct version_rules *rules, struct env *env,
                      const char *file)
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
    env_note_failure(env, function, file);
    return rv;
}

/* Opens a node that uses the given rules. The rules are borrowed until the node
 * is closed. This function and the functions below implement the callbacks of
 * program.h. */
[[nodiscard]] int coordinator_open(struct node **node,
                                   const struct config *config, struct env *env,
                                   const struct version_rules *rules);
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

/* ---- Robustness (full track only) ----
 *
 * The rules at the end of program.h apply. In addition:
 * - A replica does not acknowledge a set that it cannot decode or store.
 * - A put is rejected with DYN_ERANGE if its counter would overflow, or if the
 *   resulting set would exceed REPLY_VALUES_MAX versions or STORE_VALUE_MAX
 *   bytes.
 * - A get that finds more than REPLY_VALUES_MAX values returns DYN_ERANGE. It
 *   may still include all the values and their context.
 * - If an allocation fails, a node may drop a message or reply DYN_ENOMEM,
 *   which leaves the outcome of a put unknown. Safety must still hold. */

#endif

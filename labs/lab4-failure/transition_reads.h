/* transition_reads.h: keeps keys readable while they move to new owners.
 *
 * After a join or leave, a key can have owners that have not received it yet.
 * If they replied to "versions?" from their own stores, R of them could report
 * that the key does not exist. A node therefore replies immediately only if it
 * owns the key on every ring in use (previous_rings.h).
 *
 * Otherwise the node defers the request and first fetches the key from R owners
 * on each ring on which it is not an owner. It starts with the oldest ring,
 * because keys move from older rings to newer ones. It then passes the deferred
 * request to the coordinator. */
#ifndef LAB4_TRANSITION_READS_H
#define LAB4_TRANSITION_READS_H

#include "dynamo/detector.h"
#include "placement.h"
#include "previous_rings.h"

#include <stdint.h>

struct deferred_read;

struct transition_reads {
    const struct config *config;
    struct placement *placement;
    struct previous_rings *previous;
    struct node *coordinator;
    struct detector *detector;

    struct deferred_read *head; /* reads in progress, newest first */
    uint64_t operation_count;   /* operation IDs generated since startup */
    /* The deferred "versions?" request that the coordinator is currently
     * handling, or NULL. */
    const struct deferred_read *resuming;
};

/* The other arguments must outlive `reads`. */
void lab4_reads_init(struct transition_reads *reads,
                     const struct config *config, struct placement *placement,
                     struct previous_rings *previous, struct node *coordinator,
                     struct detector *detector);
void lab4_reads_close(struct transition_reads *reads);

/* Intercepts a client's get if the key must be fetched from other nodes first.
 * Returns false if the caller should pass the request to the coordinator. */
bool lab4_reads_on_request(struct transition_reads *reads, struct env *env,
                           request_id id, const struct request *request);

/* Intercepts a "versions?" request that must be deferred, or a "versions" reply
 * to one of this module's requests. Returns false for any other message. */
bool lab4_reads_on_message(struct transition_reads *reads, struct env *env,
                           node_id from, const struct message *message);

/* While the coordinator is handling a deferred "versions?" request, returns the
 * versions of the key that were fetched for that request. Returns an empty
 * slice at any other time. The caller must not free the result. */
struct slice lab4_reads_fetched(const struct transition_reads *reads,
                                struct slice key);

bool lab4_reads_in_progress(const struct transition_reads *reads);

/* Retransmits unanswered requests and aborts reads that have timed out. Call
 * this every retry_ms while reads are in progress. */
void lab4_reads_retry(struct transition_reads *reads, struct env *env);

/* Restarts all reads from the oldest ring. Call this after a view change. */
void lab4_reads_restart(struct transition_reads *reads, struct env *env);

#endif

/* sets.h: tracks the SET commands that are in flight on this node, by key.
 *
 * A SET overwrites all existing versions: it gets the key's context and then
 * puts its value with that context. Two concurrent SETs would create siblings,
 * so only one SET per key is active at a time. All SETs that arrive in the
 * meantime are coalesced into one successor, which puts the latest value. The
 * result is the same as if they had run back to back with no read in
 * between. */
#ifndef RUNTIME_SETS_H
#define RUNTIME_SETS_H

#include "runtime/pipeline.h"

#include <stdint.h>
#include <uthash.h>

struct set {
    struct buffer key, value, context;
    bool has_context; /* the get has completed, and the put is next */
    bool expired;     /* timed out, so it no longer blocks its key */
    struct pending_response *responses; /* responses that wait for this SET */
    struct call call;   /* origin of the first coalesced command */
    request_id id;      /* ID of the current request */
    uint64_t budget_id; /* for budget.h; 0 until the caller sets it */
    /* Start time of the current request, or 0 until the get is submitted. */
    uint64_t submitted_ns;
    struct set *successor;   /* the next SET of this key, or NULL */
    struct set *prev, *next; /* links in `ready` or `spare` */
    UT_hash_handle hh, hh_id;
};

struct sets {
    struct set *by_key, *by_id;
    struct set *ready; /* SETs whose next request can be submitted */
    struct set *spare; /* free list */
    size_t spares;
    /* A dummy entry that keeps both hash tables non-empty, because uthash frees
     * a table when its last entry is removed. */
    struct set sentinel;
};

/* Initializes *sets, which must not be moved afterwards. */
void sets_open(struct sets *sets);
void sets_close(struct sets *sets);

/* Queues a SET of response->key with a copy of `value`, and attaches `response`
 * to it. A student's program might never reply, so the new SET does not wait
 * for an earlier SET whose request has been pending for 10 seconds. Returns
 * false, without queuing anything, if out of memory. */
bool sets_add(struct sets *sets, struct pending_response *response,
              struct slice value);

/* Detaches a response from its SET. Does nothing if it is not attached to
 * one. */
void sets_detach(struct pending_response *response);

/* Dequeues the next SET that is ready and assigns it the request ID `id`. The
 * caller must submit the request. If `gets_only` is set, skips the SETs whose
 * next request is the put. Returns NULL if no SET is ready. */
struct set *sets_next(struct sets *sets, request_id id, bool gets_only);

/* Returns the SET's next request, whose slices point into the SET. */
struct request sets_request(const struct set *set);

/* Returns the SET that is waiting for request `id`, or NULL. The caller must
 * pass the SET to sets_put or sets_finish. */
struct set *sets_take(struct sets *sets, request_id id);

/* Stores the context that the get returned, and makes the SET ready for its
 * put. Returns false if out of memory. */
bool sets_put(struct sets *sets, struct set *set, struct slice context);

/* Releases a SET after its responses have been written, and starts its
 * successor. */
void sets_finish(struct sets *sets, struct set *set);

#endif

/* sets.c: serializes and coalesces SETs of the same key.
 *
 * Normal path: sets_add creates a SET, registers it in `by_key` and appends it
 * to `ready`. sets_next moves it from `ready` to `by_id` while its get is in
 * flight, and sets_take removes it from `by_id` when the reply arrives.
 * sets_put makes it ready again, and the same steps repeat for the put.
 * sets_finish then starts the key's successor, if there is one.
 *
 * Failure modes:
 * - The get or the put fails. Every command that was coalesced into the SET
 *   gets the error, and the successor starts as usual.
 * - The program does not reply. After REPLY_TIMEOUT_NS, the next SET of the key
 *   marks the old SET as expired and stops waiting for it. An expired SET still
 *   completes if its reply arrives later.
 * - A client disconnects. Its response is detached, but the SET still runs. */
#define _GNU_SOURCE
#include "runtime/sets.h"

#include <assert.h>
#include <stdlib.h>
#include <utlist.h>
#include <uv.h>

#define REPLY_TIMEOUT_NS UINT64_C(10000000000)

enum { SPARES_MAX = 64 };

/* ---- Allocation ---- */

static void free_set(struct set *set)
{
    if (set == NULL)
        return;
    buffer_free(&set->key);
    buffer_free(&set->value);
    buffer_free(&set->context);
    free(set);
}

static void retire(struct sets *sets, struct set *set)
{
    assert(set != &sets->sentinel);
    assert(set->responses == NULL && set->successor == NULL);
    if (sets->spares == SPARES_MAX) {
        free_set(set);
        return;
    }
    buffer_reuse(&set->key);
    buffer_reuse(&set->value);
    buffer_reuse(&set->context);
    LL_PREPEND(sets->spare, set);
    sets->spares++;
}

/* Returns an empty SET from the free list or the heap, or NULL if out of
 * memory. */
static struct set *take_spare(struct sets *sets)
{
    struct set *set = sets->spare;

    if (set == NULL)
        return calloc(1, sizeof *set);
    assert(sets->spares > 0 && sets->spares <= SPARES_MAX);
    LL_DELETE(sets->spare, set);
    sets->spares--;
    *set = (struct set){
        .key = set->key, .value = set->value, .context = set->context};
    return set;
}

void sets_open(struct sets *sets)
{
    *sets = (struct sets){0};
    /* The sentinel cannot collide with a real SET, because keys are never empty
     * and request IDs are never 0. */
    HASH_ADD_KEYPTR(hh, sets->by_key, "", 0, &sets->sentinel);
    HASH_ADD(hh_id, sets->by_id, id, sizeof sets->sentinel.id, &sets->sentinel);
}

void sets_close(struct sets *sets)
{
    struct set *set, *next, *all = sets->spare;

    /* Expired SETs are no longer in `by_key`, so collect them separately. */
    DL_FOREACH_SAFE(sets->ready, set, next)
    if (set->expired)
        LL_PREPEND(all, set);
    HASH_ITER(hh_id, sets->by_id, set, next)
    if (set->expired)
        LL_PREPEND(all, set);
    HASH_CLEAR(hh_id, sets->by_id);
    HASH_ITER(hh, sets->by_key, set, next)
    {
        if (set->successor != NULL)
            LL_PREPEND(all, set->successor);
        if (set != &sets->sentinel)
            LL_PREPEND(all, set);
    }
    HASH_CLEAR(hh, sets->by_key);
    LL_FOREACH_SAFE(all, set, next)
    free_set(set);
}

/* ---- Ordering SETs of the same key ---- */

static void begin(struct sets *sets, struct set *set)
{
    assert(set->submitted_ns == 0 && !set->has_context);
    HASH_ADD_KEYPTR(hh, sets->by_key, set->key.data, set->key.size, set);
    DL_APPEND(sets->ready, set);
}

/* Removes a SET from `by_key` and starts its successor, if any. */
static void release_key(struct sets *sets, struct set *set)
{
    HASH_DEL(sets->by_key, set);
    if (set->successor != NULL)
        begin(sets, set->successor);
    set->successor = NULL;
}

/* Returns the active SET for `key`, or NULL. If that SET has timed out, expires
 * it and returns its successor instead. */
static struct set *find(struct sets *sets, const struct buffer *key)
{
    struct set *set;

    HASH_FIND(hh, sets->by_key, key->data, key->size, set);
    if (set == NULL || set->submitted_ns == 0 ||
        uv_hrtime() - set->submitted_ns < REPLY_TIMEOUT_NS)
        return set;
    assert(!set->expired);
    set->expired = true;
    release_key(sets, set);
    HASH_FIND(hh, sets->by_key, key->data, key->size, set);
    return set;
}

static struct set *new_set(struct sets *sets,
                           const struct pending_response *response)
{
    struct set *set = take_spare(sets);

    if (set == NULL)
        return NULL;
    set->call = response->call;
    if (buffer_add(&set->key, response->key.data, response->key.size))
        return set;
    free_set(set);
    return NULL;
}

bool sets_add(struct sets *sets, struct pending_response *response,
              struct slice value)
{
    struct set *active = find(sets, &response->key);
    struct set *set = active == NULL || active->submitted_ns == 0
                          ? active
                          : active->successor;
    const bool is_new = set == NULL;

    assert(response->set == NULL);
    /* A SET's value can be replaced only before its get is submitted. */
    assert(is_new || set->submitted_ns == 0);
    if (is_new)
        set = new_set(sets, response);
    if (set == NULL)
        return false;
    if (buffer_reserve(&set->value, value.size) == NULL) {
        if (is_new)
            retire(sets, set);
        return false;
    }
    /* The append below cannot fail, because the space was reserved above. */
    set->value.size = 0;
    buffer_add(&set->value, value.data, value.size);
    if (is_new && active != NULL)
        active->successor = set;
    else if (is_new)
        begin(sets, set);
    response->set = set;
    DL_APPEND2(set->responses, response, set_prev, set_next);
    return true;
}

void sets_detach(struct pending_response *response)
{
    if (response->set != NULL)
        DL_DELETE2(response->set->responses, response, set_prev, set_next);
    response->set = NULL;
}

/* ---- Requests to the program ---- */

struct set *sets_next(struct sets *sets, request_id id, bool gets_only)
{
    struct set *set = sets->ready;

    while (gets_only && set != NULL && set->has_context)
        set = set->next;
    if (set == NULL)
        return NULL;
    DL_DELETE(sets->ready, set);
    assert(id != sets->sentinel.id);
    set->id = id;
    set->submitted_ns = uv_hrtime();
    HASH_ADD(hh_id, sets->by_id, id, sizeof set->id, set);
    return set;
}

struct request sets_request(const struct set *set)
{
    const struct slice key = {set->key.data, set->key.size};

    if (!set->has_context)
        return (struct request){.kind = REQUEST_GET, .key = key};
    return (struct request){.kind = REQUEST_PUT,
                            .key = key,
                            .value = {set->value.data, set->value.size},
                            .context = {set->context.data, set->context.size}};
}

struct set *sets_take(struct sets *sets, request_id id)
{
    struct set *set;

    HASH_FIND(hh_id, sets->by_id, &id, sizeof id, set);
    if (set == NULL || set == &sets->sentinel)
        return NULL;
    HASH_DELETE(hh_id, sets->by_id, set);
    return set;
}

bool sets_put(struct sets *sets, struct set *set, struct slice context)
{
    assert(set->submitted_ns != 0 && !set->has_context);
    if (!buffer_add(&set->context, context.data, context.size))
        return false;
    set->has_context = true;
    set->submitted_ns = uv_hrtime();
    DL_APPEND(sets->ready, set);
    return true;
}

void sets_finish(struct sets *sets, struct set *set)
{
    while (set->responses != NULL)
        sets_detach(set->responses);
    if (!set->expired)
        release_key(sets, set);
    retire(sets, set);
}

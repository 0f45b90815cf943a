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

#include <stdlib.h>
#include <utlist.h>
#include <uv.h>

#define LOST_AFTER_NS UINT64_C(10000000000)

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
    HASH_ADD_KEYPTR(hh, sets->by_key, "", 0, &sets->none);
    HASH_ADD(hh_id, sets->by_id, id, sizeof sets->none.id, &sets->none);
}

void sets_close(struct sets *sets)
{
    struct set *set, *next, *all = sets->spare;

    /* Expired SETs are no longer in `by_key`, so collect them separately. */
    DL_FOREACH_SAFE(sets->due, set, next)
    if (set->overtaken)
        LL_PREPEND(all, set);
    HASH_ITER(hh_id, sets->by_id, set, next)
    if (set->overtaken)
        LL_PREPEND(all, set);
    HASH_CLEAR(hh_id, sets->by_id);
    HASH_ITER(hh, sets->by_key, set, next)
    {
        if (set->later != NULL)
            LL_PREPEND(all, set->later);
        if (set != &sets->none)
            LL_PREPEND(all, set);
    }
    HASH_CLEAR(hh, sets->by_key);
    LL_FOREACH_SAFE(all, set, next)
    free_set(set);
}

/* ---- Ordering SETs of the same key ---- */

static void begin(struct sets *sets, struct set *set)
{
    HASH_ADD_KEYPTR(hh, sets->by_key, set->key.data, set->key.size, set);
    DL_APPEND(sets->due, set);
}

/* Removes a SET from `by_key` and starts its successor, if any. */
static void make_way(struct sets *sets, struct set *set)
{
    HASH_DEL(sets->by_key, set);
    if (set->later != NULL)
        begin(sets, set->later);
    set->later = NULL;
}

/* Returns the active SET for `key`, or NULL. If that SET has timed out, expires
 * it and returns its successor instead. */
static struct set *find(struct sets *sets, const struct buffer *key)
{
    struct set *set;

    HASH_FIND(hh, sets->by_key, key->data, key->size, set);
    if (set == NULL || set->asked_ns == 0 ||
        uv_hrtime() - set->asked_ns < LOST_AFTER_NS)
        return set;
    set->overtaken = true;
    make_way(sets, set);
    HASH_FIND(hh, sets->by_key, key->data, key->size, set);
    return set;
}

static struct set *new_set(struct sets *sets,
                           const struct pending_answer *answer)
{
    struct set *set = take_spare(sets);

    if (set == NULL)
        return NULL;
    set->call = answer->call;
    if (buffer_add(&set->key, answer->key.data, answer->key.size))
        return set;
    free_set(set);
    return NULL;
}

bool sets_add(struct sets *sets, struct pending_answer *answer,
              struct slice value)
{
    struct set *now = find(sets, &answer->key);
    struct set *set = now == NULL || now->asked_ns == 0 ? now : now->later;
    const bool is_new = set == NULL;

    if (is_new)
        set = new_set(sets, answer);
    if (set == NULL)
        return false;
    if (buffer_room(&set->value, value.size) == NULL) {
        if (is_new)
            retire(sets, set);
        return false;
    }
    /* The append below cannot fail, because the space was reserved above. */
    set->value.size = 0;
    buffer_add(&set->value, value.data, value.size);
    if (is_new && now != NULL)
        now->later = set;
    else if (is_new)
        begin(sets, set);
    answer->set = set;
    DL_APPEND2(set->answers, answer, set_prev, set_next);
    return true;
}

void sets_forget(struct pending_answer *answer)
{
    if (answer->set != NULL)
        DL_DELETE2(answer->set->answers, answer, set_prev, set_next);
    answer->set = NULL;
}

/* ---- Requests to the program ---- */

struct set *sets_ask(struct sets *sets, request_id id)
{
    struct set *set = sets->due;

    if (set == NULL)
        return NULL;
    DL_DELETE(sets->due, set);
    set->id = id;
    set->asked_ns = uv_hrtime();
    HASH_ADD(hh_id, sets->by_id, id, sizeof set->id, set);
    return set;
}

struct set *sets_asked(struct sets *sets, request_id id)
{
    struct set *set;

    HASH_FIND(hh_id, sets->by_id, &id, sizeof id, set);
    if (set == NULL || set == &sets->none)
        return NULL;
    HASH_DELETE(hh_id, sets->by_id, set);
    return set;
}

bool sets_put(struct sets *sets, struct set *set, struct slice context)
{
    if (!buffer_add(&set->context, context.data, context.size))
        return false;
    set->has_context = true;
    set->asked_ns = uv_hrtime();
    DL_APPEND(sets->due, set);
    return true;
}

void sets_end(struct sets *sets, struct set *set)
{
    while (set->answers != NULL)
        sets_forget(set->answers);
    if (!set->overtaken)
        make_way(sets, set);
    retire(sets, set);
}

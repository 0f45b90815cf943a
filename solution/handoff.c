/* handoff.c: hinted handoff, which stores writes for unreachable owners and
 * delivers them later (section 4.6).
 *
 * The interface is specified in dynamo/handoff.h. */
#include "dynamo/handoff.h"

#include "dynamo/err.h"
#include "handoff_storage.h"
#include "lib/slices.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct handoff {
    struct handoff_config config;
    uint32_t generation;         /* actor IDs retired on this disk */
    uint8_t last[STORE_KEY_MAX]; /* store key of the last hint sent */
    size_t last_size;            /* 0 to start from the first hint */
    size_t in_flight;            /* unacknowledged hints in this round */
};

/* Bit offsets of the fields of an actor ID. The node ID is in the low bits. */
enum { GENERATION_SHIFT = 10, DISK_SHIFT = 24 };
static_assert(HANDOFF_NODES == 1 << GENERATION_SHIFT &&
                  HANDOFF_NAMES == 1 << (DISK_SHIFT - GENERATION_SHIFT),
              "the fields of an actor ID must match the limits in handoff.h");

int handoff_open(struct handoff **handoff, const struct handoff_config *config,
                 struct env *env)
{
    struct handoff *created;
    uint32_t generation;
    int rv;

    if (config->self >= HANDOFF_NODES || config->disk < 1 ||
        config->disk > HANDOFF_DISKS)
        return DYN_EINVAL;
    rv = handoff_load_generation(env, &generation);
    if (rv != DYN_OK)
        return rv;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    created->config = *config;
    created->generation = generation;
    *handoff = created;
    return DYN_OK;
}

void handoff_close(struct handoff *handoff)
{
    free(handoff);
}

/* ---- Storing and reading hints ---- */

int handoff_keep(struct handoff *handoff, struct env *env, node_id owner,
                 struct slice key, struct slice set)
{
    uint8_t buffer[STORE_KEY_MAX];
    const struct slice store_key = handoff_hint_key(owner, key, buffer);
    struct slice held = {NULL, 0}, merged;
    int rv;

    (void)env_get(env, store_key, &held);
    rv = handoff->config.rules->merge(held, set, &merged);
    if (rv != DYN_OK)
        return rv;
    if (!slice_equal(held, merged))
        rv = env_put(env, store_key, merged);
    slice_free(&merged);
    return rv;
}

int handoff_held(struct handoff *handoff, struct env *env, struct slice key,
                 const node_id *owners, size_t count, struct slice *set)
{
    uint8_t buffer[STORE_KEY_MAX];
    struct slice all = {NULL, 0}, hint, merged;

    for (size_t i = 0; i < count; i++) {
        if (env_get(env, handoff_hint_key(owners[i], key, buffer), &hint) !=
            DYN_OK)
            continue;
        const int rv = handoff->config.rules->merge(all, hint, &merged);
        slice_free(&all);
        if (rv != DYN_OK)
            return rv;
        all = merged;
    }
    *set = all;
    return DYN_OK;
}

/* ---- Delivering hints ---- */

/* The operation number is a hash of the set, so an acknowledgement matches only
 * the exact set that was sent. */
static void send_hint(struct handoff *handoff, struct env *env,
                      const struct handoff_hint *hint)
{
    assert(handoff->in_flight < HANDOFF_MOST);
    memcpy(handoff->last, hint->store_key.data, hint->store_key.size);
    handoff->last_size = hint->store_key.size;
    handoff->in_flight++;
    (void)detector_asked(handoff->config.detector, hint->owner,
                         env_now_ms(env));
    env_send(env, hint->owner,
             &(struct message){.kind = MESSAGE_MERGE,
                               .operation = handoff_hint_id(hint->set),
                               .key = hint->key,
                               .versions = hint->set});
}

/* Finds the first hint whose store key is greater than `after` and whose owner
 * is not suspected. All hints of a suspected owner are skipped in a single
 * step. */
static bool next_to_send(struct handoff *handoff, struct env *env,
                         struct slice after, struct handoff_hint *hint)
{
    uint8_t buffer[STORE_KEY_MAX];

    while (handoff_next_hint(env, after, hint)) {
        if (!detector_suspects(handoff->config.detector, hint->owner,
                               env_now_ms(env)))
            return true;
        if (hint->owner == UINT32_MAX)
            return false;
        after = handoff_hint_key(hint->owner + 1, (struct slice){0}, buffer);
    }
    return false;
}

/* Sends the hints that follow the last one sent, until HANDOFF_MOST are in
 * flight or the last hint is reached. The scan does not wrap around, so no hint
 * is sent twice. */
static void send_hints(struct handoff *handoff, struct env *env)
{
    struct handoff_hint hint;

    while (handoff->in_flight < HANDOFF_MOST &&
           next_to_send(handoff, env,
                        (struct slice){handoff->last, handoff->last_size},
                        &hint))
        send_hint(handoff, env, &hint);
}

void handoff_look(struct handoff *handoff, struct env *env)
{
    handoff->in_flight = 0;
    send_hints(handoff, env);
    /* Wrap around to the first hint only if the scan sent nothing, so that no
     * hint is sent twice in one round. */
    if (handoff->in_flight == 0) {
        handoff->last_size = 0;
        send_hints(handoff, env);
    }
}

/* Switches to a new actor ID if the hint for `owner` and `key` holds this
 * node's only copy of its latest counter. Deleting the hint loses that counter,
 * so keeping the ID could give two versions the same dot. Returns false if the
 * hint must be kept because the IDs are exhausted or an error occurred. */
static bool prepare_to_delete(struct handoff *handoff, struct env *env,
                              node_id owner, struct slice key,
                              struct slice hint)
{
    struct vclock *clock;
    struct slice *values;
    size_t count;
    uint64_t counter;

    if (handoff->config.rules->read(hint, &values, &count, &clock) != DYN_OK)
        return false;
    counter = vclock_counter(clock, handoff_name(handoff));
    vclock_close(clock);
    free(values);
    if (counter == 0)
        return true;
    if (handoff->config.counter_elsewhere(handoff->config.of, env, owner, key,
                                          handoff_name(handoff)) >= counter)
        return true;
    if (handoff->generation + 1 == HANDOFF_NAMES)
        return false;
    if (handoff_store_generation(env, handoff->generation + 1) != DYN_OK)
        return false;
    handoff->generation++;
    return true;
}

bool handoff_take(struct handoff *handoff, struct env *env, node_id from,
                  const struct message *message)
{
    uint8_t buffer[STORE_KEY_MAX];
    struct slice store_key, set;

    if (message->kind != MESSAGE_MERGED || message->operation >> 63 == 0)
        return false;
    store_key = handoff_hint_key(from, message->key, buffer);
    if (env_get(env, store_key, &set) != DYN_OK ||
        handoff_hint_id(set) != message->operation)
        return true; /* the hint was already deleted, or has changed since */
    /* The owner has the hint now, so it can be deleted (section 4.6). */
    if (prepare_to_delete(handoff, env, from, message->key, set))
        (void)env_delete(env, store_key);
    if (handoff->in_flight > 0)
        handoff->in_flight--;
    send_hints(handoff, env);
    return true;
}

/* ---- Actor IDs ---- */

node_id handoff_name(const struct handoff *handoff)
{
    assert(handoff->config.self < HANDOFF_NODES);
    assert(handoff->config.disk >= 1 && handoff->config.disk <= HANDOFF_DISKS);
    return (handoff->config.disk - 1) << DISK_SHIFT |
           handoff->generation << GENERATION_SHIFT | handoff->config.self;
}

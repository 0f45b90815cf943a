/* handoff.c: hinted handoff, which stores writes for unreachable owners and
 * delivers them later (section 4.6).
 *
 * The interface is specified in dynamo/handoff.h. */
/* Package edition 3. Keep this line. */
#include "dynamo/handoff.h"

#include "dynamo/err.h"

#include <stdlib.h>

/* @provided C */

/* The core track provides handoff_open, handoff_close, handoff_any and the
 * helpers for hint storage. Your part is to decide what to store, when to send
 * it, and when to delete it. */

#include "dynamo/bytes.h"
#include "dynamo/hash.h"

#include <assert.h>
#include <string.h>

struct handoff {
    struct handoff_config config;
    uint32_t rotations;          /* actor IDs retired on this disk */
    uint8_t last[STORE_KEY_MAX]; /* store key of the last hint sent */
    size_t last_size;            /* 0 to start from the first hint */
    size_t in_flight;            /* unacknowledged hints in this round */
};

enum { HEADER_SIZE = 1 + 4 };

/* Bit offsets of the fields of an actor ID. The node ID is in the low bits. */
enum { ROTATION_SHIFT = 10, DISK_SHIFT = 24 };
static_assert(HANDOFF_NODES == 1 << ROTATION_SHIFT &&
                  HANDOFF_NAMES == 1 << (DISK_SHIFT - ROTATION_SHIFT),
              "the fields of an actor ID must match the limits in handoff.h");

/* ---- Hint storage ---- */

/* Builds the store key of a hint in `buffer`, which must hold
 * HEADER_SIZE + KEY_SIZE_MAX bytes. */
static inline struct slice store_key_of(node_id owner, struct slice key,
                                        uint8_t *buffer)
{
    buffer[0] = HINT_PREFIX;
    bytes_write(buffer + 1, 4, owner);
    memcpy(buffer + HEADER_SIZE, key.data, key.size);
    return (struct slice){buffer, HEADER_SIZE + key.size};
}

struct hint {
    struct slice store_key, key, set; /* borrowed from the store */
    node_id owner;
};

/* Finds the first hint whose store key is greater than `after`. Returns false
 * if there is none. */
static bool next_hint(struct env *env, struct slice after, struct hint *hint)
{
    static const uint8_t prefix = HINT_PREFIX;

    if (after.size == 0)
        after = (struct slice){&prefix, 1};
    if (env_next(env, after, &hint->store_key, &hint->set) != DYN_OK ||
        hint->store_key.data[0] != HINT_PREFIX ||
        hint->store_key.size <= HEADER_SIZE)
        return false;
    hint->owner = (node_id)bytes_read(hint->store_key.data + 1, 4);
    hint->key = (struct slice){hint->store_key.data + HEADER_SIZE,
                               hint->store_key.size - HEADER_SIZE};
    return true;
}

/* Computes a hint's operation number by hashing its contents, so that an
 * acknowledgement matches only the exact set that was sent. */
static inline uint64_t hint_id(struct slice set)
{
    const struct digest digest = md5(set);

    return bytes_read(digest.byte, 8) | UINT64_C(1) << 63;
}

/* Frees a set that rules->merge returned. */
static inline void free_set(struct slice set)
{
    free((uint8_t *)(uintptr_t)set.data);
}

/* @starter
struct handoff {
    struct handoff_config config;
    // Add fields for the next hint to send and the number of hints in flight.
};
@end */

int handoff_open(struct handoff **handoff, const struct handoff_config *config,
                 struct env *env)
{
    /* @provided */
    static const uint8_t name_key = NAME_KEY;
    struct handoff *created;
    struct slice stored;

    if (config->self >= HANDOFF_NODES || config->disk < 1 ||
        config->disk > HANDOFF_DISKS)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    created->config = *config;
    if (env_get(env, (struct slice){&name_key, 1}, &stored) == DYN_OK) {
        if (stored.size != 4) {
            free(created);
            return DYN_ECORRUPT;
        }
        created->rotations = (uint32_t)bytes_read(stored.data, 4);
    }
    *handoff = created;
    return DYN_OK;
    /* @starter
    (void)handoff;
    (void)config;
    (void)env;
    return DYN_ETODO;
    @end */
}

void handoff_close(struct handoff *handoff)
{
    /* @provided */
    free(handoff);
    /* @starter
    (void)handoff;
    @end */
}

/* ---- Storing and reading hints ---- */

int handoff_keep(struct handoff *handoff, struct env *env, node_id owner,
                 struct slice key, struct slice set)
{
    /* @solution */
    uint8_t buffer[HEADER_SIZE + KEY_SIZE_MAX];
    const struct slice store_key = store_key_of(owner, key, buffer);
    struct slice held = {NULL, 0}, merged;
    int rv;

    (void)env_get(env, store_key, &held);
    rv = handoff->config.rules->merge(held, set, &merged);
    if (rv != DYN_OK)
        return rv;
    if (held.size != merged.size ||
        (held.size > 0 && memcmp(held.data, merged.data, held.size) != 0))
        rv = env_put(env, store_key, merged);
    free_set(merged);
    return rv;
    /* @starter
    (void)handoff;
    (void)env;
    (void)owner;
    (void)key;
    (void)set;
    return DYN_ETODO;
    @end */
}

int handoff_held(struct handoff *handoff, struct env *env, struct slice key,
                 const node_id *owners, size_t count, struct slice *set)
{
    /* @solution */
    uint8_t buffer[HEADER_SIZE + KEY_SIZE_MAX];
    struct slice all = {NULL, 0}, hint, merged;

    for (size_t i = 0; i < count; i++) {
        if (env_get(env, store_key_of(owners[i], key, buffer), &hint) != DYN_OK)
            continue;
        const int rv = handoff->config.rules->merge(all, hint, &merged);
        free_set(all);
        if (rv != DYN_OK)
            return rv;
        all = merged;
    }
    *set = all;
    return DYN_OK;
    /* @starter
    (void)handoff;
    (void)env;
    (void)key;
    (void)owners;
    (void)count;
    (void)set;
    return DYN_ETODO;
    @end */
}

bool handoff_any(struct env *env)
{
    /* @provided */
    struct hint hint;

    return next_hint(env, (struct slice){NULL, 0}, &hint);
    /* @starter
    (void)env;
    return false;
    @end */
}

/* ---- Delivering hints ---- */

/* @solution */

static void send_hint(struct handoff *handoff, struct env *env,
                      const struct hint *hint)
{
    assert(handoff->in_flight < HANDOFF_MOST);
    memcpy(handoff->last, hint->store_key.data, hint->store_key.size);
    handoff->last_size = hint->store_key.size;
    handoff->in_flight++;
    (void)detector_asked(handoff->config.detector, hint->owner,
                         env_now_ms(env));
    env_send(env, hint->owner,
             &(struct message){.kind = MESSAGE_MERGE,
                               .operation = hint_id(hint->set),
                               .key = hint->key,
                               .versions = hint->set});
}

/* Finds the first hint whose store key is greater than `after` and whose owner
 * is not suspected. All hints of a suspected owner are skipped in a single
 * step. */
static bool next_to_send(struct handoff *handoff, struct env *env,
                         struct slice after, struct hint *hint)
{
    uint8_t buffer[HEADER_SIZE];

    while (next_hint(env, after, hint)) {
        if (!detector_suspects(handoff->config.detector, hint->owner,
                               env_now_ms(env)))
            return true;
        if (hint->owner == UINT32_MAX)
            return false;
        buffer[0] = HINT_PREFIX;
        bytes_write(buffer + 1, 4, hint->owner + 1);
        after = (struct slice){buffer, HEADER_SIZE};
    }
    return false;
}

/* Sends the hints that follow the last one sent, until HANDOFF_MOST are in
 * flight or the last hint is reached. The scan does not wrap around, so no hint
 * is sent twice. */
static void send_hints(struct handoff *handoff, struct env *env)
{
    struct hint hint;

    while (handoff->in_flight < HANDOFF_MOST &&
           next_to_send(handoff, env,
                        (struct slice){handoff->last, handoff->last_size},
                        &hint))
        send_hint(handoff, env, &hint);
}

/* @starter
@end */

void handoff_look(struct handoff *handoff, struct env *env)
{
    /* @solution */
    handoff->in_flight = 0;
    send_hints(handoff, env);
    /* Wrap around to the first hint only if the scan sent nothing, so that no
     * hint is sent twice in one round. */
    if (handoff->in_flight == 0) {
        handoff->last_size = 0;
        send_hints(handoff, env);
    }
    /* @starter
    (void)handoff;
    (void)env;
    @end */
}

/* @solution */

/* Switches to a new actor ID if the hint for `owner` and `key` holds this
 * node's only copy of its latest counter. Deleting the hint loses that counter,
 * so keeping the ID could give two versions the same dot. Returns false if the
 * hint must be kept because the IDs are exhausted or an error occurred. */
static bool rotate_clock_id(struct handoff *handoff, struct env *env,
                            node_id owner, struct slice key, struct slice hint)
{
    static const uint8_t name_key = NAME_KEY;
    uint8_t number[4];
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
    if (handoff->rotations + 1 == HANDOFF_NAMES)
        return false;
    bytes_write(number, 4, handoff->rotations + 1);
    if (env_put(env, (struct slice){&name_key, 1}, (struct slice){number, 4}) !=
        DYN_OK)
        return false;
    handoff->rotations++;
    return true;
}

/* @starter
@end */

bool handoff_take(struct handoff *handoff, struct env *env, node_id from,
                  const struct message *message)
{
    /* @solution */
    uint8_t buffer[HEADER_SIZE + KEY_SIZE_MAX];
    struct slice store_key, set;

    if (message->kind != MESSAGE_MERGED || message->operation >> 63 == 0)
        return false;
    store_key = store_key_of(from, message->key, buffer);
    if (env_get(env, store_key, &set) != DYN_OK ||
        hint_id(set) != message->operation)
        return true; /* the hint was already deleted, or has changed since */
    /* The owner has the hint now, so it can be deleted (section 4.6). */
    if (rotate_clock_id(handoff, env, from, message->key, set))
        (void)env_delete(env, store_key);
    if (handoff->in_flight > 0)
        handoff->in_flight--;
    send_hints(handoff, env);
    return true;
    /* @starter
    (void)handoff;
    (void)env;
    (void)from;
    (void)message;
    return false;
    @end */
}

/* ---- Actor IDs ---- */

node_id handoff_name(const struct handoff *handoff)
{
    /* @solution */
    assert(handoff->config.self < HANDOFF_NODES);
    assert(handoff->config.disk >= 1 && handoff->config.disk <= HANDOFF_DISKS);
    return (handoff->config.disk - 1) << DISK_SHIFT |
           handoff->rotations << ROTATION_SHIFT | handoff->config.self;
    /* @starter
    (void)handoff;
    return 0;
    @end */
}

/* env.c: implements env.h by recording a handler's calls as effects, which the
 * runtime then retrieves through effects.h. */
#include "dynamo/prng.h"
#include "env/arena.h"
#include "env/borrowed.h"
#include "env/effects.h"
#include "env/observer.h"
#include "env/send_filter.h"
#include "env/stubs.h"
#include "wire/wire.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct env {
    struct store *store; /* not owned */
    struct prng prng;
    uint64_t now_ms;
    timer_id last_timer;
    int error;
    bool reached_stub;      /* in the current event; see stubs.h */
    struct effect *effects; /* `count` used, `capacity` allocated */
    size_t count, capacity;
    size_t notes, note_bytes; /* the notes' share of `count` and `arena` */
    struct arena arena;       /* holds the effects' payloads */
    struct borrowed borrowed;
    send_filter *filter;
    void *filter_arg;
    const struct env_observer *observer; /* not owned; may be NULL */
};

/* ---- Runtime interface ---- */

struct env *env_open(struct store *store, uint64_t random_seed)
{
    struct env *env = calloc(1, sizeof *env);

    if (env == NULL)
        return NULL;
    env->store = store;
    env->prng = prng_seeded(random_seed);
    return env;
}

void env_close(struct env *env)
{
    if (env == NULL)
        return;
    borrowed_free(&env->borrowed);
    arena_close(&env->arena);
    free(env->effects);
    free(env);
}

void env_begin(struct env *env, uint64_t now_ms)
{
    borrowed_free(&env->borrowed);
    arena_reset(&env->arena);
    env->count = env->notes = env->note_bytes = 0;
    env->error = DYN_OK;
    env->reached_stub = false;
    env->now_ms = now_ms;
}

const struct effect *env_effects(const struct env *env, size_t *count)
{
    *count = env->count;
    return env->effects;
}

int env_error(const struct env *env)
{
    return env->error;
}

void env_observe(struct env *env, const struct env_observer *observer)
{
    env->observer = observer;
}

void env_report_handler(struct env *env, uintptr_t address)
{
    if (env->observer != NULL)
        env->observer->on_handler(address);
}

/* ---- Recording ---- */

static int fail(struct env *env, int error)
{
    assert(error != DYN_OK);
    if (env->error == DYN_OK)
        env->error = error;
    return error;
}

/* Returns the next free effect, zeroed except for its kind. The effect is not
 * added to the list until `record` is called. Returns NULL after an earlier
 * error, or if the list cannot grow. */
static struct effect *prepare(struct env *env, enum effect_kind kind)
{
    struct effect *effect;

    if (env->error != DYN_OK)
        return NULL;
    if (kind != EFFECT_NOTE && env->count - env->notes == EFFECTS_MAX) {
        fail(env, DYN_ERANGE);
        return NULL;
    }
    if (env->count == env->capacity) {
        size_t capacity = env->capacity > 0 ? 2 * env->capacity : 16;
        struct effect *grown =
            realloc(env->effects, capacity * sizeof *env->effects);

        if (grown == NULL) {
            fail(env, DYN_ENOMEM);
            return NULL;
        }
        env->effects = grown;
        env->capacity = capacity;
    }
    effect = &env->effects[env->count];
    memset(effect, 0, sizeof *effect);
    effect->kind = kind;
    return effect;
}

static void record(struct env *env)
{
    assert(env->error == DYN_OK); /* nothing is recorded after an error */
    assert(env->count < env->capacity);
    if (env->observer != NULL)
        env->observer->on_effect((int)env->effects[env->count].kind);
    env->count++;
}

/* Allocates `size` bytes for an effect's payload. Returns NULL and records an
 * error if the event's limit is exceeded or memory runs out. */
static uint8_t *allocate(struct env *env, size_t size)
{
    const size_t used = env->arena.allocated - env->note_bytes;
    uint8_t *block;

    assert(used <= EFFECTS_BYTES_MAX);
    if (size > EFFECTS_BYTES_MAX - used) {
        fail(env, DYN_ERANGE);
        return NULL;
    }
    block = arena_alloc(&env->arena, size);
    if (block == NULL)
        fail(env, DYN_ENOMEM);
    return block;
}

static bool copy(struct env *env, struct slice *copied, struct slice bytes)
{
    uint8_t *block = allocate(env, bytes.size);

    if (block == NULL)
        return false;
    if (bytes.size > 0)
        memcpy(block, bytes.data, bytes.size);
    *copied = (struct slice){block, bytes.size};
    return true;
}

typedef size_t encode_fn(const void *object, uint8_t *buf, size_t capacity);

static size_t encode_message(const void *object, uint8_t *buf, size_t capacity)
{
    return message_encode(object, buf, capacity);
}

static size_t encode_reply(const void *object, uint8_t *buf, size_t capacity)
{
    return reply_encode(object, buf, capacity);
}

/* Encodes directly into the arena's free space, and encodes again only if that
 * space was too small. */
static bool copy_encoded(struct env *env, struct slice *copied,
                         encode_fn *encode, const void *object)
{
    size_t free_size, size;
    uint8_t *buf = arena_peek(&env->arena, &free_size), *block;

    size = encode(object, buf, free_size);
    block = allocate(env, size);
    if (block == NULL)
        return false;
    assert(size > free_size || block == buf);
    if (size > free_size)
        encode(object, block, size);
    *copied = (struct slice){block, size};
    return true;
}

static bool hides_stub(const struct env *env, int code)
{
    return env->reached_stub && code == DYN_ENOMEM;
}

static void record_send(struct env *env, node_id to,
                        const struct message *message)
{
    struct effect *effect = prepare(env, EFFECT_SEND);
    struct message corrected;

    if (hides_stub(env, message->code)) {
        corrected = *message;
        corrected.code = DYN_ETODO;
        message = &corrected;
    }
    if (effect == NULL ||
        !copy_encoded(env, &effect->bytes, encode_message, message))
        return;
    effect->to = to;
    record(env);
}

void env_filter_sends(struct env *env, send_filter *filter, void *arg)
{
    env->filter = filter;
    env->filter_arg = arg;
}

void env_send(struct env *env, node_id to, const struct message *message)
{
    send_filter *const filter = env->filter;

    if (filter == NULL) {
        record_send(env, to, message);
        return;
    }
    env->filter = NULL;
    filter(env->filter_arg, env, to, message);
    env->filter = filter;
}

void env_reply(struct env *env, request_id request, const struct reply *reply)
{
    struct effect *effect = prepare(env, EFFECT_REPLY);
    const struct reply todo = {.code = DYN_ETODO};

    if (hides_stub(env, reply->code))
        reply = &todo;
    if (effect == NULL ||
        !copy_encoded(env, &effect->bytes, encode_reply, reply))
        return;
    effect->id = request;
    record(env);
}

timer_id env_timer(struct env *env, uint64_t after_ms, int kind, uint64_t arg)
{
    timer_id id = ++env->last_timer;
    struct effect *effect = prepare(env, EFFECT_TIMER);

    if (effect != NULL) {
        effect->id = id;
        effect->after_ms = after_ms;
        effect->timer_kind = kind;
        effect->arg = arg;
        record(env);
    }
    return id;
}

void env_cancel(struct env *env, timer_id timer)
{
    struct effect *effect = timer != 0 ? prepare(env, EFFECT_CANCEL) : NULL;

    if (effect != NULL) {
        effect->id = timer;
        record(env);
    }
}

static void record_note(struct env *env, struct slice text, struct slice origin)
{
    static const char omitted[] = "(more notes from this handler are omitted)";
    struct effect *effect =
        env->notes < NOTES_MAX ? prepare(env, EFFECT_NOTE) : NULL;
    uint8_t *block;

    if (effect == NULL)
        return;
    if (env->notes == NOTES_MAX - 1)
        text = (struct slice){(const uint8_t *)omitted, sizeof omitted - 1};
    block = arena_alloc(&env->arena, text.size + origin.size);
    if (block == NULL)
        return;
    if (text.size > 0)
        memcpy(block, text.data, text.size);
    if (origin.size > 0) {
        memcpy(block + text.size, origin.data, origin.size);
        effect->key = (struct slice){block + text.size, origin.size};
    }
    effect->bytes = (struct slice){block, text.size};
    env->notes++;
    env->note_bytes += text.size + origin.size;
    record(env);
}

void env_note(struct env *env, const char *format, ...)
{
    char text[NOTE_SIZE_MAX + 1];
    va_list arguments;
    int length;

    if (env->notes == NOTES_MAX)
        return;
    va_start(arguments, format);
    length = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (length < 0)
        length = 0;
    if (length > NOTE_SIZE_MAX)
        length = NOTE_SIZE_MAX;
    record_note(env, (struct slice){(const uint8_t *)text, (size_t)length},
                (struct slice){NULL, 0});
}

void env_note_failure(struct env *env, const char *function, const char *file)
{
    char text[NOTE_SIZE_MAX + 1], origin[NOTE_SIZE_MAX + 1];

    (void)snprintf(text, sizeof text, "%s%s%s fails", function,
                   file[0] != '\0' ? " of " : "", file);
    (void)snprintf(origin, sizeof origin, "%s:%s", file, function);
    record_note(env, (struct slice){(const uint8_t *)text, strlen(text)},
                (struct slice){(const uint8_t *)origin, strlen(origin)});
}

int env_check_stub(struct env *env, const char *function, int rv)
{
    if (rv == DYN_ETODO) {
        env->reached_stub = true;
        env_note_failure(env, function, "");
    }
    return rv;
}

bool env_reached_stub(const struct env *env)
{
    return env->reached_stub;
}

/* ---- Time and randomness ---- */

uint64_t env_now_ms(const struct env *env)
{
    return env->now_ms;
}

uint64_t env_random(struct env *env, uint64_t bound)
{
    return prng_below(&env->prng, bound);
}

/* ---- The store ---- */

static bool is_key(struct slice key)
{
    return key.size >= 1 && key.size <= STORE_KEY_MAX;
}

int env_get(struct env *env, struct slice key, struct slice *value)
{
    struct slice found;
    int rv;

    if (!is_key(key))
        return DYN_ENOENT;
    rv = env->store->engine->get(env->store, key, &found);
    if (rv == DYN_ENOENT)
        return rv;
    if (rv == DYN_OK)
        rv = borrowed_add(&env->borrowed, key, &found, NULL);
    if (rv != DYN_OK)
        return fail(env, rv);
    *value = found;
    return DYN_OK;
}

int env_put(struct env *env, struct slice key, struct slice value)
{
    struct effect *effect;
    int rv;

    if (!is_key(key) || value.size > STORE_VALUE_MAX)
        return DYN_EINVAL;
    effect = prepare(env, EFFECT_PUT);
    /* Pass copies of the key and value to the store, because the put may
     * invalidate the originals. */
    if (effect == NULL || !copy(env, &effect->key, key) ||
        !copy(env, &effect->bytes, value))
        return env->error;
    rv = env->store->engine->put(env->store, effect->key, effect->bytes);
    if (rv != DYN_OK)
        return fail(env, rv);
    borrowed_invalidate(&env->borrowed, effect->key);
    record(env);
    return DYN_OK;
}

int env_delete(struct env *env, struct slice key)
{
    struct effect *effect;
    int rv;

    if (!is_key(key))
        return DYN_EINVAL;
    effect = prepare(env, EFFECT_DELETE);
    if (effect == NULL || !copy(env, &effect->key, key))
        return env->error;
    rv = env->store->engine->remove(env->store, effect->key);
    if (rv != DYN_OK)
        return fail(env, rv);
    borrowed_invalidate(&env->borrowed, effect->key);
    record(env);
    return DYN_OK;
}

int env_next(struct env *env, struct slice after, struct slice *key,
             struct slice *value)
{
    struct slice found_key, found_value, key_copy;
    int rv;

    /* No key is longer than STORE_KEY_MAX, so truncating `after` does not
     * change the result. */
    if (after.size > STORE_KEY_MAX)
        after.size = STORE_KEY_MAX;
    rv = env->store->engine->next(env->store, after, &found_key, &found_value);
    if (rv == DYN_ENOENT)
        return rv;
    if (rv == DYN_OK)
        rv = borrowed_add(&env->borrowed, found_key, &found_value, &key_copy);
    if (rv != DYN_OK)
        return fail(env, rv);
    *key = key_copy;
    *value = found_value;
    return DYN_OK;
}

/* ---- Handlers in another process ---- */

void env_replay(struct env *env, const struct effect *effect)
{
    struct effect *copied;

    if (effect->kind == EFFECT_PUT) {
        (void)env_put(env, effect->key, effect->bytes);
    } else if (effect->kind == EFFECT_DELETE) {
        (void)env_delete(env, effect->key);
    } else if (effect->kind == EFFECT_NOTE) {
        record_note(env, effect->bytes, effect->key);
    } else if ((copied = prepare(env, effect->kind)) != NULL) {
        *copied = *effect;
        if (copy(env, &copied->bytes, effect->bytes))
            record(env);
    }
}

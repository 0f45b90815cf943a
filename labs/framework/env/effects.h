/* effects.h: the effects that handlers record, and their interpreter.
 *
 * A runtime (the host process in a simulation, dynamo-node in a real cluster)
 * owns one env per node. For each event it calls env_begin, then one of the
 * program's handlers, and then effects_apply, which executes the recorded
 * effects in order. */
#ifndef ENV_EFFECTS_H
#define ENV_EFFECTS_H

#include "dynamo/env.h"
#include "store/store.h"

enum effect_kind {
    EFFECT_SEND = 1, /* to, bytes (an encoded message) */
    EFFECT_REPLY,    /* id (of the request), bytes (an encoded reply) */
    EFFECT_TIMER,    /* id, after_ms, timer_kind, arg */
    EFFECT_CANCEL,   /* id */
    EFFECT_PUT,      /* key, bytes (the value) */
    EFFECT_DELETE,   /* key */
    /* bytes (the text), key ("FILE:FUNCTION" after env_note_failure, and
     * otherwise empty) */
    EFFECT_NOTE,
};

struct effect {
    enum effect_kind kind;
    node_id to;
    uint64_t id;
    uint64_t after_ms;
    int timer_kind;
    uint64_t arg;
    struct slice key;
    struct slice bytes;
};

/* Limits on the effects of a single event. Notes do not count towards the first
 * two limits, and surplus notes are dropped, so logging never causes an
 * error. */
enum {
    EFFECTS_MAX = 65536,          /* number of effects */
    EFFECTS_BYTES_MAX = 32 << 20, /* total size of their payloads */
    NOTES_MAX = 100,              /* number of notes */
    NOTE_SIZE_MAX = 500,          /* length of a note in bytes */
};

/* Creates an env, or returns NULL if out of memory. `store` must outlive the
 * env. Puts and deletes are applied to the store as they are recorded, but the
 * env never syncs it. `random_seed` seeds env_random. */
struct env *env_open(struct store *store, uint64_t random_seed);
void env_close(struct env *env);

/* Starts a new event at time `now_ms`, and discards the previous event's
 * effects. */
void env_begin(struct env *env, uint64_t now_ms);

/* Returns the effects of the current event in order. The array is valid until
 * the next env_begin. */
const struct effect *env_effects(const struct env *env, size_t *count);

/* Returns DYN_OK, or the first error since env_begin: a store error,
 * DYN_ENOMEM, or DYN_ERANGE if the event exceeded the limits above. No effects
 * are recorded and no writes are applied after an error. The handler may not
 * have seen the error, so the caller must terminate the node as if it had
 * crashed. */
int env_error(const struct env *env);

/* Records a copy of an effect that a handler produced in another process. A put
 * or delete also changes the store. Errors are reported by env_error. */
void env_replay(struct env *env, const struct effect *effect);

/* The callbacks with which a runtime executes effects. */
struct world_actions {
    /* Makes all earlier puts and deletes durable. */
    int (*sync)(void *world);
    void (*send)(void *world, node_id to, struct slice message);
    void (*reply)(void *world, request_id request, struct slice reply);
    void (*timer)(void *world, timer_id timer, uint64_t after_ms, int kind,
                  uint64_t arg);
    void (*cancel)(void *world, timer_id timer);
    /* Reports a write that has already been applied to the node's store, so
     * that the runtime can update a copy. A NULL value means a delete. The
     * `put` and `note` callbacks are optional. */
    void (*put)(void *world, struct slice key, const struct slice *value);
    void (*note)(void *world, struct slice text);
};

/* Executes effects in order, and syncs before the first send or reply that
 * follows a put or delete. `*unsynced` persists between calls and records
 * whether a write still needs a sync; initialize it to false. Returns DYN_OK or
 * the sync error. If a sync fails, the remaining effects are skipped, so no
 * message or reply can reveal an unsynced write. */
int effects_apply(const struct effect *effects, size_t count, bool *unsynced,
                  const struct world_actions *actions, void *world);

#endif

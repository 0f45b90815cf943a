/* buffered.c: write buffering (buffer.h, lab 5 part E). Replicas acknowledge a
 * write once it is in memory and flush it to disk in the background. Of the N
 * writes, only the coordinator's own is durable immediately.
 *
 * Tests that crash nodes do not apply to this layer. Part E covers the data
 * that a crash can lose. */
#include "layer.h"

#include "dynamo/buffer.h"
#include "dynamo/err.h"

#include <stdlib.h>
#include <string.h>

enum { OBJECTS = 1000, WRITE_MS = 2, READ_MAX = 64 };

static node_id self;
static struct buffer *buffer;
static bool in_memory; /* whether the current handler's writes are buffered */
static timer_id timer;
static void *copies[READ_MAX]; /* freed when the current handler returns */
static size_t copy_count;

void layer_close(void)
{
    buffer_close(buffer);
}

void layer_open(const struct program *, const struct config *config,
                struct env *)
{
    self = config->self;
    layer_check(buffer_open(&buffer, OBJECTS));
    timer = 0;
    in_memory = false;
}

bool layer_takes_message(struct env *, node_id from,
                         const struct message *message)
{
    in_memory = from != self && (message->kind == MESSAGE_STORE ||
                                 message->kind == MESSAGE_MERGE);
    return false;
}

int layer_put(struct env *env, struct slice key, struct slice value)
{
    struct slice held;
    uint64_t put;

    if (!in_memory && buffer_get(buffer, key, &held) != DYN_OK)
        return env_put(env, key, value);
    if (buffer_put(buffer, key, value, false, &put) != DYN_OK || !in_memory)
        return env_put(env, key, value);
    return DYN_OK;
}

/* Returns a copy of a buffered value. The buffer's own pointer is valid only
 * until the next put, and a handler may keep the value for longer. */
int layer_get(struct env *env, struct slice key, struct slice *value)
{
    struct slice held;
    void *copy;

    if (buffer_get(buffer, key, &held) != DYN_OK)
        return env_get(env, key, value);
    layer_check(copy_count < READ_MAX ? DYN_OK : DYN_ENOMEM);
    copy = layer_alloc(held.size + 1);
    if (held.size > 0)
        memcpy(copy, held.data, held.size);
    copies[copy_count++] = copy;
    *value = (struct slice){copy, held.size};
    return DYN_OK;
}

/* Flushes one buffered object to disk. */
bool layer_takes_timer(struct env *env, int kind, uint64_t)
{
    struct slice key, value;

    if (kind != TIMER_LAYER)
        return false;
    timer = 0;
    if (buffer_next(buffer, &key, &value) == DYN_OK) {
        layer_check(env_put(env, key, value));
        layer_check(buffer_written(buffer));
    }
    return true;
}

void layer_settle(struct env *env)
{
    while (copy_count > 0)
        free(copies[--copy_count]);
    in_memory = false;
    if (timer == 0 && buffer_at_risk(buffer) > 0)
        timer = env_timer(env, WRITE_MS, TIMER_LAYER, 0);
}

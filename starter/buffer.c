/* buffer.c: a write buffer that holds objects in memory until they reach the
 * disk (section 6.1).
 * This is part E.
 *
 * The interface is specified in dynamo/buffer.h. */
#include "dynamo/buffer.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct buffer {
    uint32_t most;
    // Add fields for the objects, the write in progress and the waiting puts.
};

int buffer_open(struct buffer **buffer, uint32_t most)
{
    (void)buffer;
    (void)most;
    return DYN_ETODO;
}

void buffer_close(struct buffer *buffer)
{
    (void)buffer;
}

/* ---- Puts and gets ---- */

int buffer_put(struct buffer *buffer, struct slice key, struct slice value,
               bool durable, uint64_t *put)
{
    (void)buffer;
    (void)key;
    (void)value;
    (void)durable;
    (void)put;
    return DYN_ETODO;
}

int buffer_get(const struct buffer *buffer, struct slice key,
               struct slice *value)
{
    (void)buffer;
    (void)key;
    (void)value;
    return DYN_ETODO;
}

/* ---- Disk writes ---- */

int buffer_next(struct buffer *buffer, struct slice *key, struct slice *value)
{
    (void)buffer;
    (void)key;
    (void)value;
    return DYN_ETODO;
}

int buffer_written(struct buffer *buffer)
{
    (void)buffer;
    return DYN_ETODO;
}

int buffer_answer(struct buffer *buffer, uint64_t *put)
{
    (void)buffer;
    (void)put;
    return DYN_ETODO;
}

size_t buffer_at_risk(const struct buffer *buffer)
{
    (void)buffer;
    return 0;
}

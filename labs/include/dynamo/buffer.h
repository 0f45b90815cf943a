/* buffer.h: a node's write buffer, which holds objects in memory until they are
 * written to disk (section 6.1). You implement these functions in buffer.c
 * (lab 5).
 *
 * The caller manages the clients and the disk, which writes one object at a
 * time. Keys and values are arbitrary bytes. They may be empty, with a NULL
 * data pointer. Arguments are borrowed for the duration of the call. */
#ifndef DYNAMO_BUFFER_H
#define DYNAMO_BUFFER_H

#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

enum { BUFFER_OBJECTS_MAX = 100000 };

struct buffer; /* defined by your implementation */

/* Creates an empty buffer, which the caller must close. It has space for `most`
 * objects (1 .. BUFFER_OBJECTS_MAX) whose latest value is not on disk yet. */
[[nodiscard]] int buffer_open(struct buffer **buffer, uint32_t most);

/* Frees the buffer and discards its contents, as a crash would. */
void buffer_close(struct buffer *buffer);

/* ---- Puts and gets ---- */

/* Sets the value of a key, and stores the put's number in *put. Accepted puts
 * are numbered consecutively from 0, because callers use the number as an
 * index. The caller acknowledges a non-durable put immediately, and a durable
 * put when buffer_answer returns its number.
 * DYN_ERANGE: the key is not in the buffer, and the buffer is full. */
[[nodiscard]] int buffer_put(struct buffer *buffer, struct slice key,
                             struct slice value, bool durable, uint64_t *put);

/* Looks up the latest value of a key. The value stays valid until the next call
 * that modifies the buffer.
 * DYN_ENOENT: the caller should read the disk, which is up to date for this
 * key. */
[[nodiscard]] int buffer_get(const struct buffer *buffer, struct slice key,
                             struct slice *value);

/* ---- The disk ---- */

/* Selects a dirty object for the caller to write now. An object is dirty if no
 * write of its latest value has started. The key and that value stay valid
 * until buffer_written is called.
 *
 * Any order is allowed, within two limits:
 * - A dirty object is urgent if a durable put is waiting for its next write.
 *   While there are urgent objects, they get at least every second write.
 * - A dirty object waits for at most 4 * `most` other writes to start. While it
 *   is not urgent, writes of urgent objects do not count.
 * DYN_ENOENT: a write is in progress, or no object is dirty. */
[[nodiscard]] int buffer_next(struct buffer *buffer, struct slice *key,
                              struct slice *value);

/* Reports that the write in progress has reached the disk. */
[[nodiscard]] int buffer_written(struct buffer *buffer);

/* Selects any durable put that is ready to be acknowledged. A put is ready when
 * its value, or a later value of the same key, is on disk. Each put is returned
 * only once.
 * DYN_ENOENT: no durable put is ready. */
[[nodiscard]] int buffer_answer(struct buffer *buffer, uint64_t *put);

/* Returns the number of objects for which a crash now would lose an
 * acknowledged put, because neither that put nor a later one is on disk. */
size_t buffer_at_risk(const struct buffer *buffer);

/* ---- Robustness (full track only) ----
 *
 * - NULL pointers and an out-of-range capacity return DYN_EINVAL, or 0 for a
 *   count. buffer_close accepts NULL.
 * - buffer_written returns DYN_ENOENT if no write is in progress.
 * - A failed allocation returns DYN_ENOMEM and has no effect.
 * - The capacity may reach its limit. */

#endif

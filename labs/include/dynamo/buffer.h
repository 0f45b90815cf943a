/* buffer.h: a node's write buffer, which holds objects in memory until they are
 * written to disk (section 6.1). You implement these functions in buffer.c
 * (lab 5, part E).
 *
 * A put that waits for the disk is exposed to every spike in disk latency.
 * Dynamo normally accepts this, but offers a write buffer to a few
 * customer-facing services that trade durability for latency. A node with a
 * buffer stores the object in memory, replies immediately, and writes the
 * object to disk in the background. In the paper's measurement, even a very
 * small buffer of a thousand objects cut the 99.9th percentile latency by a
 * factor of five.
 *
 * However, a crash loses any data that is only in memory. For each put, one of
 * the N replicas therefore performs a durable write, and replies only when the
 * object is on its disk. The coordinator does not have to wait for that
 * replica, because it needs only W < N replies.
 *
 * The caller manages the clients and the disk. The disk writes one object at a
 * time. The caller asks the buffer which object to write and which put to
 * acknowledge. These functions work on in-memory data only.
 *
 * Ownership: the caller must close every buffer that it opens. Arguments are
 * borrowed only for the duration of the call. Data returned by a function stays
 * valid until the next call that modifies the buffer, unless the function's
 * comment says otherwise.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with 0 if the function returns a count. Only buffer_close
 * accepts NULL, and the data pointer of an empty slice may be NULL. Any
 * function that returns an error code may return DYN_ENOMEM. A call that fails
 * changes no state and writes no output. */
#ifndef DYNAMO_BUFFER_H
#define DYNAMO_BUFFER_H

#include "dynamo/slice.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { BUFFER_OBJECTS_MAX = 100000 };

struct buffer; /* defined by your implementation */

/* Creates an empty buffer and stores it in *buffer. The caller must close it.
 * The capacity is `most` objects, 1 .. BUFFER_OBJECTS_MAX (1,000 in the paper's
 * measurement).
 * DYN_EINVAL: `most` is out of range. */
int buffer_open(struct buffer **buffer, uint32_t most);

/* Frees the buffer and discards its contents, as a crash would. NULL is
 * allowed. */
void buffer_close(struct buffer *buffer);

/* ---- Puts and gets ---- */

/* Sets the value of a key. An object occupies one slot in the buffer, no matter
 * how many puts it receives. Stores the put's number in *put. Puts are numbered
 * from 0. The caller acknowledges a non-durable put immediately, and a durable
 * put when buffer_answer returns its number.
 * DYN_ERANGE: the key is not in the buffer, and the buffer is full. */
int buffer_put(struct buffer *buffer, struct slice key, struct slice value,
               bool durable, uint64_t *put);

/* Looks up the latest value of a key in the buffer.
 * DYN_ENOENT: the key is not in the buffer. The object may still be on disk. */
int buffer_get(const struct buffer *buffer, struct slice key,
               struct slice *value);

/* ---- The disk ----
 *
 * An object stays in the buffer until its latest value is on disk. A disk write
 * stores the value that was the latest when the write started. */

/* Selects the object that the caller should start writing now. Its key and
 * value are borrowed until buffer_written is called.
 *
 * An object is *dirty* if it has received a put since its last disk write
 * started, or has never been written to disk. The puts that it has received in
 * that time are its *pending* puts. Dirty objects with a pending durable put
 * are written before all other dirty objects. Within each of these two groups,
 * objects are ordered by the number of their first pending put, durable or not.
 * A frequently updated object therefore waits no longer than the others.
 * DYN_ENOENT: a write is in progress, or no object is dirty. */
int buffer_next(struct buffer *buffer, struct slice *key, struct slice *value);

/* Reports that the write in progress has finished and the object is on disk.
 * DYN_ENOENT: no write was in progress. */
int buffer_written(struct buffer *buffer);

/* Selects a durable put that the caller should now acknowledge. A durable put
 * is ready when its value, or a later value of the same key, is on disk. If
 * several puts are ready, the put with the lowest number is selected. Each put
 * is returned only once.
 * DYN_ENOENT: no durable put is ready. */
int buffer_answer(struct buffer *buffer, uint64_t *put);

/* Returns the number of objects for which a crash now would lose an
 * acknowledged put. An object is at risk if it has a non-durable (and therefore
 * already acknowledged) put, and neither that put nor a later put of the key is
 * on disk. This applies even if the disk holds identical bytes from an earlier
 * put. */
size_t buffer_at_risk(const struct buffer *buffer);

#endif

/* write_out.h: writes a queue of bytes to a libuv stream. */
#ifndef RUNTIME_WRITE_OUT_H
#define RUNTIME_WRITE_OUT_H

#include "runtime/buffer.h"

#include <uv.h>

/* Writes all of `queue` and leaves it empty. `writing` must be empty, and no
 * other write may be in progress on the stream.
 *
 * Tries a single non-blocking write first. Any remaining bytes move to
 * `writing` and are written asynchronously; the `written` callback must then
 * empty `writing`. Returns 0, or a libuv error if the connection is broken. */
int write_out(struct buffer *queue, struct buffer *writing, uv_stream_t *stream,
              uv_write_t *write, uv_write_cb written);

#endif

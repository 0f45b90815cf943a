#define _GNU_SOURCE
#include "runtime/write_out.h"

#include <assert.h>
#include <limits.h>

int write_out(struct buffer *queue, struct buffer *writing, uv_stream_t *stream,
              uv_write_t *write, uv_write_cb written)
{
    const size_t size = queue->size < INT_MAX ? queue->size : INT_MAX;
    uv_buf_t bytes = uv_buf_init((char *)queue->data, (unsigned)size);
    const int taken = uv_try_write(stream, &bytes, 1);
    const struct buffer spare = *writing;

    assert(writing->size == 0);
    if (taken < 0 && taken != UV_EAGAIN)
        return taken;
    if (taken > 0)
        buffer_consume(queue, (size_t)taken);
    if (queue->size == 0)
        return 0;
    buffer_shrink(queue);
    *writing = *queue;
    *queue = spare;
    bytes = uv_buf_init((char *)writing->data, (unsigned)writing->size);
    return uv_write(write, stream, &bytes, 1, written);
}

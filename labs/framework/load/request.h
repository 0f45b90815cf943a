/* request.h: serializes operations as Redis commands. */
#ifndef LOAD_REQUEST_H
#define LOAD_REQUEST_H

#include "load/value.h"
#include "runtime/buffer.h"

/* Appends the writer's next operation to `buffer` as a GET or SET command.
 * Returns false if out of memory. */
bool request_write(struct buffer *buffer, const struct writer *writer,
                   const struct op *op);

#endif

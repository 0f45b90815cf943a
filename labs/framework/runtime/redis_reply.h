/* redis_reply.h: serializes responses in RESP, the Redis protocol. */
#ifndef RUNTIME_REDIS_REPLY_H
#define RUNTIME_REDIS_REPLY_H

#include "dynamo/slice.h"
#include "runtime/buffer.h"

#include <stddef.h>

void resp_bulk(struct buffer *response, struct slice bytes);
void resp_text(struct buffer *response, const char *text);
void resp_number(struct buffer *response, long long number);
void resp_ok(struct buffer *response);

/* Writes an array header. The caller then writes `count` elements. */
void resp_array(struct buffer *response, size_t count);

/* The next three types are encoded differently in RESP2 and RESP3. */
void resp_nil(struct buffer *response, bool resp3);
/* Writes a map header. The caller then writes `count` key-value pairs. */
void resp_map(struct buffer *response, bool resp3, size_t count);
/* Writes human-readable text, as a verbatim string in RESP3. */
void resp_verbatim(struct buffer *response, bool resp3, struct slice text);

/* Writes "-text\r\n". Clients treat the first word as the error type. */
void resp_error(struct buffer *response, const char *text);

#endif

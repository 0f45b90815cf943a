#include "load/server_response.h"

#include "dynamo/err.h"
#include "runtime/buffer.h"

#include <hiredis/hiredis.h>
#include <stdlib.h>
#include <string.h>

enum { RESPONSE_SIZE_MAX = 64 << 20 };

struct response_reader {
    redisReader *redis;
    struct server_response response;
    struct buffer bytes; /* backing storage for response.bytes */
};

/* ---- hiredis callbacks ----
 *
 * The callbacks fill in the reader's single response object. Returning NULL
 * makes hiredis fail, which is how arrays are rejected. */

static void *make_text(const redisReadTask *task, char *bytes, size_t size)
{
    struct response_reader *reader = task->privdata;
    struct server_response *response = &reader->response;

    /* Copy the bytes, because hiredis may compact its buffer before it returns
     * the response. */
    reader->bytes.size = 0;
    if (!buffer_add(&reader->bytes, bytes, size))
        return NULL;
    response->bytes = (struct slice){reader->bytes.data, size};
    response->kind = task->type == REDIS_REPLY_STATUS  ? RESPONSE_STATUS
                     : task->type == REDIS_REPLY_ERROR ? RESPONSE_ERROR
                                                       : RESPONSE_VALUE;
    return response;
}

#if HIREDIS_MAJOR >= 1
typedef size_t element_count;
#else
typedef int element_count;
#endif

static void *reject_array(const redisReadTask *, element_count)
{
    return NULL;
}

static void *make_number(const redisReadTask *task, long long)
{
    struct response_reader *reader = task->privdata;

    reader->response.kind = RESPONSE_NUMBER;
    return &reader->response;
}

static void *make_nil(const redisReadTask *task)
{
    struct response_reader *reader = task->privdata;

    reader->response.kind = RESPONSE_NIL;
    return &reader->response;
}

static void free_nothing(void *)
{
}

/* hiredis does not modify this table, but its API takes a non-const pointer.
 * Version 1.0 adds members for RESP3 types, which we leave NULL. */
static redisReplyObjectFunctions functions = {
    .createString = make_text,
    .createArray = reject_array,
    .createInteger = make_number,
    .createNil = make_nil,
    .freeObject = free_nothing,
};

/* ---- The reader ---- */

struct response_reader *response_reader_open(void)
{
    struct response_reader *reader = calloc(1, sizeof *reader);

    if (reader == NULL)
        return NULL;
    reader->redis = redisReaderCreateWithFunctions(&functions);
    if (reader->redis == NULL) {
        free(reader);
        return NULL;
    }
    reader->redis->privdata = reader;
    return reader;
}

void response_reader_close(struct response_reader *reader)
{
    if (reader == NULL)
        return;
    redisReaderFree(reader->redis);
    buffer_free(&reader->bytes);
    free(reader);
}

int response_reader_feed(struct response_reader *reader, struct slice bytes)
{
    return redisReaderFeed(reader->redis, (const char *)bytes.data,
                           bytes.size) == REDIS_OK
               ? DYN_OK
               : DYN_ENOMEM;
}

int response_reader_next(struct response_reader *reader,
                         const struct server_response **response,
                         const char **why)
{
    redisReader *redis = reader->redis;
    void *found = NULL;

    *response = NULL;
    if (redisReaderGetReply(redis, &found) != REDIS_OK) {
        *why = redis->err == REDIS_ERR_OOM
                   ? "unexpected array response, or out of memory"
                   : redis->errstr;
        return DYN_ECORRUPT;
    }
    if (found == NULL && redis->len - redis->pos > RESPONSE_SIZE_MAX) {
        *why = "the response is too long";
        return DYN_ECORRUPT;
    }
    *response = found;
    return DYN_OK;
}

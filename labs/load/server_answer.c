#include "load/server_answer.h"

#include "dynamo/err.h"
#include "runtime/buffer.h"

#include <hiredis/hiredis.h>
#include <stdlib.h>
#include <string.h>

enum { ANSWER_SIZE_MAX = 64 << 20 };

struct answer_reader {
    redisReader *redis;
    struct server_answer answer;
    struct buffer bytes; /* backing storage for response.bytes */
};

/* ---- hiredis callbacks ----
 *
 * The callbacks fill in the reader's single response object. Returning NULL
 * makes hiredis fail, which is how arrays are rejected. */

static void *make_text(const redisReadTask *task, char *bytes, size_t size)
{
    struct answer_reader *reader = task->privdata;
    struct server_answer *answer = &reader->answer;

    /* Copy the bytes, because hiredis may compact its buffer before it returns
     * the response. */
    reader->bytes.size = 0;
    if (!buffer_add(&reader->bytes, bytes, size))
        return NULL;
    answer->bytes = (struct slice){reader->bytes.data, size};
    answer->kind = task->type == REDIS_REPLY_STATUS  ? ANSWER_STATUS
                   : task->type == REDIS_REPLY_ERROR ? ANSWER_ERROR
                                                     : ANSWER_VALUE;
    return answer;
}

#if HIREDIS_MAJOR >= 1
typedef size_t element_count;
#else
typedef int element_count;
#endif

static void *refuse_array(const redisReadTask *task, element_count count)
{
    (void)task;
    (void)count;
    return NULL;
}

static void *make_number(const redisReadTask *task, long long number)
{
    struct answer_reader *reader = task->privdata;

    (void)number;
    reader->answer.kind = ANSWER_NUMBER;
    return &reader->answer;
}

static void *make_nil(const redisReadTask *task)
{
    struct answer_reader *reader = task->privdata;

    reader->answer.kind = ANSWER_NIL;
    return &reader->answer;
}

static void keep(void *answer)
{
    (void)answer;
}

/* hiredis does not modify this table, but its API takes a non-const pointer.
 * Version 1.0 adds members for RESP3 types, which we leave NULL. */
static redisReplyObjectFunctions functions = {
    .createString = make_text,
    .createArray = refuse_array,
    .createInteger = make_number,
    .createNil = make_nil,
    .freeObject = keep,
};

/* ---- The reader ---- */

struct answer_reader *answer_reader_open(void)
{
    struct answer_reader *reader = calloc(1, sizeof *reader);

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

void answer_reader_close(struct answer_reader *reader)
{
    if (reader == NULL)
        return;
    redisReaderFree(reader->redis);
    buffer_free(&reader->bytes);
    free(reader);
}

int answer_reader_feed(struct answer_reader *reader, struct slice bytes)
{
    return redisReaderFeed(reader->redis, (const char *)bytes.data,
                           bytes.size) == REDIS_OK
               ? DYN_OK
               : DYN_ENOMEM;
}

int answer_reader_next(struct answer_reader *reader,
                       const struct server_answer **answer, const char **why)
{
    redisReader *redis = reader->redis;
    void *found = NULL;

    *answer = NULL;
    if (redisReaderGetReply(redis, &found) != REDIS_OK) {
        *why = redis->err == REDIS_ERR_OOM
                   ? "an array, or no memory for the answer"
                   : redis->errstr;
        return DYN_ECORRUPT;
    }
    if (found == NULL && redis->len - redis->pos > ANSWER_SIZE_MAX) {
        *why = "the answer is too long";
        return DYN_ECORRUPT;
    }
    *answer = found;
    return DYN_OK;
}

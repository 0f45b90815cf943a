#define _GNU_SOURCE
#include "runtime/pipeline.h"

#include "runtime/redis_reply.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { DONE_BYTES_MAX = 64 << 20 }; /* bytes queued behind earlier responses */

struct pending_response *pipeline_add(struct pipeline *pipeline,
                                      size_t command_size)
{
    struct pending_response *response = calloc(1, sizeof *response);

    if (response == NULL)
        return NULL;
    assert((pipeline->responses == NULL) == (pipeline->last == NULL));
    response->pipeline = pipeline;
    if (pipeline->last != NULL)
        pipeline->last->next = response;
    else
        pipeline->responses = response;
    pipeline->last = response;
    pipeline->in_flight++;
    response->command_size = command_size;
    pipeline->command_bytes += command_size;
    return response;
}

/* Returns the size to assume for a response that has not arrived yet. A new
 * connection assumes the largest possible value, like TCP's slow start. */
static size_t expected_size(const struct pipeline *pipeline)
{
    return pipeline->recent_size > 0 ? pipeline->recent_size : VALUE_SIZE_MAX;
}

size_t pipeline_expected_bytes(const struct pipeline *pipeline)
{
    const size_t incomplete = pipeline->in_flight - pipeline->done_count;

    return pipeline->command_bytes + pipeline->done_bytes +
           incomplete * expected_size(pipeline);
}

void pipeline_finish(struct pending_response *response)
{
    struct pipeline *const pipeline = response->pipeline;
    const size_t size = response->bytes.size;
    const size_t decayed =
        expected_size(pipeline) - expected_size(pipeline) / 8;

    assert(!response->done);
    response->done = true;
    pipeline->done_count++;
    pipeline->done_bytes += size;
    pipeline->command_bytes -= response->command_size;
    /* Only commands with a key say anything about the size of values. */
    if (response->key.size > 0)
        pipeline->recent_size = size > decayed ? size : decayed;
}

static void pop_first(struct pipeline *pipeline)
{
    struct pending_response *first = pipeline->responses;

    assert(pipeline->in_flight > 0);
    /* The response must be detached, or its SET would still point to it. */
    assert(first->set == NULL);
    assert(!first->done || first->bytes.size <= pipeline->done_bytes);
    if (first->done) {
        pipeline->done_count--;
        pipeline->done_bytes -= first->bytes.size;
    } else {
        pipeline->command_bytes -= first->command_size;
    }
    pipeline->in_flight--;
    pipeline->responses = first->next;
    if (pipeline->responses == NULL)
        pipeline->last = NULL;
    buffer_free(&first->bytes);
    buffer_free(&first->key);
    free(first);
}

void pipeline_reply(struct pending_response *response,
                    const struct reply *reply)
{
    assert(response->form != RESPONSE_DEFERRED);
    redis_reply(&response->bytes, response->form, response->resp3, reply);
    if (response->pipeline->done_bytes + response->bytes.size >
        DONE_BYTES_MAX) {
        buffer_free(&response->bytes);
        resp_error(&response->bytes,
                   "ERR too much response data is queued on this connection; "
                   "pipeline fewer commands");
    }
    pipeline_finish(response);
}

bool pipeline_ready(const struct pipeline *pipeline)
{
    return pipeline->responses != NULL && pipeline->responses->done;
}

bool pipeline_drain(struct pipeline *pipeline, struct buffer *queue, size_t max)
{
    bool ok = true;

    while (pipeline_ready(pipeline) && queue->size < max) {
        const struct pending_response *first = pipeline->responses;

        ok = ok && !first->bytes.failed &&
             buffer_add(queue, first->bytes.data, first->bytes.size);
        pop_first(pipeline);
    }
    return ok;
}

void pipeline_close(struct pipeline *pipeline)
{
    while (pipeline->responses != NULL)
        pop_first(pipeline);
    assert(pipeline->in_flight == 0 && pipeline->done_bytes == 0);
}

bool pipeline_blocks(const struct pipeline *pipeline,
                     const struct command *command)
{
    const struct pending_response *response = pipeline->responses;
    const bool is_set = command_word_is(command, 0, "SET");

    if (command->count < 2)
        return false;
    for (; response != NULL; response = response->next)
        if (!response->done && !(is_set && response->set != NULL) &&
            response->key.size == command->words[1].size &&
            response->key.size > 0 &&
            memcmp(response->key.data, command->words[1].data,
                   response->key.size) == 0 &&
            (command->count > 2 || response->form == RESPONSE_DEFERRED ||
             response->form == RESPONSE_WRITTEN))
            return true;
    return false;
}

#define _GNU_SOURCE
#include "runtime/pipeline.h"

#include <stdlib.h>
#include <string.h>

/* Takes a response from the free list and resets it, keeping its buffers.
 * Returns NULL if the list is empty. */
static struct pending_answer *take_spare(struct pipeline *pipeline)
{
    struct pending_answer *answer = pipeline->spare;

    if (answer == NULL)
        return NULL;
    pipeline->spare = answer->next;
    *answer =
        (struct pending_answer){.bytes = answer->bytes, .key = answer->key};
    return answer;
}

struct pending_answer *pipeline_add(struct pipeline *pipeline)
{
    struct pending_answer *answer = take_spare(pipeline);

    if (answer == NULL)
        answer = calloc(1, sizeof *answer);
    if (answer == NULL)
        return NULL;
    answer->pipeline = pipeline;
    if (pipeline->last != NULL)
        pipeline->last->next = answer;
    else
        pipeline->answers = answer;
    pipeline->last = answer;
    pipeline->under_way++;
    return answer;
}

void pipeline_finish(struct pending_answer *answer)
{
    answer->done = true;
    answer->pipeline->held += answer->bytes.size;
}

static void end_first(struct pipeline *pipeline)
{
    struct pending_answer *first = pipeline->answers;

    if (first->done)
        pipeline->held -= first->bytes.size;
    pipeline->under_way--;
    pipeline->answers = first->next;
    if (pipeline->answers == NULL)
        pipeline->last = NULL;
    buffer_reuse(&first->bytes);
    buffer_reuse(&first->key);
    first->next = pipeline->spare;
    pipeline->spare = first;
}

static void free_answer(struct pending_answer *answer)
{
    buffer_free(&answer->bytes);
    buffer_free(&answer->key);
    free(answer);
}

bool pipeline_due(const struct pipeline *pipeline)
{
    return pipeline->answers != NULL && pipeline->answers->done;
}

bool pipeline_take(struct pipeline *pipeline, struct buffer *queue, size_t most)
{
    bool whole = true;

    while (pipeline_due(pipeline) && queue->size < most) {
        const struct pending_answer *first = pipeline->answers;

        whole = whole && !first->bytes.failed &&
                buffer_add(queue, first->bytes.data, first->bytes.size);
        end_first(pipeline);
    }
    return whole;
}

void pipeline_close(struct pipeline *pipeline)
{
    struct pending_answer *next;

    while (pipeline->answers != NULL)
        end_first(pipeline);
    for (; pipeline->spare != NULL; pipeline->spare = next) {
        next = pipeline->spare->next;
        free_answer(pipeline->spare);
    }
}

bool pipeline_delays(const struct pipeline *pipeline,
                     const struct command *command)
{
    const struct pending_answer *answer = pipeline->answers;
    const bool is_set = command_word_is(command, 0, "SET");

    if (command->count < 2)
        return false;
    for (; answer != NULL; answer = answer->next)
        if (!answer->done && !(is_set && answer->set != NULL) &&
            answer->key.size == command->words[1].size &&
            answer->key.size > 0 &&
            memcmp(answer->key.data, command->words[1].data,
                   answer->key.size) == 0 &&
            (command->count > 2 || answer->form == ANSWER_LATER ||
             answer->form == ANSWER_WRITTEN))
            return true;
    return false;
}

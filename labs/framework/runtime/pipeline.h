/* pipeline.h: the in-flight commands of one client connection. Responses can
 * complete in any order, but are sent in command order. */
#ifndef RUNTIME_PIPELINE_H
#define RUNTIME_PIPELINE_H

#include "dynamo/env.h"
#include "runtime/buffer.h"
#include "runtime/call.h"
#include "runtime/redis.h"

#include <stddef.h>
#include <uthash.h>

/* The response to one command. It is owned by the pipeline. The caller of
 * pipeline_add may write to `bytes` until it calls pipeline_finish. */
struct pending_response {
    struct pipeline *pipeline;
    request_id id; /* 0 if the command submitted no request */
    struct call call;
    enum response_form form;
    bool resp3; /* use RESP3 instead of RESP2 */
    bool done;
    enum request_kind kind; /* kind of the submitted request */
    uint64_t submitted_us;  /* when the request was submitted */
    size_t command_size;    /* total size of the command's words */
    struct buffer bytes, key;
    /* the SET that this response waits for (sets.h), or NULL */
    struct set *set;
    struct pending_response *set_prev, *set_next;
    struct pending_response *next;
    UT_hash_handle hh; /* for the table of pending requests in clients.c */
};

/* A zero-initialized pipeline is empty. */
struct pipeline {
    struct pending_response *responses, *last; /* in command order */
    size_t in_flight;
    size_t done_count, done_bytes; /* the completed responses */
    /* The total size of the commands whose responses are incomplete. */
    size_t command_bytes;
    /* A decaying maximum of the sizes of the program's recent responses, or 0
     * before the first one. */
    size_t recent_size;
};

/* Appends an empty response for the next command, which has `command_size`
 * bytes. Returns NULL if out of memory. */
struct pending_response *pipeline_add(struct pipeline *pipeline,
                                      size_t command_size);

/* Returns an estimate of the bytes that the pipeline's commands and responses
 * will occupy once all responses are complete. */
size_t pipeline_expected_bytes(const struct pipeline *pipeline);

/* Marks a response as complete. */
void pipeline_finish(struct pending_response *response);

/* Completes a response with the program's reply, or with an error if too much
 * data is queued behind earlier responses. */
void pipeline_reply(struct pending_response *response,
                    const struct reply *reply);

/* Returns true if the oldest response is complete and can be sent. */
bool pipeline_ready(const struct pipeline *pipeline);

/* Moves completed responses from the front of the pipeline to `queue`, until
 * the queue holds at least `max` bytes. Returns false if data was lost because
 * memory ran out. */
bool pipeline_drain(struct pipeline *pipeline, struct buffer *queue,
                    size_t max);

/* Returns true if `command` must wait, because an earlier command on the same
 * key is in flight and at least one of the two is a write. A command with more
 * than two words counts as a write. */
bool pipeline_blocks(const struct pipeline *pipeline,
                     const struct command *command);

/* Frees all responses, including incomplete ones. */
void pipeline_close(struct pipeline *pipeline);

#endif

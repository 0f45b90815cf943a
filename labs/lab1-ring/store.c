/* store.c: lab 1's store, in which each key is stored on exactly one node.
 *
 * The coordinator sends each request to the owner once and never retries. A
 * retried put could overwrite a later put. Lab 2 adds the version numbers that
 * make retries safe. */
#include "store.h"

#include "dynamo/err.h"
#include "dynamo/setup.h"

#include <stdlib.h>

struct node {
    struct ring *ring;
    uint32_t give_up_ms;
};

/* Returns `rv`. If `rv` is an error, records the name of the failing function
 * in the trace. */
static int check(struct env *env, const char *function, int rv)
{
    if (rv != DYN_OK)
        env_note_failure(env, function, "");
    return rv;
}

static int find_owner(const struct node *node, struct env *env,
                      struct slice key, node_id *owner)
{
    return check(env, "ring_lookup",
                 ring_lookup(node->ring, ring_position(key), owner));
}

static void reply_error(struct env *env, request_id request, int error)
{
    env_reply(env, request, &(struct reply){.code = error});
}

static void node_close(struct node *node)
{
    if (node != NULL && node->ring != NULL)
        ring_close(node->ring);
    free(node);
}

static int node_open(struct node **node, const struct config *config,
                     struct env *env)
{
    const struct slice any_key = {(const uint8_t *)"x", 1};
    struct node *opened = calloc(1, sizeof *opened);
    node_id owner;
    int rv;

    if (opened == NULL)
        return DYN_ENOMEM;
    opened->give_up_ms = config->give_up_ms;
    rv = check(env, "ring_open", ring_open(&opened->ring, &config->ring));
    for (size_t i = 0; i < config->member_count && rv == DYN_OK; i++)
        rv = check(env, "ring_join", setup_join(opened->ring, config, i));
    /* Detect an unimplemented ring_lookup now, rather than on the first
     * request. */
    if (rv == DYN_OK)
        rv = find_owner(opened, env, any_key, &owner);
    if (rv == DYN_OK)
        *node = opened;
    else
        node_close(opened);
    return rv;
}

/* The request ID doubles as the operation number, so the coordinator keeps no
 * state. */
static void on_request(struct node *node, struct env *env, request_id request,
                       const struct request *asked)
{
    struct message message = {
        .kind = MESSAGE_READ, .operation = request, .key = asked->key};
    node_id owner;
    const int rv = find_owner(node, env, asked->key, &owner);

    if (rv != DYN_OK) {
        reply_error(env, request, rv);
        return;
    }
    if (asked->kind == REQUEST_PUT) {
        message.kind = MESSAGE_STORE;
        message.value = asked->value;
    }
    env_send(env, owner, &message);
    env_timer(env, node->give_up_ms, 0, request);
}

static void on_message(struct node *, struct env *env, node_id from,
                       const struct message *message)
{
    struct message response = {.operation = message->operation,
                               .key = message->key};

    switch (message->kind) {
    case MESSAGE_STORE:
        response.kind = MESSAGE_STORED;
        if (env_put(env, message->key, message->value) == DYN_OK)
            env_send(env, from, &response);
        break;
    case MESSAGE_READ:
        response.kind = MESSAGE_VALUE;
        /* Version 0 means that the key was never written. */
        if (env_get(env, message->key, &response.value) == DYN_OK)
            response.version = (struct version){1, 0};
        env_send(env, from, &response);
        break;
    case MESSAGE_STORED:
    case MESSAGE_VALUE:
        env_reply(env, message->operation,
                  &(struct reply){.code = DYN_OK,
                                  .values = &message->value,
                                  .count = message->version.counter > 0});
        break;
    default:
        break;
    }
}

/* Only the first reply to a request counts, so the timer does not have to be
 * cancelled. */
static void on_timer(struct node *, struct env *env, timer_id, int,
                     uint64_t request)
{
    reply_error(env, request, DYN_EUNAVAILABLE);
}

const struct program ring_program = {
    .name = "ring",
    .open = node_open,
    .on_request = on_request,
    .on_message = on_message,
    .on_timer = on_timer,
    .close = node_close,
};

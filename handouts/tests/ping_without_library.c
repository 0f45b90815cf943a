/* ping_without_library.c: a solution of lab 2's warm-up that sets its own
 * timers, as the files from earlier packages do. */
#include "dynamo/ping.h"

#include "dynamo/err.h"

#include <stdbool.h>
#include <stdlib.h>

enum { TIMER_RETRY, TIMER_DEADLINE };

struct node {
    node_id peer;
    uint32_t retry_ms, give_up_ms;
    bool busy; /* whether `request` is still waiting for its reply */
    request_id request;
};

static void send_ping(struct node *node, struct env *env)
{
    struct message ping = {.kind = MESSAGE_PING, .operation = node->request};

    env_send(env, node->peer, &ping);
    env_timer(env, node->retry_ms, TIMER_RETRY, node->request);
}

static void finish(struct node *node, struct env *env, int code)
{
    env_reply(env, node->request, &(struct reply){.code = code});
    node->busy = false;
}

static void on_request(struct node *node, struct env *env, request_id id,
                       const struct request *request)
{
    (void)request;
    if (node->busy) {
        env_reply(env, id, &(struct reply){.code = DYN_EEXIST});
        return;
    }
    node->busy = true;
    node->request = id;
    send_ping(node, env);
    env_timer(env, node->give_up_ms, TIMER_DEADLINE, id);
}

static void on_message(struct node *node, struct env *env, node_id from,
                       const struct message *message)
{
    if (message->kind == MESSAGE_PING) {
        struct message pong = {.kind = MESSAGE_PONG,
                               .operation = message->operation};

        env_send(env, from, &pong);
    } else if (message->kind == MESSAGE_PONG && node->busy &&
               message->operation == node->request) {
        finish(node, env, DYN_OK);
    }
}

static void on_timer(struct node *node, struct env *env, timer_id timer,
                     int kind, uint64_t arg)
{
    (void)timer;
    if (!node->busy || arg != node->request)
        return;
    if (kind == TIMER_RETRY)
        send_ping(node, env);
    else
        finish(node, env, DYN_EUNAVAILABLE);
}

static int node_open(struct node **node, const struct config *config,
                     struct env *env)
{
    (void)env;
    *node = malloc(sizeof **node);
    if (*node == NULL)
        return DYN_ENOMEM;
    **node = (struct node){.peer = config->self == 1 ? 2 : 1,
                           .retry_ms = config->retry_ms,
                           .give_up_ms = config->give_up_ms};
    return DYN_OK;
}

static void node_close(struct node *node)
{
    free(node);
}

const struct program ping_program = {
    .name = "ping",
    .open = node_open,
    .on_request = on_request,
    .on_message = on_message,
    .on_timer = on_timer,
    .close = node_close,
};

/* ping.c: lab 2's warm-up, as specified in dynamo/ping.h. It has the same
 * handlers as register.c, which lib/register_node.h describes. */
#include "dynamo/ping.h"

#include "lib/register_node.h"

static void send_ping(struct node *node, struct env *env, struct pending *op)
{
    const node_id peer = node->config.self == 1 ? 2 : 1;

    pending_send(op, env, peer, (struct message){.kind = MESSAGE_PING});
    pending_set_retry(op, env, node->config.retry_ms);
}

/* Closing the operation also cancels its timers. */
static void finish(struct env *env, struct pending *op, int result)
{
    env_reply(env, op->request, &(struct reply){.code = result});
    pending_close(op, env);
}

static void on_request(struct node *node, struct env *env, request_id id,
                       const struct request *request)
{
    /* Pings have no key. A register passes request->key instead. */
    struct pending *op = pending_open(node->pending, env, (struct slice){0});

    (void)request;
    if (op == NULL) {
        const struct reply error = {.code = DYN_ENOMEM};

        env_reply(env, id, &error);
        return;
    }
    op->request = id;
    pending_set_deadline(op, env, node->config.give_up_ms);
    send_ping(node, env, op);
}

static void on_message(struct node *node, struct env *env, node_id from,
                       const struct message *message)
{
    if (message->kind == MESSAGE_PING) {
        struct message pong = {.kind = MESSAGE_PONG,
                               .operation = message->operation};

        env_send(env, from, &pong);
    } else if (message->kind == MESSAGE_PONG) {
        struct pending *op = pending_find(node->pending, message);

        if (op != NULL)
            finish(env, op, DYN_OK);
    }
}

static void on_retry(struct node *node, struct env *env, struct pending *op)
{
    send_ping(node, env, op);
}

static void on_deadline(struct node *node, struct env *env, struct pending *op)
{
    (void)node;
    finish(env, op, DYN_EUNAVAILABLE);
}

/* ---- The rest connects these handlers to the library. ---- */

const struct register_protocol register_protocol = {
    .on_request = on_request,
    .on_message = on_message,
    .on_retry = on_retry,
    .on_deadline = on_deadline,
};

static int node_open(struct node **node, const struct config *config,
                     struct env *env)
{
    static const struct register_rules ping_rules = {.name = "ping"};

    return register_open(node, config, env, &ping_rules);
}

const struct program ping_program = {
    .name = "ping",
    .open = node_open,
    .on_request = register_on_request,
    .on_message = register_on_message,
    .on_timer = register_on_timer,
    .close = register_close,
};

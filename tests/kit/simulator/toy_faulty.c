/* toy_faulty.c: implements toy_faulty.h. The programs share struct node and
 * most of their handlers. */
#include "toy_faulty.h"

#include "dynamo/err.h"

#include <stdlib.h>
#include <string.h>

enum { PING_MS = 10, STEP_DOWN_MS = 30, TAKE_OVER_MS = 60, TIMEOUT_MS = 100 };

struct node {
    node_id self;
    /* Only pair_program uses the fields below. */
    uint64_t last_received_ms; /* time of the last message from the peer */
    bool timed_out;            /* the peer has timed out */
};

static struct slice text(const char *string)
{
    return (struct slice){(const uint8_t *)string, strlen(string)};
}

static void send_reply(struct env *env, request_id request, int code)
{
    struct reply reply = {.code = code};

    env_reply(env, request, &reply);
}

static void send(struct env *env, node_id to, enum message_kind kind,
                 uint64_t operation)
{
    struct message message = {
        .kind = kind, .operation = operation, .key = text("k")};

    env_send(env, to, &message);
}

/* Replies with the value stored under `key`, if any. */
static void reply_with_value(struct env *env, request_id request,
                             struct slice key)
{
    struct slice value;
    struct reply reply = {.code = DYN_OK, .values = &value};

    if (env_get(env, key, &value) == DYN_OK)
        reply.count = 1;
    env_reply(env, request, &reply);
}

static int open_node(struct node **node, const struct config *config,
                     struct env *env)
{
    struct node *it = calloc(1, sizeof *it);

    if (it == NULL)
        return DYN_ENOMEM;
    it->self = config->self;
    it->last_received_ms = env_now_ms(env);
    *node = it;
    return DYN_OK;
}

static void close_node(struct node *node)
{
    free(node);
}

static void ignore_message(struct node *, struct env *, node_id,
                           const struct message *)
{
}

/* Fails a request that has timed out. `arg` is the request ID. */
static void on_timeout(struct node *, struct env *env, timer_id, int,
                       uint64_t arg)
{
    send_reply(env, arg, DYN_EUNAVAILABLE);
}

/* ---- hasty ---- */

static void hasty_request(struct node *, struct env *env, request_id request,
                          const struct request *req)
{
    if (req->kind == REQUEST_GET) {
        reply_with_value(env, request, req->key);
        return;
    }
    send_reply(env, request, DYN_OK); /* the bug: replies before the write */
    (void)env_put(env, req->key, req->value);
}

const struct program hasty_program = {"hasty",        open_node,  hasty_request,
                                      ignore_message, on_timeout, close_node};

/* ---- adder ---- */

static void adder_request(struct node *, struct env *env, request_id request,
                          const struct request *req)
{
    if (req->kind == REQUEST_GET) {
        reply_with_value(env, request, text("sum"));
        return;
    }
    send(env, 1, MESSAGE_STORE, request);
    env_timer(env, TIMEOUT_MS, 1, request);
}

static void adder_message(struct node *, struct env *env, node_id from,
                          const struct message *message)
{
    struct slice value = {NULL, 0};
    uint8_t sum = '0';

    if (message->kind == MESSAGE_STORED) {
        send_reply(env, message->operation, DYN_OK);
    } else if (message->kind == MESSAGE_STORE) {
        if (env_get(env, text("sum"), &value) == DYN_OK && value.size == 1)
            sum = value.data[0];
        sum++; /* the bug: duplicate messages are counted too */
        (void)env_put(env, text("sum"), (struct slice){&sum, 1});
        send(env, from, MESSAGE_STORED, message->operation);
    }
}

const struct program adder_program = {"adder",       open_node,  adder_request,
                                      adder_message, on_timeout, close_node};

/* ---- refuser ---- */

static void refuser_request(struct node *, struct env *env, request_id request,
                            const struct request *)
{
    send_reply(env, request, DYN_EUNAVAILABLE);
}

const struct program refuser_program = {"refuser",       open_node,
                                        refuser_request, ignore_message,
                                        on_timeout,      close_node};

/* ---- pair ---- */

static int pair_open(struct node **node, const struct config *config,
                     struct env *env)
{
    int rv = open_node(node, config, env);

    if (rv == DYN_OK && config->self == 1)
        (void)env_put(env, text("leads"), text("yes"));
    if (rv == DYN_OK)
        env_timer(env, PING_MS, 1, 0);
    return rv;
}

static void pair_request(struct node *, struct env *env, request_id request,
                         const struct request *req)
{
    if (req->kind == REQUEST_GET)
        reply_with_value(env, request, req->key);
    else
        send_reply(env, request, DYN_OK);
}

static void pair_message(struct node *node, struct env *env, node_id,
                         const struct message *)
{
    node->last_received_ms = env_now_ms(env);
}

static void pair_timer(struct node *node, struct env *env, timer_id, int,
                       uint64_t)
{
    uint64_t silence_ms = env_now_ms(env) - node->last_received_ms;

    send(env, 3 - node->self, MESSAGE_READ, 0);
    env_timer(env, PING_MS, 1, 0);
    if (node->timed_out)
        return;
    if (node->self == 1 && silence_ms > STEP_DOWN_MS) {
        node->timed_out = true;
        (void)env_delete(env, text("leads"));
    } else if (node->self == 2 && silence_ms > TAKE_OVER_MS) {
        /* The bug: node 2 assumes that node 1 has stepped down, but node 1 may
         * still be receiving pings. */
        node->timed_out = true;
        (void)env_put(env, text("leads"), text("yes"));
    }
}

const struct program pair_program = {"pair",       pair_open,  pair_request,
                                     pair_message, pair_timer, close_node};

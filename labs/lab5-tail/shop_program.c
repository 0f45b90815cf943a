/* shop_program.c: runs the handlers of shop.c as a node program, and defines
 * the provided functions of shop.h. See wire/shop_wire.h for the protocol. */
#include "dynamo/err.h"
#include "dynamo/program.h"
#include "wire/shop_wire.h"
#include "wire/wire.h"

#include <stdlib.h>
#include <string.h>

struct node {
    struct shop *shop; /* NULL until the first view has arrived */
    struct shop_wire_view received;
    struct client_view view; /* points into `received` */
    struct slice values[REPLY_VALUES_MAX];
};

static struct slice slice_of(const char *text)
{
    return (struct slice){(const uint8_t *)text, strlen(text)};
}

/* The memory of the kit is not limited, so allocation failures are fatal. */
static void *allocate(size_t size)
{
    void *const block = calloc(1, size + 1);

    if (block == NULL)
        abort();
    return block;
}

/* ---- Provided functions ---- */

const node_id *shop_replicas(const struct client_view *view,
                             const struct shop_key *key)
{
    return &view->replicas[(size_t)key->partition * view->n];
}

struct slice shop_item(const struct shop_request *request)
{
    return slice_of(request->item);
}

/* Encodes a cart into *bytes, which the caller must free even on failure. */
static int encode_cart(const struct cart *cart, struct slice *bytes)
{
    size_t length = 0;
    uint8_t *data;
    const int rv = cart_encode(cart, NULL, 0, &length);

    if (rv != DYN_OK && rv != DYN_ERANGE)
        return rv;
    data = allocate(length);
    *bytes = (struct slice){data, length};
    return cart_encode(cart, data, length, &length);
}

static void send_call(struct env *env, node_id node, uint64_t tag,
                      const struct request *request)
{
    const size_t size = request_encode(request, NULL, 0);
    uint8_t *const bytes = allocate(size);

    request_encode(request, bytes, size);
    env_send(env, node,
             &(struct message){.kind = MESSAGE_SYNC,
                               .operation = tag,
                               .payload = {bytes, size}});
    free(bytes);
}

/* Reports a failure of cart.c, which ends the run. */
static void report_cart_error(struct env *env, int code)
{
    env_reply(env, SHOP_WIRE_CART_ERROR, &(struct reply){.code = code});
}

void shop_get(struct env *env, node_id node, const struct shop_key *key,
              uint64_t tag)
{
    const struct request get = {.kind = REQUEST_GET,
                                .key = slice_of(key->name)};

    send_call(env, node, tag, &get);
}

void shop_read_replicas(struct env *env, const node_id *nodes, size_t count,
                        const struct shop_key *key, uint64_t tag)
{
    const struct message read = {.kind = MESSAGE_ASK_VERSIONS,
                                 .operation = tag,
                                 .key = slice_of(key->name)};

    for (size_t i = 0; i < count; i++)
        env_send(env, nodes[i], &read);
}

void shop_put(struct env *env, node_id node, const struct shop_key *key,
              const struct cart *cart, struct slice context, uint64_t tag)
{
    struct request put = {
        .kind = REQUEST_PUT, .key = slice_of(key->name), .context = context};
    const int rv = encode_cart(cart, &put.value);

    if (rv == DYN_OK)
        send_call(env, node, tag, &put);
    else
        report_cart_error(env, rv);
    free((void *)put.value.data);
}

void shop_show(struct env *env, request_id request, struct cart *const *carts,
               size_t count)
{
    struct slice *const values = allocate(count * sizeof *values);
    int rv = DYN_OK;

    for (size_t i = 0; i < count && rv == DYN_OK; i++)
        rv = encode_cart(carts[i], &values[i]);
    if (rv == DYN_OK)
        env_reply(env, request,
                  &(struct reply){.values = values, .count = count});
    else
        report_cart_error(env, rv);
    for (size_t i = 0; i < count; i++)
        free((void *)values[i].data);
    free(values);
}

void shop_reply(struct env *env, request_id request, int code)
{
    env_reply(env, request, &(struct reply){.code = code});
}

/* ---- The program ---- */

static int on_open(struct node **node, const struct config *config,
                   struct env *env)
{
    struct shop_settings settings = {.n = config->n,
                                     .r = config->r,
                                     .w = config->w,
                                     .sloppy = config->sloppy,
                                     .retry_ms = config->retry_ms,
                                     .give_up_ms = config->give_up_ms,
                                     .handoff_ms = config->handoff_ms,
                                     .sync_ms = config->sync_ms,
                                     .strategy = RING_TOKENS};

    shop_configure(&settings);
    /* A shop that predates this field may have assigned the whole struct. */
    if (settings.strategy == 0)
        settings.strategy = RING_TOKENS;
    *node = allocate(sizeof **node);
    return env_put(env, slice_of("settings"),
                   (struct slice){(const uint8_t *)&settings, sizeof settings});
}

static void on_request(struct node *node, struct env *env, request_id,
                       const struct request *put)
{
    struct shop_request request;

    memcpy(&request, put->value.data, sizeof request);
    shop_on_request(node->shop, env, &request);
}

static void on_view(struct node *node, struct env *env, struct slice bytes)
{
    const bool is_first = node->view.nodes == NULL;

    memcpy(&node->received, bytes.data, sizeof node->received);
    node->view = (struct client_view){.stamp = node->received.stamp,
                                      .nodes = node->received.nodes,
                                      .count = node->received.count,
                                      .partitions = SHOP_PARTITIONS,
                                      .n = node->received.n,
                                      .replicas = node->received.replicas};
    if (is_first)
        shop_reply(env, SHOP_WIRE_OPEN,
                   shop_open(&node->shop, &node->view, env));
}

static void on_result(struct node *node, struct env *env, node_id from,
                      const struct message *message)
{
    struct shop_wire_call call;
    struct reply reply;

    memcpy(&call, message->payload.data, sizeof call);
    if (reply_decode(&reply, node->values,
                     (struct slice){message->payload.data + sizeof call,
                                    message->payload.size - sizeof call}) !=
        DYN_OK)
        abort();
    shop_on_result(node->shop, env,
                   &(struct shop_result){.tag = message->operation,
                                         .node = from,
                                         .key = call.key,
                                         .is_put = call.is_put != 0,
                                         .sent_ms = call.sent_ms,
                                         .code = reply.code,
                                         .values = reply.values,
                                         .count = reply.count,
                                         .context = reply.context});
}

static void on_message(struct node *node, struct env *env, node_id from,
                       const struct message *message)
{
    if (message->kind == MESSAGE_VIEW)
        on_view(node, env, message->view);
    else
        on_result(node, env, from, message);
}

static void on_timer(struct node *node, struct env *env, timer_id, int kind,
                     uint64_t arg)
{
    shop_on_timer(node->shop, env, kind, arg);
}

static void on_close(struct node *node)
{
    if (node->shop != NULL)
        shop_close(node->shop);
    free(node);
}

const struct program lab5_shop_program = {
    .name = SHOP_WIRE_PROGRAM,
    .open = on_open,
    .on_request = on_request,
    .on_message = on_message,
    .on_timer = on_timer,
    .close = on_close,
};

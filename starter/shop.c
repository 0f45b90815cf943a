/* shop.c: the cart service in front of the store.
 * This is part I.
 *
 * The interface is specified in dynamo/shop.h. This service works while every
 * node is healthy: it sends each get and put to one random node, and waits.
 * Run `make shop`, read the scorecard, and improve the service. */
#include "dynamo/shop.h"

#include "dynamo/err.h"
#include "lib/slices.h"

#include <stdlib.h>

enum stage { STAGE_GET, STAGE_PUT, STAGE_DONE };

/* The progress of a request on one of its keys. */
struct task {
    enum stage stage;
    struct cart *cart;    /* NULL until the get has succeeded */
    struct slice context; /* a copy of that get's context */
};

/* A request in progress. */
struct order {
    struct shop_request request;
    struct task tasks[SHOP_KEYS_MAX];
    struct order *next;
};

struct shop {
    const struct client_view *view;
    struct order *orders;
};

void shop_configure(struct shop_settings *settings)
{
    /* The defaults are N = 3, R = W = 2, sloppy quorums and retry_ms = 100. */
    (void)settings;
}

int shop_open(struct shop **shop, const struct client_view *view,
              struct env *env)
{
    (void)env;
    *shop = calloc(1, sizeof **shop);
    if (*shop == NULL)
        return DYN_ENOMEM;
    (*shop)->view = view;
    return DYN_OK;
}

/* A tag names an order and one of its tasks. It also suits a timer's `arg`. */
static uint64_t tag_of(const struct order *order, size_t index)
{
    return order->request.id * SHOP_KEYS_MAX + index;
}

/* Returns NULL if the order has already ended. */
static struct order *order_of(const struct shop *shop, uint64_t tag)
{
    struct order *order = shop->orders;

    while (order != NULL && order->request.id != tag / SHOP_KEYS_MAX)
        order = order->next;
    return order;
}

static void discard_order(struct shop *shop, struct order *order)
{
    struct order **link = &shop->orders;

    while (*link != order)
        link = &(*link)->next;
    *link = order->next;
    for (size_t i = 0; i < SHOP_KEYS_MAX; i++) {
        cart_close(order->tasks[i].cart);
        slice_free(&order->tasks[i].context);
    }
    free(order);
}

void shop_close(struct shop *shop)
{
    while (shop->orders != NULL)
        discard_order(shop, shop->orders);
    free(shop);
}

/* Sends the get or the put that a task needs next. */
static void send_call(struct shop *shop, struct env *env, struct order *order,
                      size_t index)
{
    struct task *const task = &order->tasks[index];
    const struct shop_key *const key = &order->request.keys[index];
    const node_id node = shop->view->nodes[env_random(env, shop->view->count)];

    if (task->stage == STAGE_GET)
        shop_get(env, node, key, tag_of(order, index));
    else
        shop_put(env, node, key, task->cart, task->context,
                 tag_of(order, index));
}

/* Replies and frees the order, if all of its tasks have finished. */
static void reply_if_complete(struct shop *shop, struct env *env,
                              struct order *order)
{
    struct cart *carts[SHOP_KEYS_MAX];

    for (size_t i = 0; i < order->request.key_count; i++) {
        if (order->tasks[i].stage != STAGE_DONE)
            return;
        carts[i] = order->tasks[i].cart;
    }
    if (order->request.action == SHOP_VIEW)
        shop_show(env, order->request.id, carts, order->request.key_count);
    else
        shop_reply(env, order->request.id, DYN_OK);
    discard_order(shop, order);
}

/* Advances a task after a successful call. */
static int advance(struct task *task, const struct shop_request *request,
                   const struct shop_result *result)
{
    int rv = DYN_OK;

    if (task->stage == STAGE_GET)
        rv = cart_reconcile(&task->cart, result->values, result->count);
    if (rv != DYN_OK || task->stage == STAGE_PUT ||
        request->action == SHOP_VIEW) {
        task->stage = STAGE_DONE;
        return rv;
    }
    if (request->action == SHOP_ADD)
        rv = cart_add(task->cart, shop_item(request), 1);
    else
        (void)cart_remove(task->cart, shop_item(request));
    task->stage = STAGE_PUT;
    return rv == DYN_OK ? slice_assign(&task->context, result->context) : rv;
}

void shop_on_request(struct shop *shop, struct env *env,
                     const struct shop_request *request)
{
    struct order *const order = calloc(1, sizeof *order);

    if (order == NULL) {
        shop_reply(env, request->id, DYN_ENOMEM);
        return;
    }
    order->request = *request;
    order->next = shop->orders;
    shop->orders = order;
    for (size_t i = 0; i < request->key_count; i++)
        send_call(shop, env, order, i);
}

void shop_on_result(struct shop *shop, struct env *env,
                    const struct shop_result *result)
{
    struct order *const order = order_of(shop, result->tag);
    const size_t index = result->tag % SHOP_KEYS_MAX;
    int rv = result->code;

    /* Once you repeat calls, a result may be for a stage that is over. */
    if (order == NULL ||
        order->tasks[index].stage != (result->is_put ? STAGE_PUT : STAGE_GET))
        return;
    if (rv == DYN_OK)
        rv = advance(&order->tasks[index], &order->request, result);
    if (rv != DYN_OK) {
        shop_reply(env, order->request.id, rv);
        discard_order(shop, order);
    } else if (order->tasks[index].stage == STAGE_PUT) {
        send_call(shop, env, order, index);
    } else {
        reply_if_complete(shop, env, order);
    }
}

void shop_on_timer(struct shop *shop, struct env *env, int kind, uint64_t arg)
{
    (void)shop, (void)env, (void)kind, (void)arg;
}

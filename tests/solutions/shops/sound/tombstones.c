/* A removal writes a tombstone, which hides its item after every merge. Changes
 * to a key are batched, and calls go to the node with the lowest latency. */
#include "dynamo/shop.h"

#include "dynamo/err.h"
#include "lib/slices.h"

#include <stdlib.h>
#include <string.h>

enum { HEDGE_MS = 60, HEDGES_MAX = 3, CALLS_MAX = 12 };

/* A tombstone is longer than any real name. It consists of the item's name,
 * padding, and a final letter that encodes the name's length. */
enum { TOMBSTONE_SIZE = SHOP_NAME_MAX + 1 };

struct order {
    struct shop_request request;
    struct cart *carts[SHOP_KEYS_MAX];
    size_t pending;
    int code;
    struct order *next; /* the next change in the batch */
};

/* A get for a page, or a get and a put for a batch of changes. */
struct task {
    uint64_t tag;
    struct order *orders;
    size_t index; /* of the key in the request */
    bool writing;
    unsigned calls, hedges, in_flight, tried[SHOP_NODES + 1];
    struct cart *cart;
    struct slice context;
    struct task *next;
};

struct shop {
    const struct client_view *view;
    struct task *tasks;
    uint64_t last_tag;
    double latency_ms[SHOP_NODES + 1]; /* moving average */
    unsigned in_flight[SHOP_NODES + 1];
};

void shop_configure(struct shop_settings *settings)
{
    settings->retry_ms = 40;
    settings->handoff_ms = 200;
}

int shop_open(struct shop **shop, const struct client_view *view, struct env *)
{
    *shop = calloc(1, sizeof **shop);
    if (*shop == NULL)
        return DYN_ENOMEM;
    (*shop)->view = view;
    return DYN_OK;
}

/* Removes the items that have tombstones. A page also drops the tombstones. */
static void apply_tombstones(struct cart *cart, bool for_page)
{
    uint8_t name[TOMBSTONE_SIZE];
    struct slice item;
    uint32_t count;

    for (size_t i = 0; cart_at(cart, i, &item, &count) == DYN_OK;) {
        const size_t before = cart_count(cart);

        if (item.size == TOMBSTONE_SIZE) {
            memcpy(name, item.data, sizeof name);
            item = (struct slice){name, (size_t)(name[SHOP_NAME_MAX] - 'a')};
            (void)cart_remove(cart, item);
            if (for_page)
                (void)cart_remove(cart, (struct slice){name, sizeof name});
        }
        /* A removal may reorder the cart, so restart the scan. */
        i = cart_count(cart) == before ? i + 1 : 0;
    }
}

static int apply_change(struct cart *cart, const struct shop_request *request)
{
    const struct slice item = shop_item(request);
    uint8_t name[TOMBSTONE_SIZE];

    if (request->action == SHOP_ADD)
        return cart_add(cart, item, 1);
    memset(name, '~', sizeof name);
    memcpy(name, item.data, item.size);
    name[SHOP_NAME_MAX] = (uint8_t)('a' + item.size);
    return cart_add(cart, (struct slice){name, sizeof name}, 1);
}

/* Drops one reference to an order. The last one replies, if `env` is set. */
static void release(struct env *env, struct order *order)
{
    const struct shop_request *const request = &order->request;

    if (--order->pending > 0)
        return;
    if (env != NULL && order->code == DYN_OK && request->action == SHOP_VIEW)
        shop_show(env, request->id, order->carts, request->key_count);
    else if (env != NULL)
        shop_reply(env, request->id, order->code);
    for (size_t i = 0; i < SHOP_KEYS_MAX; i++)
        cart_close(order->carts[i]);
    free(order);
}

static void finish(struct shop *shop, struct env *env, struct task *task,
                   int code)
{
    struct task **link = &shop->tasks;

    while (*link != task)
        link = &(*link)->next;
    *link = task->next;
    task->orders->carts[task->index] = task->cart;
    for (struct order *order = task->orders, *next; order; order = next) {
        next = order->next;
        if (code != DYN_OK)
            order->code = code;
        release(env, order);
    }
    slice_free(&task->context);
    free(task);
}

void shop_close(struct shop *shop)
{
    while (shop->tasks != NULL)
        finish(shop, NULL, shop->tasks, DYN_EUNAVAILABLE);
    free(shop);
}

static void send_call(struct shop *shop, struct env *env, struct task *task)
{
    const struct shop_key *key = &task->orders->request.keys[task->index];
    const node_id *const replicas = shop_replicas(shop->view, key);
    node_id best = 0;
    double lowest = 0;

    for (size_t i = 0; i < shop->view->count; i++) {
        const node_id node = shop->view->nodes[i];
        double score =
            (shop->latency_ms[node] + 1) * (shop->in_flight[node] + 1) +
            task->tried[node] * 1e5 + 1e3;

        for (size_t k = 0; k < shop->view->n; k++)
            score -= replicas[k] == node ? 1e3 : 0;
        if (best == 0 || score < lowest)
            best = node, lowest = score;
        /* Decay the estimate, so that a slow node is eventually retried. */
        shop->latency_ms[node] *= 0.99;
    }
    task->calls++, task->in_flight++, task->tried[best]++;
    shop->in_flight[best]++;
    if (task->writing)
        shop_put(env, best, key, task->cart, task->context, task->tag);
    else
        shop_get(env, best, key, task->tag);
}

/* Starts the get or the put. The new tag invalidates earlier calls. */
static void start_phase(struct shop *shop, struct env *env, struct task *task)
{
    task->tag = ++shop->last_tag;
    task->calls = task->hedges = task->in_flight = 0;
    memset(task->tried, 0, sizeof task->tried);
    send_call(shop, env, task);
    env_timer(env, HEDGE_MS, 0, task->tag);
}

void shop_on_request(struct shop *shop, struct env *env,
                     const struct shop_request *request)
{
    struct order *const order = malloc(sizeof *order);

    if (order == NULL) {
        shop_reply(env, request->id, DYN_ENOMEM);
        return;
    }
    *order = (struct order){.request = *request, .pending = 1, .code = DYN_OK};
    /* A change joins a batch on its key that has not yet sent its put. */
    for (struct task *task = shop->tasks; task != NULL; task = task->next) {
        const struct shop_request *const other = &task->orders->request;

        if (request->action != SHOP_VIEW && other->action != SHOP_VIEW &&
            !task->writing &&
            other->keys[0].partition == request->keys[0].partition) {
            order->next = task->orders;
            task->orders = order;
            return;
        }
    }
    for (size_t i = 0; i < request->key_count; i++) {
        struct task *const task = malloc(sizeof *task);

        if (task == NULL) {
            order->code = DYN_ENOMEM;
            break;
        }
        *task = (struct task){.orders = order, .index = i, .next = shop->tasks};
        shop->tasks = task;
        order->pending++;
        start_phase(shop, env, task);
    }
    release(env, order);
}

static struct task *find_task(struct shop *shop, uint64_t tag)
{
    struct task *task = shop->tasks;

    while (task != NULL && task->tag != tag)
        task = task->next;
    return task;
}

static void on_get(struct shop *shop, struct env *env, struct task *task,
                   const struct shop_result *result)
{
    const bool page = task->orders->request.action == SHOP_VIEW;
    int rv = cart_reconcile(&task->cart, result->values, result->count);

    for (struct order *o = task->orders; o && !page; o = o->next)
        if (rv == DYN_OK)
            rv = apply_change(task->cart, &o->request);
    if (rv == DYN_OK) {
        apply_tombstones(task->cart, page);
        rv = slice_assign(&task->context, result->context);
    }
    if (rv != DYN_OK || page) {
        finish(shop, env, task, rv);
    } else {
        task->writing = true;
        start_phase(shop, env, task);
    }
}

void shop_on_result(struct shop *shop, struct env *env,
                    const struct shop_result *result)
{
    struct task *const task = find_task(shop, result->tag);
    const uint64_t elapsed = env_now_ms(env) - result->sent_ms;
    const double sample = result->code == DYN_OK ? (double)elapsed : 200;

    shop->in_flight[result->node]--;
    shop->latency_ms[result->node] +=
        (sample - shop->latency_ms[result->node]) / 4;
    if (task == NULL)
        return;
    task->in_flight--;
    if (result->code == DYN_OK && !task->writing)
        on_get(shop, env, task, result);
    else if (result->code != DYN_OK && task->calls < CALLS_MAX)
        send_call(shop, env, task);
    else if (result->code == DYN_OK || task->in_flight == 0)
        finish(shop, env, task, result->code);
}

void shop_on_timer(struct shop *shop, struct env *env, int kind, uint64_t arg)
{
    struct task *const task = find_task(shop, arg);

    if (task == NULL)
        return;
    send_call(shop, env, task);
    if (++task->hedges < HEDGES_MAX)
        env_timer(env, HEDGE_MS + 20 * task->hedges, kind, arg);
}

/* A shop whose design decisions are constants, which `make bench-shop`
 * varies. */
#include "dynamo/shop.h"

#include "dynamo/err.h"
#include "lib/slices.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Direct reads go to all replicas, or to only R of them. If a direct read is
 * slow or fails, the next attempt uses a coordinator. */
enum { VIA_COORDINATOR, FROM_ALL, FROM_QUORUM };

static const uint32_t READS = 0;      /* one of the values above */
static const uint32_t HEDGE_MS = 40;  /* 0 disables hedging */
static const uint32_t LIMITS = 1;     /* on retries and hedges */
static const uint32_t MERGE = 1;      /* 0 uses only the first sibling */
static const uint32_t COALESCE = 0;   /* requests for a key share their calls */
static const uint32_t WAIT_MS = 0;    /* for more requests, before the get */
static const uint32_t CACHE_MS = 0;   /* for pages */
static const uint32_t TOMBSTONES = 0; /* a removal stores "-item" */

enum { ATTEMPTS_MAX = 9, HEDGE_COST = 5, CREDIT_MAX = 50, SHARERS_MAX = 32 };

struct order {
    struct shop_request request;
    struct cart *carts[SHOP_KEYS_MAX];
    size_t pending;
    int code;
};

/* A get for some pages, or a get and a put for some changes. */
struct task {
    struct shop_key key;
    bool is_page, is_put;
    struct order *orders[SHARERS_MAX];
    size_t order_count;
    struct cart *cart;
    struct slice context;
    /* These fields describe the current get or put. Its direct reads carry the
     * tag plus 1. */
    uint64_t tag;
    uint32_t attempts, in_flight, replies, sent_to[SHOP_NODES + 1];
    timer_id timer;
    struct task *next;
};

struct shop {
    const struct client_view *view;
    struct shop_settings settings;
    struct task *tasks;
    uint64_t last_tag;
    uint32_t in_flight[SHOP_NODES + 1], credit;
    struct cart *cache[SHOP_PARTITIONS];
    uint64_t expiry_ms[SHOP_PARTITIONS];
};

void shop_configure(struct shop_settings *settings)
{
    settings->n = 3;
    settings->r = settings->w = 2;
    settings->retry_ms = 30;
    settings->give_up_ms = SHOP_DEADLINE_MS;
}

int shop_open(struct shop **shop, const struct client_view *view, struct env *)
{
    *shop = calloc(1, sizeof **shop);
    if (*shop == NULL)
        return DYN_ENOMEM;
    shop_configure(&(*shop)->settings);
    (*shop)->view = view;
    (*shop)->credit = CREDIT_MAX;
    return DYN_OK;
}

/* Returns a copy without the tombstones and the items that they hide. */
static struct cart *visible_items(const struct cart *cart)
{
    struct cart *copy = NULL;
    struct slice item;
    uint32_t count;

    if (cart_open(&copy) != DYN_OK || cart_merge(copy, cart) != DYN_OK)
        abort();
    for (size_t i = 0; cart_at(cart, i, &item, &count) == DYN_OK; i++)
        if (item.data[0] == '-') {
            (void)cart_remove(copy, item);
            (void)cart_remove(copy,
                              (struct slice){item.data + 1, item.size - 1});
        }
    return copy;
}

static int apply_change(struct cart *cart, const struct shop_request *request)
{
    char name[SHOP_NAME_MAX + 1];

    if (request->action == SHOP_ADD)
        return cart_add(cart, shop_item(request), 1);
    (void)cart_remove(cart, shop_item(request));
    if (!TOMBSTONES)
        return DYN_OK;
    snprintf(name, sizeof name, "-%s", request->item);
    return cart_add(cart, (struct slice){(uint8_t *)name, strlen(name)}, 1);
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
    const uint32_t partition = task->key.partition;
    struct task **link = &shop->tasks;

    while (*link != task)
        link = &(*link)->next;
    *link = task->next;
    for (size_t i = 0; i < task->order_count; i++) {
        struct order *const order = task->orders[i];

        for (size_t k = 0; k < order->request.key_count; k++)
            if (code != DYN_OK)
                order->code = code;
            else if (order->request.keys[k].partition == partition)
                order->carts[k] = visible_items(task->cart);
        release(env, order);
    }
    if (code == DYN_OK) {
        cart_close(shop->cache[partition]);
        shop->cache[partition] = task->cart;
        shop->expiry_ms[partition] = env_now_ms(env) + CACHE_MS;
        env_cancel(env, task->timer);
    } else {
        cart_close(task->cart);
    }
    slice_free(&task->context);
    free(task);
}

void shop_close(struct shop *shop)
{
    while (shop->tasks != NULL)
        finish(shop, NULL, shop->tasks, DYN_EUNAVAILABLE);
    for (size_t i = 0; i < SHOP_PARTITIONS; i++)
        cart_close(shop->cache[i]);
    free(shop);
}

/* Chooses a node, and counts a call to it. Prefers nodes that the task has
 * tried least often, then replicas, and then nodes with few calls in flight. */
static node_id take_node(struct shop *shop, struct task *task)
{
    const struct client_view *const view = shop->view;
    uint64_t lowest = UINT64_MAX;
    node_id best = 0;

    for (size_t i = 0; i < view->n + view->count; i++) {
        const node_id node = i < view->n ? shop_replicas(view, &task->key)[i]
                                         : view->nodes[i - view->n];
        const uint64_t rank = 2 * task->sent_to[node] + (i >= view->n);
        const uint64_t score = rank << 32 | shop->in_flight[node];

        if (score < lowest)
            best = node, lowest = score;
    }
    task->sent_to[best]++;
    task->in_flight++;
    shop->in_flight[best]++;
    return best;
}

static void send_attempt(struct shop *shop, struct env *env, struct task *task)
{
    if (task->is_put) {
        shop_put(env, take_node(shop, task), &task->key, task->cart,
                 task->context, task->tag);
    } else if (READS == VIA_COORDINATOR || task->attempts > 0) {
        shop_get(env, take_node(shop, task), &task->key, task->tag);
    } else {
        const size_t count =
            READS == FROM_ALL ? shop->view->n : shop->settings.r;
        node_id nodes[SHOP_NODES];

        for (size_t i = 0; i < count; i++)
            nodes[i] = take_node(shop, task);
        shop_read_replicas(env, nodes, count, &task->key, task->tag + 1);
    }
    task->attempts++;
    env_cancel(env, task->timer);
    if (HEDGE_MS > 0)
        task->timer = env_timer(env, HEDGE_MS, 0, task->tag);
}

/* Starts the get or the put. The new tag invalidates earlier calls. */
static void start_phase(struct shop *shop, struct env *env, struct task *task)
{
    task->tag = shop->last_tag += 2;
    task->attempts = task->in_flight = 0;
    memset(task->sent_to, 0, sizeof task->sent_to);
    if (shop->credit < CREDIT_MAX)
        shop->credit++;
    if (WAIT_MS > 0 && !task->is_put)
        task->timer = env_timer(env, WAIT_MS, 0, task->tag);
    else
        send_attempt(shop, env, task);
}

static struct task *join_or_start(struct shop *shop, struct env *env,
                                  const struct shop_key *key, bool is_page)
{
    struct task *task;

    for (task = shop->tasks; task != NULL && COALESCE; task = task->next)
        if (task->key.partition == key->partition && task->is_page == is_page &&
            !task->is_put && task->order_count < SHARERS_MAX)
            return task;
    task = malloc(sizeof *task);
    if (task == NULL)
        abort();
    *task = (struct task){.key = *key, .is_page = is_page, .next = shop->tasks};
    shop->tasks = task;
    start_phase(shop, env, task);
    return task;
}

void shop_on_request(struct shop *shop, struct env *env,
                     const struct shop_request *request)
{
    const bool is_page = request->action == SHOP_VIEW;
    struct order *const order = malloc(sizeof *order);

    if (order == NULL)
        abort();
    *order = (struct order){.request = *request, .pending = 1};
    for (size_t i = 0; i < request->key_count; i++) {
        const struct shop_key *const key = &request->keys[i];
        struct task *task;

        if (is_page && env_now_ms(env) < shop->expiry_ms[key->partition]) {
            order->carts[i] = visible_items(shop->cache[key->partition]);
            continue;
        }
        task = join_or_start(shop, env, key, is_page);
        task->orders[task->order_count++] = order;
        order->pending++;
    }
    release(env, order);
}

static struct task *find_task(const struct shop *shop, uint64_t tag)
{
    struct task *task = shop->tasks;

    while (task != NULL && task->tag / 2 != tag / 2)
        task = task->next;
    return task;
}

static void on_get(struct shop *shop, struct env *env, struct task *task,
                   const struct shop_result *result)
{
    int rv = cart_reconcile(&task->cart, result->values,
                            MERGE ? result->count : result->count > 0);

    for (size_t i = 0; i < task->order_count && !task->is_page; i++)
        if (rv == DYN_OK)
            rv = apply_change(task->cart, &task->orders[i]->request);
    if (rv == DYN_OK)
        rv = slice_assign(&task->context, result->context);
    if (rv != DYN_OK || task->is_page) {
        finish(shop, env, task, rv);
        return;
    }
    task->is_put = true;
    start_phase(shop, env, task);
}

static void on_direct_result(struct shop *shop, struct env *env,
                             struct task *task,
                             const struct shop_result *result)
{
    if (result->code == DYN_OK) {
        task->sent_to[result->node] = 0; /* a good coordinator for a retry */
        task->replies++;
    }
    if (task->replies == shop->settings.r)
        on_get(shop, env, task, result);
    else if (task->in_flight == 0)
        send_attempt(shop, env, task);
}

void shop_on_result(struct shop *shop, struct env *env,
                    const struct shop_result *result)
{
    struct task *const task = find_task(shop, result->tag);

    shop->in_flight[result->node]--;
    if (task == NULL)
        return;
    task->in_flight--;
    if (result->tag != task->tag)
        on_direct_result(shop, env, task, result);
    else if (result->code == DYN_OK && !task->is_put)
        on_get(shop, env, task, result);
    else if (result->code != DYN_OK &&
             (!LIMITS || task->attempts < ATTEMPTS_MAX))
        send_attempt(shop, env, task);
    else if (result->code == DYN_OK || task->in_flight == 0)
        finish(shop, env, task, result->code);
}

void shop_on_timer(struct shop *shop, struct env *env, int, uint64_t arg)
{
    struct task *const task = find_task(shop, arg);

    if (task == NULL)
        return;
    if (LIMITS && task->attempts > 0) {
        if (task->attempts >= ATTEMPTS_MAX || shop->credit < HEDGE_COST)
            return;
        shop->credit -= HEDGE_COST;
    }
    send_attempt(shop, env, task);
}

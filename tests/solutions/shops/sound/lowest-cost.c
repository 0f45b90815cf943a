/* Lowers the cost with R = 1. Each key has a short-lived cache
 * entry and one operation at a time, which all waiting requests share. */
#include "dynamo/shop.h"

#include "dynamo/err.h"
#include "lib/slices.h"

#include <stdlib.h>

enum { CACHE_MS = 20, HEDGE_MS = 50, HEDGES_MAX = 4, CALLS_MAX = 14 };

struct waiter {
    struct shop_request request;
    unsigned missing; /* bit mask of the keys that the request waits for */
    bool in_put;      /* the put in flight includes this change */
    struct waiter *next;
};

struct entry {
    struct shop_key key;
    enum { IDLE, GETTING, PUTTING } state;
    struct cart *cart, *draft; /* the cached value, and the value being put */
    struct slice context;
    uint64_t fresh_until_ms, tag;
    unsigned calls, hedges, tried;
};

struct shop {
    const struct client_view *view;
    struct waiter *waiters; /* oldest first */
    uint64_t sequence;
    unsigned in_flight[SHOP_NODES + 1];
    struct entry entries[SHOP_PARTITIONS];
};

void shop_configure(struct shop_settings *settings)
{
    settings->r = 1;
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

static void drop(struct waiter **link)
{
    struct waiter *const waiter = *link;

    *link = waiter->next;
    free(waiter);
}

void shop_close(struct shop *shop)
{
    while (shop->waiters != NULL)
        drop(&shop->waiters);
    for (size_t i = 0; i < SHOP_PARTITIONS; i++) {
        cart_close(shop->entries[i].cart);
        cart_close(shop->entries[i].draft);
        slice_free(&shop->entries[i].context);
    }
    free(shop);
}

/* Calls the first untried replica that has no backlog, or else another node. */
static void send_call(struct shop *shop, struct env *env, struct entry *entry)
{
    const struct client_view *const view = shop->view;
    const node_id *const replicas = shop_replicas(view, &entry->key);
    node_id best = replicas[0];
    unsigned lowest = ~0u;

    for (size_t i = 0; i < view->n + view->count; i++) {
        const node_id node =
            i < view->n ? replicas[i] : view->nodes[i - view->n];
        const unsigned penalty = i < view->n ? 0 : 9;
        const unsigned score = shop->in_flight[node] / 4 + penalty;

        if (!(entry->tried & 1u << node) && score < lowest)
            best = node, lowest = score;
    }
    entry->tried = (lowest == ~0u ? 0 : entry->tried) | 1u << best;
    entry->calls++;
    shop->in_flight[best]++;
    if (entry->state == PUTTING)
        shop_put(env, best, &entry->key, entry->draft, entry->context,
                 entry->tag);
    else
        shop_get(env, best, &entry->key, entry->tag);
}

static void start(struct shop *shop, struct env *env, struct entry *entry,
                  bool put)
{
    entry->state = put ? PUTTING : GETTING;
    entry->tag = ++shop->sequence * SHOP_PARTITIONS + entry->key.partition;
    entry->calls = entry->hedges = entry->tried = 0;
    send_call(shop, env, entry);
    env_timer(env, HEDGE_MS, 0, entry->tag);
}

/* Returns the bit of waiter->missing that refers to the entry, or 0. */
static unsigned waits_for(const struct waiter *waiter, const struct entry *e)
{
    for (size_t i = 0; i < waiter->request.key_count; i++)
        if (waiter->request.keys[i].partition == e->key.partition)
            return waiter->missing & 1u << i;
    return 0;
}

static void show(struct shop *shop, struct env *env,
                 const struct shop_request *request)
{
    struct cart *carts[SHOP_KEYS_MAX];

    for (size_t i = 0; i < request->key_count; i++)
        carts[i] = shop->entries[request->keys[i].partition].cart;
    shop_show(env, request->id, carts, request->key_count);
}

void shop_on_request(struct shop *shop, struct env *env,
                     const struct shop_request *request)
{
    struct waiter waiter = {.request = *request}, **link = &shop->waiters;

    for (size_t i = 0; i < request->key_count; i++) {
        struct entry *const entry = &shop->entries[request->keys[i].partition];

        if (request->action == SHOP_VIEW &&
            env_now_ms(env) < entry->fresh_until_ms)
            continue;
        waiter.missing |= 1u << i;
        entry->key = request->keys[i];
        if (entry->state == IDLE)
            start(shop, env, entry, false);
    }
    while (*link != NULL)
        link = &(*link)->next;
    if (waiter.missing == 0)
        show(shop, env, request);
    else if ((*link = malloc(sizeof waiter)) != NULL)
        **link = waiter;
    else
        shop_reply(env, request->id, DYN_ENOMEM);
}

/* Replies to the requests that the entry's finished operation completes.
 * Returns whether any changes are still waiting. */
static bool wake(struct shop *shop, struct env *env, struct entry *entry,
                 int code)
{
    bool more = false;

    for (struct waiter **link = &shop->waiters; *link != NULL;) {
        struct waiter *const waiter = *link;
        const unsigned bit = waits_for(waiter, entry);
        const bool page = waiter->request.action == SHOP_VIEW;

        if (bit != 0 && (code != DYN_OK || waiter->in_put)) {
            shop_reply(env, waiter->request.id, code);
            drop(link);
        } else if (page && (waiter->missing &= ~bit) == 0) {
            show(shop, env, &waiter->request);
            drop(link);
        } else {
            more |= bit != 0 && !page;
            link = &waiter->next;
        }
    }
    return more;
}

/* Applies every waiting change to a copy of the value that was just read. */
static int prepare_put(struct shop *shop, struct entry *entry,
                       const struct shop_result *get)
{
    cart_close(entry->draft);
    entry->draft = NULL;
    int rv = cart_reconcile(&entry->draft, get->values, get->count);
    for (struct waiter *w = shop->waiters; w && rv == DYN_OK; w = w->next) {
        if (!waits_for(w, entry))
            continue;
        w->in_put = true;
        if (w->request.action == SHOP_ADD)
            rv = cart_add(entry->draft, shop_item(&w->request), 1);
        else
            (void)cart_remove(entry->draft, shop_item(&w->request));
    }
    return rv == DYN_OK ? slice_assign(&entry->context, get->context) : rv;
}

void shop_on_result(struct shop *shop, struct env *env,
                    const struct shop_result *result)
{
    struct entry *const entry = &shop->entries[result->tag % SHOP_PARTITIONS];
    struct cart *cart = NULL;
    int rv = result->code;

    shop->in_flight[result->node]--;
    if (entry->state == IDLE || entry->tag != result->tag)
        return;
    if (rv != DYN_OK && entry->calls < CALLS_MAX) {
        send_call(shop, env, entry);
        return;
    }
    if (rv == DYN_OK && result->is_put)
        cart = entry->draft, entry->draft = NULL;
    else if (rv == DYN_OK)
        rv = cart_reconcile(&cart, result->values, result->count);
    if (rv == DYN_OK) {
        cart_close(entry->cart);
        entry->cart = cart;
        entry->fresh_until_ms = result->sent_ms + CACHE_MS;
    }
    entry->state = IDLE;
    if (!wake(shop, env, entry, rv))
        return;
    if (result->is_put || (rv = prepare_put(shop, entry, result)) == DYN_OK)
        start(shop, env, entry, !result->is_put);
    else
        (void)wake(shop, env, entry, rv);
}

void shop_on_timer(struct shop *shop, struct env *env, int kind, uint64_t arg)
{
    struct entry *const entry = &shop->entries[arg % SHOP_PARTITIONS];

    if (entry->state == IDLE || entry->tag != arg)
        return;
    send_call(shop, env, entry);
    if (++entry->hedges < HEDGES_MAX)
        env_timer(env, HEDGE_MS, kind, arg);
}

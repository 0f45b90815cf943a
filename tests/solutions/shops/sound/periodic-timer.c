/* One periodic timer scans a table of requests. A call that times out is
 * retried on the next node with exponential backoff. Late results count. */
#include "dynamo/shop.h"

#include "dynamo/err.h"
#include "lib/slices.h"

#include <stdlib.h>

enum { SLOTS = 1024, TICK_MS = 10, TIMEOUT_MS = 90, EXPIRY_MS = 600 };
enum { AVOID_MS = 250 };

struct call {
    uint64_t tag, due_ms; /* retries reuse the tag */
    unsigned timeouts, tried;
    node_id node;
    bool done, failed;
};

struct slot {
    bool used, writing;
    uint64_t expiry_ms;
    struct shop_request request;
    struct call calls[SHOP_KEYS_MAX];
    struct cart *carts[SHOP_KEYS_MAX];
    struct slice context;
};

struct shop {
    const struct client_view *view;
    uint64_t sequence, avoid_until_ms[SHOP_NODES + 1];
    size_t used; /* no slot at or above this index has ever been used */
    struct slot slots[SLOTS];
};

void shop_configure(struct shop_settings *settings)
{
    settings->retry_ms = 40;
    settings->give_up_ms = 600;
    settings->sync_ms = 2000;
}

int shop_open(struct shop **shop, const struct client_view *view,
              struct env *env)
{
    *shop = calloc(1, sizeof **shop);
    if (*shop == NULL)
        return DYN_ENOMEM;
    (*shop)->view = view;
    env_timer(env, TICK_MS, 0, 0);
    return DYN_OK;
}

static void release(struct slot *slot)
{
    for (size_t i = 0; i < SHOP_KEYS_MAX; i++)
        cart_close(slot->carts[i]);
    slice_free(&slot->context);
    *slot = (struct slot){0};
}

void shop_close(struct shop *shop)
{
    for (size_t i = 0; i < shop->used; i++)
        release(&shop->slots[i]);
    free(shop);
}

/* Returns the first untried node, starting with the replicas in random
 * rotation. Nodes that recently failed or timed out are the last resort. */
static node_id next_node(struct shop *shop, struct env *env,
                         const struct shop_key *key, unsigned tried)
{
    const struct client_view *const view = shop->view;
    const size_t start = env_random(env, view->n * view->count);

    for (int pass = 0; pass < 2; pass++) {
        for (size_t i = 0; i < view->n + view->count; i++) {
            const node_id node =
                i < view->n ? shop_replicas(view, key)[(start + i) % view->n]
                            : view->nodes[(start + i) % view->count];
            if (!(tried & 1u << node) &&
                (pass == 1 || shop->avoid_until_ms[node] <= env_now_ms(env)))
                return node;
        }
    }
    return view->nodes[start % view->count];
}

static void send_call(struct shop *shop, struct env *env, struct slot *slot,
                      size_t i)
{
    struct call *const call = &slot->calls[i];
    const struct shop_key *const key = &slot->request.keys[i];

    call->node = next_node(shop, env, key, call->tried);
    call->tried |= 1u << call->node;
    call->due_ms = env_now_ms(env) + ((uint64_t)TIMEOUT_MS << call->timeouts);
    call->failed = false;
    if (call->tag == 0)
        call->tag = ++shop->sequence * SLOTS + (uint64_t)(slot - shop->slots);
    if (slot->writing)
        shop_put(env, call->node, key, slot->carts[0], slot->context,
                 call->tag);
    else
        shop_get(env, call->node, key, call->tag);
}

void shop_on_request(struct shop *shop, struct env *env,
                     const struct shop_request *request)
{
    size_t index = 0;

    while (index < SLOTS && shop->slots[index].used)
        index++;
    if (index == SLOTS) {
        shop_reply(env, request->id, DYN_EUNAVAILABLE);
        return;
    }
    if (index == shop->used)
        shop->used++;
    shop->slots[index] = (struct slot){.used = true,
                                       .expiry_ms = env_now_ms(env) + EXPIRY_MS,
                                       .request = *request};
    for (size_t i = 0; i < request->key_count; i++)
        send_call(shop, env, &shop->slots[index], i);
}

static void finish(struct env *env, struct slot *slot, int code)
{
    if (code == DYN_OK && slot->request.action == SHOP_VIEW)
        shop_show(env, slot->request.id, slot->carts, slot->request.key_count);
    else
        shop_reply(env, slot->request.id, code);
    release(slot);
}

static int start_put(struct shop *shop, struct env *env, struct slot *slot,
                     struct slice context)
{
    int rv = slice_assign(&slot->context, context);

    if (slot->request.action == SHOP_REMOVE)
        (void)cart_remove(slot->carts[0], shop_item(&slot->request));
    else if (rv == DYN_OK)
        rv = cart_add(slot->carts[0], shop_item(&slot->request), 1);
    slot->writing = true;
    slot->calls[0] = (struct call){0};
    if (rv == DYN_OK)
        send_call(shop, env, slot, 0);
    return rv;
}

void shop_on_result(struct shop *shop, struct env *env,
                    const struct shop_result *result)
{
    struct slot *const slot = &shop->slots[result->tag % SLOTS];
    size_t i = 0, done = 0;
    int rv = DYN_OK;

    while (i < SHOP_KEYS_MAX && slot->calls[i].tag != result->tag)
        i++;
    if (i == SHOP_KEYS_MAX || slot->calls[i].done)
        return;
    if (result->code != DYN_OK) {
        shop->avoid_until_ms[result->node] = env_now_ms(env) + AVOID_MS;
        /* If the latest call has failed, retry on the next tick. */
        slot->calls[i].failed |= result->node == slot->calls[i].node;
        return;
    }
    slot->calls[i].done = true;
    if (!slot->writing)
        rv = cart_reconcile(&slot->carts[i], result->values, result->count);
    if (rv == DYN_OK && !slot->writing && slot->request.action != SHOP_VIEW)
        rv = start_put(shop, env, slot, result->context);
    for (i = 0; i < slot->request.key_count; i++)
        done += slot->calls[i].done;
    if (rv != DYN_OK || done == slot->request.key_count)
        finish(env, slot, rv);
}

void shop_on_timer(struct shop *shop, struct env *env, int kind, uint64_t arg)
{
    const uint64_t now = env_now_ms(env);

    for (size_t index = 0; index < shop->used; index++) {
        struct slot *const slot = &shop->slots[index];

        if (slot->used && now >= slot->expiry_ms)
            finish(env, slot, DYN_EUNAVAILABLE);
        for (size_t i = 0; i < slot->request.key_count; i++) {
            struct call *const call = &slot->calls[i];

            if (call->done || (!call->failed && now < call->due_ms))
                continue;
            if (!call->failed) {
                call->timeouts++;
                shop->avoid_until_ms[call->node] = now + AVOID_MS;
            }
            send_call(shop, env, slot, i);
        }
    }
    env_timer(env, TICK_MS, kind, arg);
}

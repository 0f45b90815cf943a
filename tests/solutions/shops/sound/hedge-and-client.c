/* Uses hedge.h for budgeted hedging at an adaptive delay, and client.h to pick
 * each put's coordinator. A failure or timeout starts a new hedged attempt. */
#include "dynamo/shop.h"

#include "dynamo/err.h"
#include "dynamo/hedge.h"
#include "lib/slices.h"

#include <stdlib.h>

enum { TIMEOUT_MS = 110, TIMEOUTS_MAX = 3, ATTEMPTS_MAX = 12, ID_BITS = 34 };
enum { HEDGE_TIMER, ATTEMPT_TIMER };

/* The state of one key of a request. */
struct part {
    bool active, writing;
    unsigned attempts, timeouts, tried[SHOP_NODES + 1];
    uint64_t get, read; /* IDs from client_get and hedge_begin */
    struct cart *cart;
    struct slice context;
};

struct job {
    struct shop_request request;
    struct part parts[SHOP_KEYS_MAX];
    size_t finished;
    struct job *next;
};

struct shop {
    const struct client_view *view;
    struct client *client;
    struct hedge *hedge;
    timer_id timer;
    unsigned in_flight[SHOP_NODES + 1];
    struct job *jobs;
};

void shop_configure(struct shop_settings *settings)
{
    settings->retry_ms = 40;
}

int shop_open(struct shop **out, const struct client_view *view, struct env *)
{
    /* The coordinator collects the quorum, so one reply completes a get. */
    const struct client_config client = {view->nodes, view->count, 1, 1, 1};
    const struct hedge_config hedge = {950000, 40000, 100};
    struct shop *const shop = calloc(1, sizeof *shop);

    if (shop == NULL)
        return DYN_ENOMEM;
    shop->view = view;
    int rv = client_open(&shop->client, &client);
    if (rv == DYN_OK)
        rv = hedge_open(&shop->hedge, &hedge);
    if (rv == DYN_OK)
        *out = shop;
    else
        shop_close(shop);
    return rv;
}

static void free_job(struct shop *shop, struct job *job)
{
    struct job **link = &shop->jobs;

    while (*link != job)
        link = &(*link)->next;
    *link = job->next;
    for (size_t i = 0; i < job->request.key_count; i++) {
        if (job->parts[i].active)
            (void)client_give_up(shop->client, job->parts[i].get);
        cart_close(job->parts[i].cart);
        slice_free(&job->parts[i].context);
    }
    free(job);
}

void shop_close(struct shop *shop)
{
    while (shop->jobs != NULL)
        free_job(shop, shop->jobs);
    if (shop->client != NULL)
        client_close(shop->client);
    if (shop->hedge != NULL)
        hedge_close(shop->hedge);
    free(shop);
}

/* A tag holds the read number, the request ID and the key index. */
static uint64_t make_tag(const struct job *job, size_t i)
{
    return job->parts[i].read << ID_BITS | job->request.id << 2 | i;
}

static struct job *find_job(struct shop *shop, uint64_t tag)
{
    struct job *job = shop->jobs;

    while (job != NULL && job->request.id != (uint32_t)(tag >> 2))
        job = job->next;
    return job;
}

static void send_call(struct shop *shop, struct env *env, struct job *job,
                      size_t i, node_id node)
{
    struct part *const part = &job->parts[i];
    const struct shop_key *const key = &job->request.keys[i];

    part->tried[node]++;
    shop->in_flight[node]++;
    if (part->writing)
        shop_put(env, node, key, part->cart, part->context, make_tag(job, i));
    else
        shop_get(env, node, key, make_tag(job, i));
}

/* Prefers untried nodes, then replicas, then nodes with few calls in flight. */
static node_id choose(const struct shop *shop, const struct job *job, size_t i,
                      node_id except)
{
    const node_id *replicas = shop_replicas(shop->view, &job->request.keys[i]);
    unsigned lowest = ~0u;
    node_id best = replicas[0];

    for (size_t k = 0; k < shop->view->n + shop->view->count; k++) {
        const bool replica = k < shop->view->n;
        const node_id node =
            replica ? replicas[k] : shop->view->nodes[k - shop->view->n];
        const unsigned score = job->parts[i].tried[node] * 1000 +
                               (replica ? 0 : 100) + shop->in_flight[node];
        if (node != except && score < lowest)
            lowest = score, best = node;
    }
    return best;
}

static int attempt(struct shop *shop, struct env *env, struct job *job,
                   size_t i)
{
    struct part *const part = &job->parts[i];
    node_id first = choose(shop, job, i, 0);

    if (part->attempts++ == 0 && part->writing)
        (void)client_coordinator(shop->client, job->request.keys[i].partition,
                                 &first);
    const uint32_t nodes[2] = {first, choose(shop, job, i, first)};
    const int rv =
        hedge_begin(shop->hedge, env_now_ms(env) * 1000, nodes, 2, &part->read);
    if (rv == DYN_OK) {
        send_call(shop, env, job, i, first);
        env_timer(env, TIMEOUT_MS, ATTEMPT_TIMER, make_tag(job, i));
    }
    return rv;
}

/* Sends the hedged calls that are due, and sets the timer for the next one. */
static void run_hedges(struct shop *shop, struct env *env)
{
    const uint64_t now = env_now_ms(env) * 1000;
    uint64_t read, at;
    uint32_t node;

    while (hedge_due(shop->hedge, now, &read, &node) == DYN_OK)
        for (struct job *job = shop->jobs; job != NULL; job = job->next)
            for (size_t i = 0; i < job->request.key_count; i++)
                if (job->parts[i].active && job->parts[i].read == read)
                    send_call(shop, env, job, i, node);
    env_cancel(env, shop->timer);
    if (hedge_next(shop->hedge, &at) == DYN_OK)
        shop->timer = env_timer(env, at > now ? (at - now + 999) / 1000 : 1,
                                HEDGE_TIMER, 0);
}

/* Replies and frees the job if it has failed or finished. */
static void settle(struct shop *shop, struct env *env, struct job *job, int rv)
{
    struct cart *const carts[] = {job->parts[0].cart, job->parts[1].cart,
                                  job->parts[2].cart};

    if (rv == DYN_OK && job->finished < job->request.key_count)
        return;
    if (rv == DYN_OK && job->request.action == SHOP_VIEW)
        shop_show(env, job->request.id, carts, job->finished);
    else
        shop_reply(env, job->request.id, rv);
    free_job(shop, job);
}

void shop_on_request(struct shop *shop, struct env *env,
                     const struct shop_request *request)
{
    struct job *const job = malloc(sizeof *job);
    node_id nodes[CLIENT_REPLICAS_MAX];
    size_t count;

    if (job == NULL) {
        shop_reply(env, request->id, DYN_ENOMEM);
        return;
    }
    *job = (struct job){.request = *request, .next = shop->jobs};
    shop->jobs = job;
    int rv = client_learn(shop->client, shop->view);
    for (size_t i = 0; rv == DYN_OK && i < request->key_count; i++) {
        rv = client_get(shop->client, request->keys[i].partition,
                        &job->parts[i].get, nodes, &count);
        job->parts[i].active = rv == DYN_OK;
        if (rv == DYN_OK)
            rv = attempt(shop, env, job, i);
    }
    settle(shop, env, job, rv);
    run_hedges(shop, env);
}

/* Advances a part after a successful call. */
static int advance(struct shop *shop, struct env *env, struct job *job,
                   size_t i, const struct shop_result *result)
{
    struct part *const part = &job->parts[i];
    int rv = DYN_OK;
    bool over;

    if (!part->writing) {
        (void)client_answered(shop->client, part->get, result->node, &over);
        (void)client_give_up(shop->client, part->get);
        rv = cart_reconcile(&part->cart, result->values, result->count);
    }
    if (rv != DYN_OK || part->writing || job->request.action == SHOP_VIEW) {
        part->active = false;
        job->finished++;
        return rv;
    }
    *part = (struct part){
        .active = true, .writing = true, .get = part->get, .cart = part->cart};
    if (job->request.action == SHOP_ADD)
        rv = cart_add(part->cart, shop_item(&job->request), 1);
    else
        (void)cart_remove(part->cart, shop_item(&job->request));
    if (rv == DYN_OK)
        rv = slice_assign(&part->context, result->context);
    return rv == DYN_OK ? attempt(shop, env, job, i) : rv;
}

void shop_on_result(struct shop *shop, struct env *env,
                    const struct shop_result *result)
{
    const uint64_t now = env_now_ms(env) * 1000, read = result->tag >> ID_BITS;
    struct job *const job = find_job(shop, result->tag);
    const size_t i = result->tag & 3;
    int rv = result->code;

    shop->in_flight[result->node]--;
    if (rv == DYN_OK) {
        (void)hedge_answered(shop->hedge, read, result->node, now);
    } else {
        (void)hedge_give_up(shop->hedge, read, now);
        (void)client_missing(shop->client, result->node);
    }
    if (job != NULL && job->parts[i].active &&
        job->parts[i].writing == result->is_put) {
        if (rv == DYN_OK)
            rv = advance(shop, env, job, i, result);
        else if (read != job->parts[i].read)
            rv = DYN_OK; /* A newer attempt is in flight. */
        else if (job->parts[i].attempts < ATTEMPTS_MAX)
            rv = attempt(shop, env, job, i);
        settle(shop, env, job, rv);
    }
    run_hedges(shop, env);
}

void shop_on_timer(struct shop *shop, struct env *env, int kind, uint64_t arg)
{
    if (kind == ATTEMPT_TIMER) {
        struct job *const job = find_job(shop, arg);
        const size_t i = arg & 3;

        (void)hedge_give_up(shop->hedge, arg >> ID_BITS,
                            env_now_ms(env) * 1000);
        if (job != NULL && job->parts[i].active && make_tag(job, i) == arg &&
            ++job->parts[i].timeouts < TIMEOUTS_MAX)
            settle(shop, env, job, attempt(shop, env, job, i));
    }
    run_hedges(shop, env);
}

/* Sends each call to the replica with the fewest calls in flight, retries on
 * failure, and hedges on another replica after a fixed delay. */
#include "dynamo/shop.h"

#include "dynamo/err.h"
#include "lib/slices.h"

#include <stdlib.h>

enum { CALLS_MAX = 8, HEDGED_CALLS_MAX = 4, HEDGE_MS = 80 };

enum step { READING, WRITING, FINISHED };

/* The progress of a request on one of its keys. */
struct part {
    enum step step;
    uint32_t tried;       /* bit mask of the nodes called in this step */
    timer_id timer;       /* fires when the next hedge is due */
    unsigned calls;       /* number of calls in this step */
    struct cart *cart;    /* NULL until the get has succeeded */
    struct slice context; /* a copy of that get's context */
};

/* A request in progress. */
struct job {
    struct shop_request request;
    struct part parts[SHOP_KEYS_MAX];
    struct job *next;
};

struct shop {
    const struct client_view *view;
    struct job *jobs;
    unsigned in_flight[SHOP_NODES + 1];
};

void shop_configure(struct shop_settings *settings)
{
    settings->retry_ms = 50;
}

int shop_open(struct shop **shop, const struct client_view *view, struct env *)
{
    *shop = calloc(1, sizeof **shop);
    if (*shop == NULL)
        return DYN_ENOMEM;
    (*shop)->view = view;
    return DYN_OK;
}

/* A tag identifies a job and one of its parts, in calls and in timers. */
static uint64_t make_tag(const struct job *job, size_t index)
{
    return job->request.id * SHOP_KEYS_MAX + index;
}

/* Returns NULL if the job has already ended. */
static struct job *find_job(const struct shop *shop, uint64_t tag)
{
    struct job *job = shop->jobs;

    while (job != NULL && job->request.id != tag / SHOP_KEYS_MAX)
        job = job->next;
    return job;
}

static void free_job(struct shop *shop, struct job *job)
{
    struct job **link = &shop->jobs;

    while (*link != job)
        link = &(*link)->next;
    *link = job->next;
    for (size_t i = 0; i < SHOP_KEYS_MAX; i++) {
        cart_close(job->parts[i].cart);
        slice_free(&job->parts[i].context);
    }
    free(job);
}

void shop_close(struct shop *shop)
{
    while (shop->jobs != NULL)
        free_job(shop, shop->jobs);
    free(shop);
}

/* Chooses the least busy replica that has not been called in this step. */
static node_id choose_node(struct shop *shop, struct part *part,
                           const struct shop_key *key)
{
    const node_id *const replicas = shop_replicas(shop->view, key);
    node_id best = 0;

    for (size_t i = 0; i < shop->view->n; i++) {
        const node_id node = replicas[i];
        if (!(part->tried & 1u << node) &&
            (best == 0 || shop->in_flight[node] < shop->in_flight[best]))
            best = node;
    }
    if (best != 0)
        return best;
    for (size_t i = 0; i < shop->view->count; i++)
        if (!(part->tried & 1u << shop->view->nodes[i]))
            return shop->view->nodes[i];
    part->tried = 0;
    return choose_node(shop, part, key);
}

/* Sends the get or the put that a part needs next. */
static void send_call(struct shop *shop, struct env *env, struct job *job,
                      size_t index)
{
    struct part *const part = &job->parts[index];
    const struct shop_key *const key = &job->request.keys[index];
    const node_id node = choose_node(shop, part, key);

    part->tried |= 1u << node;
    part->calls++;
    shop->in_flight[node]++;
    env_cancel(env, part->timer);
    part->timer = env_timer(env, HEDGE_MS, 0, make_tag(job, index));
    if (part->step == READING)
        shop_get(env, node, key, make_tag(job, index));
    else
        shop_put(env, node, key, part->cart, part->context,
                 make_tag(job, index));
}

/* Replies and frees the job, if all of its parts have finished. */
static void try_to_finish(struct shop *shop, struct env *env, struct job *job)
{
    struct cart *carts[SHOP_KEYS_MAX];

    for (size_t i = 0; i < job->request.key_count; i++) {
        if (job->parts[i].step != FINISHED)
            return;
        carts[i] = job->parts[i].cart;
    }
    if (job->request.action == SHOP_VIEW)
        shop_show(env, job->request.id, carts, job->request.key_count);
    else
        shop_reply(env, job->request.id, DYN_OK);
    free_job(shop, job);
}

/* Advances a part after a successful call. */
static int advance(struct part *part, const struct shop_request *request,
                   const struct shop_result *result)
{
    int rv = DYN_OK;

    if (part->step == READING)
        rv = cart_reconcile(&part->cart, result->values, result->count);
    if (rv != DYN_OK || part->step == WRITING || request->action == SHOP_VIEW) {
        part->step = FINISHED;
        return rv;
    }
    if (request->action == SHOP_ADD)
        rv = cart_add(part->cart, shop_item(request), 1);
    else
        (void)cart_remove(part->cart, shop_item(request));
    part->step = WRITING;
    part->tried = part->calls = 0;
    return rv == DYN_OK ? slice_assign(&part->context, result->context) : rv;
}

void shop_on_request(struct shop *shop, struct env *env,
                     const struct shop_request *request)
{
    struct job *const job = calloc(1, sizeof *job);

    if (job == NULL) {
        shop_reply(env, request->id, DYN_ENOMEM);
        return;
    }
    job->request = *request;
    job->next = shop->jobs;
    shop->jobs = job;
    for (size_t i = 0; i < request->key_count; i++)
        send_call(shop, env, job, i);
}

void shop_on_result(struct shop *shop, struct env *env,
                    const struct shop_result *result)
{
    struct job *const job = find_job(shop, result->tag);
    const size_t index = result->tag % SHOP_KEYS_MAX;
    int rv = result->code;

    shop->in_flight[result->node]--;
    /* Ignore a result for a step that has already finished. */
    if (job == NULL ||
        job->parts[index].step != (result->is_put ? WRITING : READING))
        return;
    if (rv != DYN_OK && job->parts[index].calls < CALLS_MAX) {
        send_call(shop, env, job, index);
        return;
    }
    if (rv == DYN_OK)
        rv = advance(&job->parts[index], &job->request, result);
    if (rv != DYN_OK) {
        shop_reply(env, job->request.id, rv);
        free_job(shop, job);
    } else if (job->parts[index].step == WRITING) {
        send_call(shop, env, job, index);
    } else {
        try_to_finish(shop, env, job);
    }
}

void shop_on_timer(struct shop *shop, struct env *env, int, uint64_t arg)
{
    struct job *const job = find_job(shop, arg);
    const size_t index = arg % SHOP_KEYS_MAX;

    if (job != NULL && job->parts[index].step != FINISHED &&
        job->parts[index].calls < HEDGED_CALLS_MAX)
        send_call(shop, env, job, index);
}

/* shop.c: the cart service in front of the store.
 * This is part I.
 *
 * The interface is specified in dynamo/shop.h. This service works while every
 * node is healthy: it sends each get and put to one random node, and waits.
 * Run `make shop`, read the scorecard, and improve the service. */
/* Package edition 3. Keep this line. */
#include "dynamo/shop.h"

#include "dynamo/err.h"
#include "lib/slices.h"

#include <stdlib.h>

enum step { READING, WRITING, FINISHED };

/* The progress of a request on one of its keys. */
struct part {
    enum step step;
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

/* A tag names a job and one of its parts. It also suits a timer's `arg`. */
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

/* Sends the get or the put that a part needs next. */
static void send_call(struct shop *shop, struct env *env, struct job *job,
                      size_t index)
{
    const struct part *const part = &job->parts[index];
    const struct shop_key *const key = &job->request.keys[index];
    const node_id node = shop->view->nodes[env_random(env, shop->view->count)];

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

    /* Once you repeat calls, a result may be for a step that is over. */
    if (job == NULL ||
        job->parts[index].step != (result->is_put ? WRITING : READING))
        return;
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

void shop_on_timer(struct shop *shop, struct env *env, int kind, uint64_t arg)
{
    (void)shop, (void)env, (void)kind, (void)arg;
}

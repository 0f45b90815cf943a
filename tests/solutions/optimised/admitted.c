/* admitted.c: applies admission control to hinted handoff and anti-entropy,
 * deferring them while client requests are slow (admission.h, lab 5 part F). */
#include "layer.h"

#include "dynamo/admission.h"
#include "dynamo/err.h"
#include "dynamo/timers.h"

enum { REQUESTS = 4096, PERIOD_MS = 10 };

static struct admission *admission;
static uint64_t arrival_us[REQUESTS]; /* arrival times, indexed by request ID */

void layer_close(void)
{
    admission_close(admission);
}

void layer_open(const struct program *, const struct config *, struct env *env)
{
    /* Use tight limits so that background work is deferred often. */
    const struct admission_config tight = {.begin_us = layer_now_us(env),
                                           .period_us = PERIOD_MS * US_IN_MS,
                                           .window = 10,
                                           .per_million = 900000,
                                           .threshold_us = 2 * US_IN_MS,
                                           .most = 4,
                                           .patience = 3};

    layer_check(admission_open(&admission, &tight));
}

bool layer_takes_request(struct env *env, request_id request,
                         const struct request *)
{
    arrival_us[request % REQUESTS] = layer_now_us(env);
    return false;
}

void layer_reply(struct env *env, request_id request, const struct reply *reply)
{
    layer_check(
        admission_note(admission, layer_now_us(env),
                       layer_now_us(env) - arrival_us[request % REQUESTS]));
    env_reply(env, request, reply);
}

/* Defers a background timer by setting it again. The program still considers
 * the timer pending, so it does not set a second one. */
bool layer_takes_timer(struct env *env, int kind, uint64_t arg)
{
    if ((kind != TIMER_HANDOFF && kind != TIMER_SYNC) ||
        admission_take(admission, layer_now_us(env)) == DYN_OK)
        return false;
    env_note(env, "admitted: background work deferred");
    env_timer(env, PERIOD_MS, kind, arg);
    return true;
}

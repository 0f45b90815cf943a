#define _GNU_SOURCE
#include "runtime/timers.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>
#include <uthash.h>
#include <utlist.h>

struct timer {
    uv_timer_t handle; /* must be first: the handle is cast to the timer */
    struct timers *timers;
    timer_id id;
    uint64_t due_ns; /* deadline, comparable with now_ns() */
    int kind;
    uint64_t arg;
    struct timer *next_spare;
    struct timer *prev, *next; /* in `deferred`; otherwise prev is NULL */
    UT_hash_handle hh;
};

struct timers {
    uv_idle_t idle; /* starts the deferred timers; must be first */
    uv_loop_t *loop;
    timers_fired fired;
    void *owner;
    /* current time of the stepped clock, or 0 for the system clock */
    uint64_t stepped_ms;
    struct timer *all;   /* pending timers, by ID */
    struct timer *spare; /* free list of stopped timers */
    /* If a timer callback starts a 0 ms timer, older versions of libuv run it
     * in the same loop iteration, so a chain of them would block all I/O. Such
     * timers wait here until the callbacks have finished. */
    struct timer *deferred;
    bool in_callback;
};

enum { NS_IN_MS = 1000000 };

struct timers *timers_open(uv_loop_t *loop, uint64_t stepped_ms,
                           timers_fired fired, void *owner)
{
    struct timers *timers = calloc(1, sizeof *timers);

    if (timers != NULL) {
        uv_idle_init(loop, &timers->idle);
        timers->loop = loop;
        timers->stepped_ms = stepped_ms;
        timers->fired = fired;
        timers->owner = owner;
    }
    return timers;
}

static uint64_t now_ns(const struct timers *timers)
{
    return timers->stepped_ms > 0 ? timers->stepped_ms * NS_IN_MS : uv_hrtime();
}

uint64_t timers_now_ms(const struct timers *timers)
{
    return now_ns(timers) / NS_IN_MS;
}

static void free_handle(uv_handle_t *handle)
{
    free(handle); /* the handle is its owner's first member */
}

static void undefer(struct timer *timer)
{
    if (timer->prev != NULL)
        DL_DELETE(timer->timers->deferred, timer);
    timer->prev = NULL;
}

static void release(struct timer *timer)
{
    struct timers *timers = timer->timers;

    HASH_DEL(timers->all, timer);
    undefer(timer);
    uv_timer_stop(&timer->handle);
    timer->next_spare = timers->spare;
    timers->spare = timer;
}

/* Returns a stopped timer from the free list or the heap, or NULL if out of
 * memory. */
static struct timer *acquire(struct timers *timers)
{
    struct timer *timer = timers->spare;

    if (timer != NULL) {
        assert(!uv_is_active((uv_handle_t *)&timer->handle));
        timers->spare = timer->next_spare;
        return timer;
    }
    timer = calloc(1, sizeof *timer);
    if (timer != NULL) {
        timer->timers = timers;
        uv_timer_init(timers->loop, &timer->handle);
    }
    return timer;
}

static void fire(uv_timer_t *handle)
{
    struct timer *timer = (struct timer *)handle;
    struct timers *timers = timer->timers;
    uint64_t now = now_ns(timers);
    timer_id id = timer->id;
    int kind = timer->kind;
    uint64_t arg = timer->arg;

    /* libuv's clock is coarser than the node's, so a timer can fire early.
     * Rearm it so that the handler never runs before the deadline. */
    if (now < timer->due_ns) {
        uv_timer_start(handle, fire, (timer->due_ns - now) / NS_IN_MS + 1, 0);
        return;
    }
    release(timer);
    timers->in_callback = true;
    timers->fired(timers->owner, id, kind, arg);
    timers->in_callback = false;
}

static void start_deferred(uv_idle_t *idle)
{
    struct timers *timers = (struct timers *)idle;

    while (timers->deferred != NULL) {
        uv_timer_start(&timers->deferred->handle, fire, 0, 0);
        undefer(timers->deferred);
    }
    uv_idle_stop(idle);
}

int timers_set(struct timers *timers, timer_id id, uint64_t after_ms, int kind,
               uint64_t arg)
{
    struct timer *timer = acquire(timers);
    uint64_t now = now_ns(timers);

    if (timer == NULL)
        return DYN_ENOMEM;
    timer->id = id;
    timer->due_ns = after_ms < (UINT64_MAX - now) / NS_IN_MS
                        ? now + after_ms * NS_IN_MS
                        : UINT64_MAX;
    timer->kind = kind;
    timer->arg = arg;
    if (after_ms == 0 && timers->in_callback) {
        DL_APPEND(timers->deferred, timer);
        uv_idle_start(&timers->idle, start_deferred);
    } else if (timers->stepped_ms == 0 || after_ms == 0) {
        uv_timer_start(&timer->handle, fire, after_ms, 0);
    }
    HASH_ADD(hh, timers->all, id, sizeof timer->id, timer);
    return DYN_OK;
}

static int compare_due(const struct timer *a, const struct timer *b)
{
    return a->due_ns < b->due_ns ? -1 : a->due_ns > b->due_ns;
}

void timers_advance(struct timers *timers, uint64_t now_ms)
{
    if (timers->stepped_ms == 0 || now_ms <= timers->stepped_ms)
        return;
    timers->stepped_ms = now_ms;
    /* libuv runs timers with equal timeouts in the order in which they were
     * started. */
    HASH_SORT(timers->all, compare_due);
    for (struct timer *timer = timers->all;
         timer != NULL && timer->due_ns <= now_ns(timers);
         timer = timer->hh.next)
        uv_timer_start(&timer->handle, fire, 0, 0);
}

uint64_t timers_next_ms(const struct timers *timers)
{
    uint64_t due_ns = UINT64_MAX;

    if (timers->stepped_ms == 0 || timers->all == NULL)
        return UINT64_MAX;
    for (struct timer *timer = timers->all; timer != NULL;
         timer = timer->hh.next)
        if (timer->due_ns < due_ns)
            due_ns = timer->due_ns;
    return due_ns > now_ns(timers) ? (due_ns - now_ns(timers)) / NS_IN_MS : 0;
}

void timers_cancel(struct timers *timers, timer_id id)
{
    struct timer *timer;

    HASH_FIND(hh, timers->all, &id, sizeof id, timer);
    if (timer != NULL)
        release(timer);
}

void timers_close(struct timers *timers)
{
    struct timer *timer, *next;

    if (timers == NULL)
        return;
    HASH_ITER(hh, timers->all, timer, next)
    release(timer);
    for (; timers->spare != NULL; timers->spare = next) {
        next = timers->spare->next_spare;
        uv_close((uv_handle_t *)&timers->spare->handle, free_handle);
    }
    uv_close((uv_handle_t *)&timers->idle, free_handle);
}

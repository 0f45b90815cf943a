/* budget.h: limits the gets and puts that a node has in flight, across all of
 * its connections.
 *
 * A request's timeout starts when the program receives it. If too many start at
 * once, they all time out, and their retries add to the load. Excess commands
 * must therefore wait outside the program.
 *
 * The size of a get's reply is not known in advance, so the request limit is a
 * byte budget divided by the size of recent values. That estimate lags behind a
 * sudden burst, so the limit also ramps up gradually, like TCP slow start. */
#ifndef RUNTIME_BUDGET_H
#define RUNTIME_BUDGET_H

#include <stddef.h>
#include <stdint.h>

enum { BUDGET_REQUESTS_MAX = 128 };

struct budget {
    struct {
        uint64_t id, started_ms;
    } requests[BUDGET_REQUESTS_MAX]; /* oldest first */
    size_t count;
    size_t window;     /* the slow start limit on `count` */
    size_t value_size; /* a decaying maximum of the observed sizes */
    uint64_t large_ms; /* when a large size was last observed */
};

void budget_init(struct budget *budget);

/* Returns true if another request may start. */
bool budget_available(const struct budget *budget);

/* Returns the number of requests that one connection may start in its turn,
 * which is at least 1. Batching small requests saves system calls. */
size_t budget_quantum(const struct budget *budget);

/* Restarts slow start. Call this whenever no command is waiting. */
void budget_trim(struct budget *budget);

/* Charges a request to the budget until it is released or expires, even if its
 * client disconnects. Requires budget_available to be true. */
void budget_acquire(struct budget *budget, uint64_t id, uint64_t now_ms);

/* Releases a request's share of the budget. Ignores unknown or expired IDs. */
void budget_release(struct budget *budget, uint64_t id, bool succeeded);

/* Records the size of a command, a message or a reply. */
void budget_observe(struct budget *budget, size_t size, uint64_t now_ms);

/* Releases stuck requests, so that unavailable keys or a program that never
 * replies cannot block other requests. Call this periodically. */
void budget_expire(struct budget *budget, uint64_t now_ms);

#endif

#include "runtime/budget.h"

#include <assert.h>
#include <string.h>

enum {
    BUDGET_BYTES = 4 << 20, /* well below a peer's queue limit (peers.c) */
    LARGE_SIZE = BUDGET_BYTES / BUDGET_REQUESTS_MAX,
    BURST_MAX = 32, /* requests that may start before any of them completes */
    QUANTUM_MAX = 16,
    DECAY_DIVISOR = 16,
    /* The age at which a request is considered stuck. The threshold is higher
     * under load, when a request may just be queued behind large values. */
    STUCK_MS = 250,
    STUCK_UNDER_LOAD_MS = 4000,
    /* The node is considered under load for this long after it sees a large
     * value. */
    QUIET_MS = 1000,
};

void budget_init(struct budget *budget)
{
    *budget = (struct budget){.window = BURST_MAX};
}

bool budget_available(const struct budget *budget)
{
    return budget->count < budget->window &&
           budget->count * budget->value_size < BUDGET_BYTES;
}

size_t budget_quantum(const struct budget *budget)
{
    return budget->value_size > LARGE_SIZE ? 1 : QUANTUM_MAX;
}

void budget_trim(struct budget *budget)
{
    if (budget->window > budget->count + BURST_MAX)
        budget->window = budget->count + BURST_MAX;
}

void budget_acquire(struct budget *budget, uint64_t id, uint64_t now_ms)
{
    assert(budget_available(budget));
    budget->requests[budget->count].id = id;
    budget->requests[budget->count].started_ms = now_ms;
    budget->count++;
}

static void remove_request(struct budget *budget, size_t index)
{
    budget->count--;
    memmove(&budget->requests[index], &budget->requests[index + 1],
            (budget->count - index) * sizeof budget->requests[0]);
}

static void raise_limit(struct budget *budget)
{
    budget->value_size -= budget->value_size / DECAY_DIVISOR;
    if (budget->window < BUDGET_REQUESTS_MAX)
        budget->window++;
}

void budget_release(struct budget *budget, uint64_t id, bool succeeded)
{
    for (size_t i = 0; i < budget->count; i++) {
        if (budget->requests[i].id != id)
            continue;
        remove_request(budget, i);
        /* Raise the limit only on success, because a failure such as a timeout
         * may indicate overload. */
        if (succeeded)
            raise_limit(budget);
        return;
    }
}

void budget_observe(struct budget *budget, size_t size, uint64_t now_ms)
{
    if (budget->value_size < size)
        budget->value_size = size;
    if (size > LARGE_SIZE)
        budget->large_ms = now_ms;
}

void budget_expire(struct budget *budget, uint64_t now_ms)
{
    const bool under_load = now_ms - budget->large_ms < QUIET_MS;
    const uint64_t age_ms = under_load ? STUCK_UNDER_LOAD_MS : STUCK_MS;

    while (budget->count > 0 &&
           now_ms - budget->requests[0].started_ms >= age_ms) {
        remove_request(budget, 0);
        if (!under_load)
            raise_limit(budget);
    }
}

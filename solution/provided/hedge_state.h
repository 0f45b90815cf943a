/* hedge_state.h: the data structure of a hedge object.
 *
 * hedge_open, hedge_close, hedge_coordinator, hedge_latency and hedge_first are
 * provided along with this header. The last three only return fields. */
#ifndef HEDGE_STATE_H
#define HEDGE_STATE_H

#include "dynamo/hedge.h"

#include <stdbool.h>

/* The state of a read's request to one replica. */
struct hedge_attempt {
    uint32_t replica;
    bool sent, answered;
};

/* A read in progress. */
struct hedge_read {
    uint64_t number, start_us;
    uint64_t due_us; /* earliest time for the second request */
    struct hedge_attempt first, second;
    bool has_second;
    bool answered; /* true once either replica has replied */
    struct hedge_read *next;
};

struct hedge {
    struct hedge_config config;
    uint64_t next;            /* number of the next read */
    uint32_t credit;          /* initially 0 */
    struct hedge_read *reads; /* reads in progress, newest first */
    bool has_coordinator;
    uint32_t coordinator; /* valid only if has_coordinator is set */
    /* The results of hedge_latency and hedge_first. */
    struct histogram *latency, *first;
};

/* Adds a read to hedge->reads, and returns it, or NULL if out of memory. Its
 * first request counts as sent. The caller must set due_us. */
struct hedge_read *hedge_add_read(struct hedge *hedge, uint64_t now_us,
                                  const uint32_t *replicas, size_t count);

/* Returns the read with this number, or NULL if it is not in progress. */
struct hedge_read *hedge_find_read(struct hedge *hedge, uint64_t number);

/* Removes a read from hedge->reads and frees it. */
void hedge_end_read(struct hedge *hedge, struct hedge_read *read);

#endif

/* hedge.c: hedged reads, which query a second replica when the first is slow
 * (Dean and Barroso, 2013).
 * This is part D.
 *
 * The interface is specified in dynamo/hedge.h. */
#include "dynamo/hedge.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>

struct hedge {
    struct hedge_config config;
    // Add fields for the reads in progress and for the statistics.
};

int hedge_open(struct hedge **hedge, const struct hedge_config *config)
{
    (void)hedge;
    (void)config;
    return DYN_ETODO;
}

void hedge_close(struct hedge *hedge)
{
    (void)hedge;
}

int hedge_begin(struct hedge *hedge, uint64_t now_us, const uint32_t *replicas,
                size_t count, uint64_t *read)
{
    (void)hedge;
    (void)now_us;
    (void)replicas;
    (void)count;
    (void)read;
    return DYN_ETODO;
}

int hedge_due(struct hedge *hedge, uint64_t now_us, uint64_t *read,
              uint32_t *replica)
{
    (void)hedge;
    (void)now_us;
    (void)read;
    (void)replica;
    return DYN_ETODO;
}

int hedge_next(const struct hedge *hedge, uint64_t *at_us)
{
    (void)hedge;
    (void)at_us;
    return DYN_ETODO;
}

int hedge_answered(struct hedge *hedge, uint64_t read, uint32_t replica,
                   uint64_t now_us)
{
    (void)hedge;
    (void)read;
    (void)replica;
    (void)now_us;
    return DYN_ETODO;
}

int hedge_give_up(struct hedge *hedge, uint64_t read, uint64_t now_us)
{
    (void)hedge;
    (void)read;
    (void)now_us;
    return DYN_ETODO;
}

/* ---- Statistics ---- */

int hedge_coordinator(const struct hedge *hedge, uint32_t *replica)
{
    (void)hedge;
    (void)replica;
    return DYN_ETODO;
}

const struct histogram *hedge_latency(const struct hedge *hedge)
{
    (void)hedge;
    return NULL;
}

const struct histogram *hedge_first(const struct hedge *hedge)
{
    (void)hedge;
    return NULL;
}

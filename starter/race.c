/* race.c: a client with a custom strategy for deciding which replicas to query,
 * and when.
 * This is part H.
 *
 * The interface is specified in dynamo/race.h. */
#include "dynamo/race.h"

#include "dynamo/err.h"

struct race {
    // Add fields for the state of the nodes and the gets in progress.
    uint32_t nodes;
};

int race_open(struct race **race, uint32_t nodes)
{
    (void)race;
    (void)nodes;
    return DYN_ETODO;
}

void race_close(struct race *race)
{
    (void)race;
}

int race_begin(struct race *race, uint64_t now_us, uint64_t get,
               const uint32_t *nodes, size_t count)
{
    (void)race;
    (void)now_us;
    (void)get;
    (void)nodes;
    (void)count;
    return DYN_ETODO;
}

int race_ask(struct race *race, uint64_t now_us, uint64_t *get, uint32_t *node)
{
    (void)race;
    (void)now_us;
    (void)get;
    (void)node;
    return DYN_ETODO;
}

int race_next(const struct race *race, uint64_t *at_us)
{
    (void)race;
    (void)at_us;
    return DYN_ETODO;
}

int race_answered(struct race *race, uint64_t now_us, uint64_t get,
                  uint32_t node)
{
    (void)race;
    (void)now_us;
    (void)get;
    (void)node;
    return DYN_ETODO;
}

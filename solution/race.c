/* race.c: a client with a custom strategy for deciding which replicas to query,
 * and when.
 *
 * The interface is specified in dynamo/race.h. */
#include "dynamo/race.h"

#include "dynamo/err.h"
#include "dynamo/hedge.h"

#include <stdlib.h>

/* Each get goes to the replica with the fewest requests in flight. If that
 * replica takes longer than the 95th percentile, the get is hedged to the
 * replica with the second-lowest load. hedge.c numbers its reads in the same
 * way as the caller numbers gets, so no mapping is needed. */
struct race {
    struct hedge *hedge;
    uint32_t in_flight[RACE_NODES_MAX]; /* unanswered requests per node */
    /* True if `get` still has to be sent to node `first`. */
    bool first_pending;
    uint64_t get;
    uint32_t first;
};

int race_open(struct race **race, uint32_t nodes)
{
    const struct hedge_config config = {
        .per_million = 950000, .first_us = 10000, .budget = 100};
    struct race *created = calloc(1, sizeof *created);
    int rv;

    (void)nodes;
    if (created == NULL)
        return DYN_ENOMEM;
    rv = hedge_open(&created->hedge, &config);
    if (rv != DYN_OK) {
        free(created);
        return rv;
    }
    *race = created;
    return DYN_OK;
}

void race_close(struct race *race)
{
    if (race == NULL)
        return;
    hedge_close(race->hedge);
    free(race);
}

int race_begin(struct race *race, uint64_t now_us, uint64_t get,
               const uint32_t *nodes, size_t count)
{
    /* The least loaded replica and the runner-up. */
    uint32_t best[2] = {nodes[0], nodes[0]};
    uint64_t read;

    for (size_t i = 1; i < count; i++)
        if (race->in_flight[nodes[i]] < race->in_flight[best[0]]) {
            best[1] = best[0];
            best[0] = nodes[i];
        } else if (best[1] == best[0] ||
                   race->in_flight[nodes[i]] < race->in_flight[best[1]]) {
            best[1] = nodes[i];
        }
    race->first_pending = true;
    race->get = get;
    race->first = best[0];
    return hedge_begin(race->hedge, now_us, best, count > 1 ? 2 : 1, &read);
}

int race_ask(struct race *race, uint64_t now_us, uint64_t *get, uint32_t *node)
{
    if (race->first_pending) {
        race->first_pending = false;
        *get = race->get;
        *node = race->first;
    } else {
        const int rv = hedge_due(race->hedge, now_us, get, node);

        if (rv != DYN_OK)
            return rv;
    }
    race->in_flight[*node]++;
    return DYN_OK;
}

int race_next(const struct race *race, uint64_t *at_us)
{
    return hedge_next(race->hedge, at_us);
}

int race_answered(struct race *race, uint64_t now_us, uint64_t get,
                  uint32_t node)
{
    race->in_flight[node]--;
    return hedge_answered(race->hedge, get, node, now_us);
}

/* outage.c: a policy with no suspicions and no probes. It keeps a moving
 * average of each node's timely replies, and sends to the nodes that offer the
 * best chance for their cost. A node that it has avoided for a while gets a
 * spare copy of a request that it owns. */
#include "dynamo/outage.h"

#include "dynamo/err.h"

#include <stdlib.h>

enum { WINDOW = 3, RETRY_MS = 30, EXPLORE_MS = 150 }; /* WINDOW is in ticks */

struct outage {
    double failure_rate[OUTAGE_NODES];
    uint64_t used_ms[OUTAGE_NODES];
    /* Unanswered messages, by the tick in which they were sent. */
    int unanswered[WINDOW][OUTAGE_NODES];
    uint64_t expired_ms; /* the last call to expire */
};

static int *unanswered_at(struct outage *outage, uint64_t ms)
{
    return outage->unanswered[ms / OUTAGE_TICK_MS % WINDOW];
}

/* Counts the messages that are leaving the window as failures. */
static void expire(struct outage *outage, uint64_t now_ms)
{
    int *const unanswered = unanswered_at(outage, now_ms);

    if (outage->expired_ms == now_ms)
        return;
    outage->expired_ms = now_ms;
    for (node_id node = 0; node < OUTAGE_NODES; node++)
        for (; unanswered[node] > 0; unanswered[node]--)
            outage->failure_rate[node] = 0.4 * outage->failure_rate[node] + 0.6;
}

int outage_open(struct outage **outage)
{
    *outage = calloc(1, sizeof **outage);
    return *outage == NULL ? DYN_ENOMEM : DYN_OK;
}

void outage_close(struct outage *outage)
{
    free(outage);
}

/* Returns the position of the best node that has not been tried. */
static size_t best_of(const struct outage *outage,
                      const struct outage_request *request, const bool *tried)
{
    size_t best = OUTAGE_NODES;
    double lowest = 0;

    for (size_t i = 0; i < OUTAGE_NODES; i++) {
        const double penalty = outage->failure_rate[request->list[i].node] +
                               (i < OUTAGE_OWNERS ? 0 : 0.45);

        if (!tried[i] && (best == OUTAGE_NODES || penalty < lowest)) {
            best = i;
            lowest = penalty;
        }
    }
    return best;
}

int outage_send(struct outage *outage, uint64_t now_ms,
                const struct outage_request *request, node_id *nodes,
                size_t *count)
{
    const uint64_t age_ms = now_ms - request->begun_ms;
    bool tried[OUTAGE_NODES];
    int missing = OUTAGE_QUORUM;

    expire(outage, now_ms);
    *count = 0;
    if (age_ms != 0 && age_ms != RETRY_MS)
        return DYN_OK;
    for (size_t i = 0; i < OUTAGE_NODES; i++) {
        tried[i] = request->list[i].sends > 0;
        missing -= request->list[i].replied;
    }
    for (; missing > 0; missing--) {
        const size_t best = best_of(outage, request, tried);

        tried[best] = true;
        nodes[(*count)++] = request->list[best].node;
    }
    for (size_t i = 0; i < OUTAGE_OWNERS; i++)
        if (!tried[i] &&
            now_ms - outage->used_ms[request->list[i].node] >= EXPLORE_MS)
            nodes[(*count)++] = request->list[i].node;
    for (size_t i = 0; i < *count; i++) {
        outage->used_ms[nodes[i]] = now_ms;
        unanswered_at(outage, now_ms)[nodes[i]]++;
    }
    return DYN_OK;
}

int outage_probe(struct outage *outage, uint64_t now_ms, node_id *nodes,
                 size_t *count)
{
    (void)outage, (void)now_ms, (void)nodes;
    *count = 0;
    return DYN_OK;
}

int outage_heard(struct outage *outage, uint64_t now_ms, node_id node,
                 uint64_t sent_ms)
{
    if (now_ms - sent_ms <= WINDOW * OUTAGE_TICK_MS) {
        unanswered_at(outage, sent_ms)[node]--;
        outage->failure_rate[node] *= 0.4;
    }
    return DYN_OK;
}

/* outage.c: a coordinator policy that decides where to send each put while
 * nodes fail.
 *
 * The interface is specified in dynamo/outage.h. */
#include "dynamo/outage.h"

#include "dynamo/err.h"

#include <stdlib.h>

/* A request goes to just enough unsuspected nodes for a quorum, in preference
 * order. A message that times out is replaced by one to the next node. Only a
 * timely reply clears a suspicion, because a slow node is as useless as a
 * crashed one. */
enum { TIMEOUT_MS = 30, PROBE_INTERVAL_MS = 250 };

struct outage {
    struct peer {
        bool waiting;      /* for a timely reply */
        uint64_t since_ms; /* when the wait began */
        uint64_t sent_ms;  /* when the last message was sent */
    } peers[OUTAGE_NODES];
};

static bool suspected(const struct peer *peer, uint64_t now_ms)
{
    return peer->waiting && now_ms - peer->since_ms >= TIMEOUT_MS;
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

int outage_send(struct outage *outage, uint64_t now_ms,
                const struct outage_request *request, node_id *nodes,
                size_t *count)
{
    const struct outage_replica *const list = request->list;
    size_t expected = 0; /* replies that have arrived or may still arrive */

    for (size_t i = 0; i < OUTAGE_NODES; i++)
        expected += list[i].replied || (list[i].sends > 0 &&
                                        now_ms - list[i].sent_ms < TIMEOUT_MS);
    *count = 0;
    for (size_t i = 0; i < OUTAGE_NODES && expected < OUTAGE_QUORUM; i++) {
        struct peer *const peer = &outage->peers[list[i].node];

        if (list[i].sends > 0 || suspected(peer, now_ms))
            continue;
        if (!peer->waiting)
            peer->since_ms = now_ms;
        peer->waiting = true;
        peer->sent_ms = now_ms;
        nodes[(*count)++] = list[i].node;
        expected++;
    }
    return DYN_OK;
}

int outage_probe(struct outage *outage, uint64_t now_ms, node_id *nodes,
                 size_t *count)
{
    *count = 0;
    for (node_id node = 0; node < OUTAGE_NODES; node++) {
        struct peer *const peer = &outage->peers[node];

        if (suspected(peer, now_ms) &&
            now_ms - peer->sent_ms >= PROBE_INTERVAL_MS) {
            peer->sent_ms = now_ms;
            nodes[(*count)++] = node;
        }
    }
    return DYN_OK;
}

int outage_heard(struct outage *outage, uint64_t now_ms, node_id node,
                 uint64_t sent_ms)
{
    if (now_ms - sent_ms <= TIMEOUT_MS)
        outage->peers[node].waiting = false;
    return DYN_OK;
}

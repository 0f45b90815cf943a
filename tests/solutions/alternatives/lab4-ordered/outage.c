/* outage.c: a policy that is built on detector.h. It sends each request to all
 * unsuspected owners at once, and relies on that redundancy instead of on early
 * retries. */
#include "dynamo/outage.h"

#include "dynamo/detector.h"
#include "dynamo/err.h"

#include <stdlib.h>

enum { TIMEOUT_MS = 30 };

struct outage {
    struct detector *detector;
};

int outage_open(struct outage **outage)
{
    const struct detector_config config = {
        .patience_ms = TIMEOUT_MS, .probe_ms = 100, .probe_most_ms = 400};
    struct outage *created = malloc(sizeof *created);
    int rv;

    if (created == NULL)
        return DYN_ENOMEM;
    rv = detector_open(&created->detector, &config);
    if (rv != DYN_OK) {
        free(created);
        return rv;
    }
    *outage = created;
    return DYN_OK;
}

void outage_close(struct outage *outage)
{
    if (outage != NULL)
        detector_close(outage->detector);
    free(outage);
}

int outage_send(struct outage *outage, uint64_t now_ms,
                const struct outage_request *request, node_id *nodes,
                size_t *count)
{
    const bool is_new = now_ms == request->begun_ms;
    size_t targets = 0;
    int rv = DYN_OK;

    *count = 0;
    if (!is_new && now_ms != request->begun_ms + TIMEOUT_MS)
        return DYN_OK;
    for (size_t i = 0; i < OUTAGE_NODES; i++)
        targets += request->list[i].replied;
    for (size_t i = 0; i < OUTAGE_NODES && rv == DYN_OK; i++) {
        const struct outage_replica *replica = &request->list[i];

        if (i >= OUTAGE_OWNERS && targets >= OUTAGE_QUORUM)
            break;
        if (replica->sends > 0 ||
            detector_suspects(outage->detector, replica->node, now_ms))
            continue;
        nodes[(*count)++] = replica->node;
        targets++;
        rv = detector_asked(outage->detector, replica->node, now_ms);
    }
    return rv;
}

int outage_probe(struct outage *outage, uint64_t now_ms, node_id *nodes,
                 size_t *count)
{
    return detector_due(outage->detector, now_ms, nodes, OUTAGE_NODES, count);
}

int outage_heard(struct outage *outage, uint64_t now_ms, node_id node,
                 uint64_t sent_ms)
{
    if (now_ms - sent_ms > TIMEOUT_MS)
        return DYN_OK;
    return detector_heard(outage->detector, node, now_ms);
}

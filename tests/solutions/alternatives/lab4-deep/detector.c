/* detector.c: an adaptive failure detector. It estimates each node's response
 * time, as TCP does for its retransmission timeout, and derives the node's
 * timeout from that estimate. */
#include "dynamo/detector.h"

#include "dynamo/err.h"

#include <stdlib.h>
#include <string.h>

enum { DEVIATIONS = 4, OLD_MEAN = 7, OLD_DEVIATION = 3, PARTS = 64 };

/* A node that has been contacted at least once. `mean` and `deviation` are in
 * units of 1/PARTS ms. */
struct known {
    node_id node;
    bool measured, silent;
    uint64_t mean, deviation;
    uint64_t asked_ms, suspected_ms, probe_ms, pause_ms;
};

struct detector {
    struct detector_config config;
    struct known *known; /* sorted by node ID */
    size_t count, room;
};

static bool is_legal(uint32_t ms)
{
    return ms > 0 && ms <= DETECTOR_MS_MAX;
}

int detector_open(struct detector **detector,
                  const struct detector_config *config)
{
    struct detector *made;

    if (detector == NULL || config == NULL || !is_legal(config->patience_ms) ||
        !is_legal(config->probe_ms) || !is_legal(config->probe_most_ms) ||
        config->probe_ms > config->probe_most_ms)
        return DYN_EINVAL;
    made = calloc(1, sizeof *made);
    if (made == NULL)
        return DYN_ENOMEM;
    made->config = *config;
    *detector = made;
    return DYN_OK;
}

void detector_close(struct detector *detector)
{
    if (detector == NULL)
        return;
    free(detector->known);
    free(detector);
}

/* Returns the index of the first entry whose ID is not less than `node`. */
static size_t place_of(const struct detector *detector, node_id node)
{
    size_t low = 0, high = detector->count;

    while (low < high) {
        const size_t middle = low + (high - low) / 2;

        if (detector->known[middle].node < node)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static struct known *find(const struct detector *detector, node_id node)
{
    const size_t at = place_of(detector, node);

    return at < detector->count && detector->known[at].node == node
               ? &detector->known[at]
               : NULL;
}

static struct known *add(struct detector *detector, node_id node)
{
    const size_t at = place_of(detector, node);

    if (detector->count == detector->room) {
        const size_t room = 2 * detector->room + 4;
        struct known *const more =
            realloc(detector->known, room * sizeof *more);

        if (more == NULL)
            return NULL;
        detector->known = more;
        detector->room = room;
    }
    memmove(&detector->known[at + 1], &detector->known[at],
            (detector->count - at) * sizeof *detector->known);
    detector->count++;
    detector->known[at] = (struct known){.node = node};
    return &detector->known[at];
}

static uint64_t patience_for(const struct detector *detector,
                             const struct known *known)
{
    const uint64_t least = detector->config.patience_ms,
                   most = least * DETECTOR_PATIENCE_MOST,
                   fits = (known->mean + DEVIATIONS * known->deviation) / PARTS;

    return fits < least ? least : fits > most ? most : fits;
}

static uint64_t twice(const struct detector *detector, uint64_t pause_ms)
{
    const uint64_t most = detector->config.probe_most_ms;

    return 2 * pause_ms < most ? 2 * pause_ms : most;
}

int detector_asked(struct detector *detector, node_id node, uint64_t now_ms)
{
    struct known *known;

    if (detector == NULL)
        return DYN_EINVAL;
    known = find(detector, node);
    if (known == NULL)
        known = add(detector, node);
    if (known == NULL)
        return DYN_ENOMEM;
    if (known->silent)
        return DYN_OK;
    known->silent = true;
    known->asked_ms = now_ms;
    known->suspected_ms = now_ms + patience_for(detector, known);
    known->probe_ms = known->suspected_ms + detector->config.probe_ms;
    known->pause_ms = twice(detector, detector->config.probe_ms);
    return DYN_OK;
}

/* Updates a node's response time estimate. The sample is capped so that one
 * long outage does not inflate the timeout for a long time. */
static void learn(const struct detector *detector, struct known *known,
                  uint64_t took_ms)
{
    const uint64_t most =
        (uint64_t)detector->config.patience_ms * DETECTOR_PATIENCE_MOST;
    const uint64_t took = (took_ms < most ? took_ms : most) * PARTS;
    const uint64_t off =
        took > known->mean ? took - known->mean : known->mean - took;

    if (known->measured) {
        known->deviation =
            (OLD_DEVIATION * known->deviation + off) / (OLD_DEVIATION + 1);
        known->mean = (OLD_MEAN * known->mean + took) / (OLD_MEAN + 1);
    } else {
        known->deviation = took / 2;
        known->mean = took;
    }
    known->measured = true;
}

int detector_heard(struct detector *detector, node_id node, uint64_t now_ms)
{
    struct known *known;

    if (detector == NULL)
        return DYN_EINVAL;
    known = find(detector, node);
    if (known != NULL && known->silent) {
        known->silent = false;
        learn(detector, known, now_ms - known->asked_ms);
    }
    return DYN_OK;
}

bool detector_suspects(const struct detector *detector, node_id node,
                       uint64_t now_ms)
{
    const struct known *const known =
        detector == NULL ? NULL : find(detector, node);

    return known != NULL && known->silent && now_ms >= known->suspected_ms;
}

int detector_due(struct detector *detector, uint64_t now_ms, node_id *nodes,
                 size_t capacity, size_t *count)
{
    if (detector == NULL || nodes == NULL || count == NULL || capacity == 0)
        return DYN_EINVAL;
    *count = 0;
    for (size_t i = 0; i < detector->count && *count < capacity; i++) {
        struct known *const known = &detector->known[i];

        if (!known->silent || now_ms < known->probe_ms)
            continue;
        nodes[(*count)++] = known->node;
        known->probe_ms = now_ms + known->pause_ms;
        known->pause_ms = twice(detector, known->pause_ms);
    }
    return DYN_OK;
}

int detector_next(const struct detector *detector, uint64_t *at_ms)
{
    const struct known *first = NULL;

    if (detector == NULL || at_ms == NULL)
        return DYN_EINVAL;
    for (size_t i = 0; i < detector->count; i++) {
        const struct known *const known = &detector->known[i];

        if (known->silent &&
            (first == NULL || known->probe_ms < first->probe_ms))
            first = known;
    }
    if (first == NULL)
        return DYN_ENOENT;
    *at_ms = first->probe_ms;
    return DYN_OK;
}

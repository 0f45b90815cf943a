#include "runtime/config_limits.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

bool config_ring_is_invalid(const struct config *config, char *why,
                            size_t capacity)
{
    const struct ring_config *const ring = &config->ring;
    uint64_t total = 0, min = RING_WEIGHT_MAX, max = 1;

    for (size_t i = 0; i < config->member_count; i++) {
        const uint64_t weight =
            config->weights != NULL ? config->weights[i] : 1;

        assert(weight >= 1);
        total += weight;
        min = weight < min ? weight : min;
        max = weight > max ? weight : max;
    }
    if (ring->strategy != RING_PARTITIONS &&
        ring->tokens * max > RING_TOKENS_MAX)
        snprintf(
            why, capacity,
            "a node would have more than %u tokens; reduce tokens or weights",
            RING_TOKENS_MAX);
    else if (ring->strategy == RING_PARTITIONS &&
             ring->partitions * min < total)
        snprintf(why, capacity,
                 "every node needs a partition, so partitions must be at least "
                 "%" PRIu64,
                 (total + min - 1) / min);
    else
        return false;
    return true;
}

bool config_masking_is_invalid(const struct config *config, char *why,
                               size_t capacity)
{
    const uint64_t n = config->n, r = config->r, w = config->w, f = config->f;

    if (r + w >= n + 2 * f + 1 && r + f <= n && w + f <= n)
        return false;
    snprintf(
        why, capacity,
        "masking quorums need r + w - n >= 2f + 1, r <= n - f and w <= n - f, "
        "but n is %u, r is %u, w is %u and f is %u",
        config->n, config->r, config->w, config->f);
    return true;
}

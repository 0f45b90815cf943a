/* ring_measures.c: metrics for load balance and for the data that a membership
 * change moves (section 6.2). */
#include "ring_parts.h"

#include "dynamo/err.h"

#include <stdlib.h>

/* Returns the fraction of the ring between token `index` and the previous
 * token. */
static double token_width(const struct ring *ring, size_t index)
{
    size_t last = ring->token_count - 1;
    struct position to = ring->tokens[index].at;
    struct position from = ring->tokens[index > 0 ? index - 1 : last].at;
    uint64_t hi = to.hi - from.hi - (to.lo < from.lo), lo = to.lo - from.lo;

    /* The two tokens share a position. The arc is empty, unless all tokens
     * share that position, in which case token 0 covers the whole ring. */
    if (hi == 0 && lo == 0)
        return index == 0 ? 1.0 : 0.0;
    return ((double)hi + (double)lo * 0x1p-64) * 0x1p-64;
}

/* @starter
@end */

int ring_shares(const struct ring *ring, size_t n, double *shares,
                size_t capacity)
{
    /* @solution */
    node_id *list;
    bool partitions;
    size_t arcs;

    /* @provided */
    if (ring == NULL || n == 0 || (shares == NULL && capacity > 0))
        return DYN_EINVAL;

    /* @solution */
    if (n > ring->member_count || ring->member_count > capacity)
        return DYN_ERANGE;
    list = malloc(n * sizeof *list);
    if (list == NULL)
        return DYN_ENOMEM;
    for (size_t i = 0; i < ring->member_count; i++)
        shares[i] = 0;
    partitions = ring->config.strategy == RING_TOKENS_PARTITIONS;
    /* All positions in an arc have the same preference list, so one lookup per
     * arc is enough. */
    arcs = partitions ? ring->config.partitions : ring->token_count;
    for (size_t a = 0; a < arcs; a++) {
        struct position at;
        double width;

        if (partitions) {
            at = (struct position){((2 * a + 1) << 31) / arcs << 32, 0};
            width = 1.0 / (double)arcs;
        } else {
            at = ring->tokens[a].at;
            width = token_width(ring, a);
        }
        if (width == 0)
            continue;
        ring_preference_list(ring, at, n, list);
        for (size_t k = 0; k < n; k++)
            shares[member_rank(ring, list[k])] += width;
    }
    free(list);
    return DYN_OK;
    /* @starter
    (void)ring;
    (void)n;
    (void)shares;
    (void)capacity;
    return DYN_ETODO;
    @end */
}

size_t ring_metadata(const struct ring *ring)
{
    /* @provided */
    if (ring == NULL)
        return 0;

    /* @solution */
    return ring->config.strategy == RING_PARTITIONS ? ring->config.partitions
                                                    : ring->token_count;
    /* @starter
    (void)ring;
    return 0;
    @end */
}

int ring_moved(const struct ring *before, const struct ring *after, size_t n,
               const struct position *keys, size_t count,
               struct ring_moved *moved)
{
    /* @solution */
    struct ring_moved sum = {0, 0};
    node_id *lists;

    /* @provided */
    if (before == NULL || after == NULL || moved == NULL || n == 0 ||
        (keys == NULL && count > 0))
        return DYN_EINVAL;

    /* @solution */
    if (n > before->member_count || n > after->member_count)
        return DYN_ERANGE;
    lists = malloc(2 * n * sizeof *lists);
    if (lists == NULL)
        return DYN_ENOMEM;
    for (size_t i = 0; i < count; i++) {
        size_t new_copies = 0;

        ring_preference_list(before, keys[i], n, lists);
        ring_preference_list(after, keys[i], n, lists + n);
        for (size_t a = n; a < 2 * n; a++) {
            size_t b = 0;

            while (b < n && lists[b] != lists[a])
                b++;
            new_copies += b == n;
        }
        sum.copies += new_copies;
        sum.keys += new_copies > 0;
    }
    free(lists);
    *moved = sum;
    return DYN_OK;
    /* @starter
    (void)before;
    (void)after;
    (void)n;
    (void)keys;
    (void)count;
    (void)moved;
    return DYN_ETODO;
    @end */
}

double load_efficiency(const double *loads, size_t count)
{
    /* @solution */
    double sum = 0, hottest = 0;

    /* @provided */
    if (loads == NULL && count > 0)
        return 0;

    /* @solution */
    for (size_t i = 0; i < count; i++) {
        sum += loads[i];
        if (loads[i] > hottest)
            hottest = loads[i];
    }
    return hottest > 0 ? sum / (double)count / hottest : 1.0;
    /* @starter
    (void)loads;
    (void)count;
    return 0;
    @end */
}

double load_imbalance(const double *loads, size_t count, double threshold)
{
    /* @solution */
    double sum = 0, mean;
    size_t imbalanced = 0;

    /* @provided */
    if (loads == NULL)
        return 0;

    /* @solution */
    for (size_t i = 0; i < count; i++)
        sum += loads[i];
    if (count == 0 || sum == 0)
        return 0;
    mean = sum / (double)count;
    for (size_t i = 0; i < count; i++) {
        double deviation = loads[i] > mean ? loads[i] - mean : mean - loads[i];

        imbalanced += deviation >= threshold * mean;
    }
    return (double)imbalanced / (double)count;
    /* @starter
    (void)loads;
    (void)count;
    (void)threshold;
    return 0;
    @end */
}

/* ring_support.c: implements ring_support.h. */
#include "ring_support.h"

#include "dynamo/err.h"

#include <stdlib.h>
#include <string.h>

size_t ring_member_index(const struct ring_member_list *list, node_id node)
{
    size_t low = 0, high = list->count;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (list->items[middle].node < node)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

bool ring_is_member(const struct ring_member_list *list, node_id node)
{
    size_t index = ring_member_index(list, node);

    return index < list->count && list->items[index].node == node;
}

int ring_member_add(struct ring_member_list *list, node_id node,
                    uint32_t weight)
{
    size_t index = ring_member_index(list, node);

    if (list->count == list->capacity) {
        size_t capacity = 2 * list->capacity + 1;
        struct ring_member *items =
            realloc(list->items, capacity * sizeof *items);

        if (items == NULL)
            return DYN_ENOMEM;
        list->items = items;
        list->capacity = capacity;
    }
    memmove(list->items + index + 1, list->items + index,
            (list->count - index) * sizeof *list->items);
    list->items[index] = (struct ring_member){node, weight};
    list->count++;
    list->total_weight += weight;
    return DYN_OK;
}

uint32_t ring_member_remove(struct ring_member_list *list, node_id node)
{
    size_t index = ring_member_index(list, node);
    uint32_t weight;

    if (!ring_is_member(list, node))
        return 0;
    weight = list->items[index].weight;
    list->count--;
    list->total_weight -= weight;
    memmove(list->items + index, list->items + index + 1,
            (list->count - index) * sizeof *list->items);
    return weight;
}

bool ring_config_is_valid(const struct ring_config *config)
{
    bool tokens_valid =
        config->tokens >= 1 && config->tokens <= RING_TOKENS_MAX;
    bool partitions_valid =
        config->partitions >= 1 && config->partitions <= RING_PARTITIONS_MAX;

    switch (config->strategy) {
    case RING_TOKENS:
        return tokens_valid;
    case RING_TOKENS_PARTITIONS:
        return tokens_valid && partitions_valid;
    case RING_PARTITIONS:
        return partitions_valid;
    }
    return false;
}

/* ---- Part B: partitions ---- */

void ring_random_order(struct prng *prng, uint32_t *order, size_t count)
{
    for (size_t i = 0; i < count; i++)
        order[i] = (uint32_t)i;
    /* Fisher-Yates shuffle. */
    for (size_t i = count; i > 1; i--) {
        size_t j = prng_below(prng, i);
        uint32_t swap = order[i - 1];

        order[i - 1] = order[j];
        order[j] = swap;
    }
}

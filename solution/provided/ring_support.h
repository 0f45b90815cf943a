/* ring_support.h: a sorted member list and two small helpers for ring.c. */
#ifndef RING_SUPPORT_H
#define RING_SUPPORT_H

#include "dynamo/prng.h"
#include "dynamo/ring.h"

#include <stdbool.h>

struct ring_member {
    node_id node;
    uint32_t weight;
};

/* A zeroed struct is an empty list. Modify it only through the functions below,
 * and free `items` when you are done with it. */
struct ring_member_list {
    struct ring_member *items; /* sorted by node ID */
    size_t count, capacity;
    uint64_t total_weight;
};

bool ring_is_member(const struct ring_member_list *list, node_id node);

/* Returns the index of `node` in `items`, or the index at which it would be
 * inserted. */
size_t ring_member_index(const struct ring_member_list *list, node_id node);

/* Adds a node that is not in the list yet. Returns DYN_OK, or DYN_ENOMEM with
 * the list unchanged. Undoing a removal never fails. */
int ring_member_add(struct ring_member_list *list, node_id node,
                    uint32_t weight);

/* Removes a node and returns its weight, or 0 if it was not in the list. */
uint32_t ring_member_remove(struct ring_member_list *list, node_id node);

/* Returns true if the strategy is known and its settings are in range. */
bool ring_config_is_valid(const struct ring_config *config);

/* Fills order[] with a random permutation of 0 .. count - 1. */
void ring_random_order(struct prng *prng, uint32_t *order, size_t count);

#endif

/* ring.c: consistent hashing with virtual nodes (tokens), partitions and
 * preference lists.
 *
 * The interface is specified in dynamo/ring.h. */
#include "dynamo/ring.h"

#include "ring_support.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"
#include "dynamo/hash.h"
#include "dynamo/prng.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

/* A virtual node (section 4.2). */
struct token {
    struct position at;
    node_id node;
};

struct ring {
    struct ring_config config;
    struct ring_member_list members;
    struct token *tokens; /* sorted by position, then by node ID */
    size_t token_count;
};

/* Part B defines these functions for strategies 2 and 3. */
static struct position partition_end(const struct ring *ring,
                                     struct position position);
static int join_partitions(struct ring *ring, node_id node, uint32_t weight);
static int leave_partitions(struct ring *ring, node_id node);

/* ---- Part A: tokens and preference lists ---- */

struct position ring_position(struct slice key)
{
    (void)key;
    return (struct position){0, DYN_ETODO};
}

struct position ring_token(uint64_t seed, node_id node, uint32_t index)
{
    (void)seed, (void)node, (void)index;
    return (struct position){0, DYN_ETODO};
}

int ring_open(struct ring **ring, const struct ring_config *config)
{
    (void)ring, (void)config;
    return DYN_ETODO;
}

void ring_close(struct ring *ring)
{
    (void)ring;
}

int ring_join(struct ring *ring, node_id node, uint32_t weight)
{
    if (ring_is_member(&ring->members, node))
        return DYN_EEXIST;
    if (ring->config.strategy == RING_PARTITIONS)
        return join_partitions(ring, node, weight);
    // Handle strategies 1 and 2 here.
    return DYN_ETODO;
}

int ring_join_at(struct ring *ring, node_id node, const struct position *tokens,
                 size_t count)
{
    (void)ring, (void)node, (void)tokens, (void)count;
    return DYN_ETODO;
}

int ring_leave(struct ring *ring, node_id node)
{
    if (!ring_is_member(&ring->members, node))
        return DYN_ENOENT;
    if (ring->config.strategy == RING_PARTITIONS)
        return leave_partitions(ring, node);
    // Handle strategies 1 and 2 here.
    return DYN_ETODO;
}

size_t ring_members(const struct ring *ring, node_id *nodes, size_t capacity)
{
    (void)ring, (void)nodes, (void)capacity;
    return 0;
}

int ring_lookup(const struct ring *ring, struct position position,
                node_id *node)
{
    (void)ring, (void)position, (void)node;
    return DYN_ETODO;
}

int ring_preference_list(const struct ring *ring, struct position position,
                         size_t n, node_id *list)
{
    if (ring->config.strategy == RING_TOKENS_PARTITIONS)
        position = partition_end(ring, position);
    // Walk the ring from `position`.
    (void)position, (void)n, (void)list;
    return DYN_ETODO;
}

int ring_successors(const struct ring *ring, struct position position,
                    size_t skip, size_t capacity, node_id *list, size_t *count)
{
    (void)ring, (void)position, (void)skip, (void)capacity, (void)list,
        (void)count;
    return DYN_ETODO;
}

/* This function is optional, and no test calls it. */
int ring_list_across_places(const struct ring *ring, struct position position,
                            size_t n, const uint32_t *places, size_t count,
                            node_id *list)
{
    (void)ring, (void)position, (void)n, (void)places, (void)count, (void)list;
    return DYN_ETODO;
}

/* ---- Part B: partitions ---- */

/* Returns the end of the partition that contains `position`. */
static struct position partition_end(const struct ring *ring,
                                     struct position position)
{
    (void)ring;
    return position;
}

/* Adds a new member to a strategy 3 ring, and assigns partitions to it. */
static int join_partitions(struct ring *ring, node_id node, uint32_t weight)
{
    (void)ring, (void)node, (void)weight;
    return DYN_ETODO;
}

/* Removes a member from a strategy 3 ring, and reassigns its partitions. */
static int leave_partitions(struct ring *ring, node_id node)
{
    (void)ring, (void)node;
    return DYN_ETODO;
}

int ring_partition(const struct ring *ring, struct position position,
                   uint32_t *partition)
{
    (void)ring, (void)position, (void)partition;
    return DYN_ETODO;
}

int ring_owner(const struct ring *ring, uint32_t partition, node_id *node)
{
    (void)ring, (void)partition, (void)node;
    return DYN_ETODO;
}

int ring_encode(const struct ring *ring, uint8_t *bytes, size_t capacity,
                size_t *length)
{
    (void)ring, (void)bytes, (void)capacity, (void)length;
    return DYN_ETODO;
}

int ring_decode(struct ring **ring, const uint8_t *bytes, size_t length)
{
    (void)ring, (void)bytes, (void)length;
    return DYN_ETODO;
}

/* ---- Part C: load and churn metrics ---- */

int ring_shares(const struct ring *ring, size_t n, double *shares,
                size_t capacity)
{
    (void)ring, (void)n, (void)shares, (void)capacity;
    return DYN_ETODO;
}

size_t ring_metadata(const struct ring *ring)
{
    (void)ring;
    return DYN_ETODO;
}

int ring_moved(const struct ring *before, const struct ring *after, size_t n,
               const struct position *keys, size_t count,
               struct ring_moved *moved)
{
    (void)before, (void)after, (void)n, (void)keys, (void)count, (void)moved;
    return DYN_ETODO;
}

double load_efficiency(const double *loads, size_t count)
{
    (void)loads, (void)count;
    return DYN_ETODO;
}

double load_imbalance(const double *loads, size_t count, double threshold)
{
    (void)loads, (void)count, (void)threshold;
    return DYN_ETODO;
}

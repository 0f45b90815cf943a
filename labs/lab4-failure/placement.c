#include "placement.h"

#include "dynamo/err.h"
#include "dynamo/setup.h"
#include "node_common.h"

#include <assert.h>
#include <stdlib.h>

node_id *lab4_alloc_node_list(const struct config *config)
{
    return calloc(config->member_count + 1, sizeof(node_id));
}

int lab4_placement_init(struct placement *placement,
                        const struct config *config)
{
    assert(config->n <= config->first && config->first <= config->member_count);
    *placement = (struct placement){.config = config,
                                    .owners = lab4_alloc_node_list(config)};
    return placement->owners == NULL ? DYN_ENOMEM : DYN_OK;
}

void lab4_placement_close(struct placement *placement)
{
    close_ring(placement->ring);
    free(placement->owners);
}

int lab4_placement_build_seed_ring(const struct placement *placement,
                                   struct ring **ring)
{
    const struct config *const config = placement->config;
    struct ring *result = NULL;
    int rv = ring_open(&result, &config->ring);

    for (size_t i = 0; rv == DYN_OK && i < config->first; i++)
        rv = setup_join(result, config, i);
    if (rv == DYN_OK)
        *ring = result;
    else
        close_ring(result);
    return rv;
}

struct ring *lab4_placement_set_ring(struct placement *placement,
                                     struct ring *ring)
{
    struct ring *const previous = placement->ring;

    placement->ring = ring;
    return previous;
}

int lab4_placement_find_owners(const struct placement *placement,
                               struct slice key, node_id *owners)
{
    return ring_preference_list(placement->ring, ring_position(key),
                                placement->config->n, owners);
}

bool lab4_placement_is_owner(struct placement *placement, node_id node,
                             struct slice key)
{
    if (lab4_placement_find_owners(placement, key, placement->owners) != DYN_OK)
        return false;
    for (uint32_t i = 0; i < placement->config->n; i++)
        if (placement->owners[i] == node)
            return true;
    return false;
}

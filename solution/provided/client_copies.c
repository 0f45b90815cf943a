/* client_copies.c: implements client_copies.h. The arrays of each copy are
 * stored directly after its struct. */
#include "client_copies.h"

#include <stdlib.h>
#include <string.h>

struct client_config *client_copy_config(const struct client_config *config)
{
    const size_t seeds_size = config->seed_count * sizeof(node_id);
    struct client_config *const copy = malloc(sizeof *copy + seeds_size);

    if (copy == NULL)
        return NULL;
    *copy = *config;
    copy->seeds = memcpy(copy + 1, config->seeds, seeds_size);
    return copy;
}

struct client_view *client_copy_view(const struct client_view *view)
{
    const size_t nodes_size = view->count * sizeof(node_id);
    const size_t replicas_size = sizeof(node_id) * view->partitions * view->n;
    struct client_view *const copy =
        malloc(sizeof *copy + nodes_size + replicas_size);
    node_id *arrays;

    if (copy == NULL)
        return NULL;
    *copy = *view;
    arrays = (node_id *)(copy + 1);
    copy->nodes = memcpy(arrays, view->nodes, nodes_size);
    copy->replicas =
        memcpy(arrays + view->count, view->replicas, replicas_size);
    return copy;
}

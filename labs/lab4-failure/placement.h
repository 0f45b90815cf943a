/* placement.h: the ring that this node currently uses to place keys. */
#ifndef LAB4_PLACEMENT_H
#define LAB4_PLACEMENT_H

#include "dynamo/program.h"
#include "dynamo/ring.h"

struct placement {
    const struct config *config;
    struct ring *ring; /* NULL until the first lab4_placement_set_ring */
    node_id *owners;   /* the owners found by lab4_placement_is_owner */
};

/* Allocates an array that can hold every node of the configuration. Returns
 * NULL if memory runs out. */
node_id *lab4_alloc_node_list(const struct config *config);

/* Returns DYN_OK or DYN_ENOMEM. `config` must outlive the placement. */
int lab4_placement_init(struct placement *placement,
                        const struct config *config);
void lab4_placement_close(struct placement *placement);

/* Builds a ring of the seed nodes, the initial members of the cluster. The
 * caller owns the result. */
int lab4_placement_build_seed_ring(const struct placement *placement,
                                   struct ring **ring);

/* Takes ownership of `ring`, and returns the previous ring or NULL. The caller
 * must close the result. */
struct ring *lab4_placement_set_ring(struct placement *placement,
                                     struct ring *ring);

/* Writes the N owners of a key to owners[], in preference list order. */
int lab4_placement_find_owners(const struct placement *placement,
                               struct slice key, node_id *owners);

/* Returns true if `node` is an owner of the key, and false if it is not or if
 * the lookup fails. A successful lookup leaves all N owners in
 * placement->owners. */
bool lab4_placement_is_owner(struct placement *placement, node_id node,
                             struct slice key);

#endif

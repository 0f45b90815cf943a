/* linked_code.h: what a standalone node knows about the labs' code that it is
 * linked with. Nodes that run this code in a host, as all graded ones do, have
 * no such access. */
#ifndef BASE_LINKED_CODE_H
#define BASE_LINKED_CODE_H

#include "dynamo/program.h"
#include "dynamo/ring.h"

#include <stdbool.h>

/* Direct access to the replica of a "dynamo" node. */
struct replica_access {
    /* Like coordinator_next and coordinator_merge (surroundings.h). */
    int (*next)(struct node *node, struct env *env, struct slice after,
                struct slice *key, struct slice *set);
    int (*merge)(struct node *node, struct env *env, struct slice key,
                 struct slice set);
    /* Returns true if merging `other` into `set` would change nothing. */
    bool (*includes)(struct node *node, struct slice set, struct slice other);
    bool (*is_owner)(struct node *node, node_id id, struct slice key);
    bool (*is_member)(struct node *node, node_id id);
};

extern const struct replica_access lab4_replica_access;

struct linked_code {
    /* setup_ring, and functions of ring.h. */
    int (*open_ring)(struct ring **ring, const struct config *config);
    void (*close_ring)(struct ring *ring);
    struct position (*position)(struct slice key);
    int (*preference_list)(const struct ring *ring, struct position position,
                           size_t n, node_id *list);

    /* NULL without the program "dynamo". */
    const struct replica_access *replica;
    /* Identifies the source code of anti-entropy. */
    const char *antientropy_id;
};

#endif

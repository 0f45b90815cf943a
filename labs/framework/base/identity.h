/* identity.h: how the runtime gives the "dynamo" program identifiers that no
 * other copy of its data has used (runtime/incarnation.h). Graded tests never
 * call these functions.
 *
 * The functions are weak symbols. The first is NULL in a node without lab 4's
 * program, and the second if the coordinator does not use the library. */
#ifndef BASE_IDENTITY_H
#define BASE_IDENTITY_H

#include "dynamo/program.h"

struct identity {
    node_id actor;            /* the first actor ID (handoff.h) */
    uint64_t first_operation; /* no later operation may have a lower number */
    bool is_new; /* false if the store has the actor ID's latest generation */
};

/* Switches an open node to `identity`. Like a handler, this records its effects
 * in `env`. After an error, the node can only be closed. */
[[gnu::weak]] int lab4_set_identity(struct node *node, struct env *env,
                                    const struct identity *identity);

/* Makes the library's coordinator skip all operation numbers below `first`. */
[[gnu::weak]] void coordinator_skip_operations(struct node *coordinator,
                                               uint64_t first);

#endif

/* linked_code.h: what a standalone node knows about the labs' code that it is
 * linked with. Nodes that run this code in a host, as all graded ones do, have
 * no such access. */
#ifndef BASE_LINKED_CODE_H
#define BASE_LINKED_CODE_H

#include "dynamo/program.h"
#include "dynamo/ring.h"

struct linked_code {
    /* setup_ring, and functions of ring.h. */
    int (*open_ring)(struct ring **ring, const struct config *config);
    void (*close_ring)(struct ring *ring);
    struct position (*position)(struct slice key);
    int (*preference_list)(const struct ring *ring, struct position position,
                           size_t n, node_id *list);

    /* Identifies the source code of anti-entropy. */
    const char *antientropy_id;
};

#endif

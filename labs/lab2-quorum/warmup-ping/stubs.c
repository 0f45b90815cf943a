/* stubs.c: the functions of ring.h and quorum.h that the library calls, so that
 * the warm-up needs none of the student's other files. The replicas of every
 * key are nodes 1 to N. */
#include "dynamo/err.h"
#include "dynamo/quorum.h"
#include "dynamo/ring.h"

int ring_open(struct ring **ring, const struct ring_config *config)
{
    (void)config;
    *ring = NULL;
    return DYN_OK;
}

void ring_close(struct ring *ring)
{
    (void)ring;
}

int ring_join(struct ring *ring, node_id node, uint32_t weight)
{
    (void)ring, (void)node, (void)weight;
    return DYN_OK;
}

struct position ring_position(struct slice key)
{
    (void)key;
    return (struct position){0};
}

int ring_preference_list(const struct ring *ring, struct position position,
                         size_t n, node_id *list)
{
    (void)ring, (void)position;
    for (size_t i = 0; i < n; i++)
        list[i] = (node_id)(i + 1);
    return DYN_OK;
}

void quorum_close(struct quorum *quorum)
{
    (void)quorum;
}

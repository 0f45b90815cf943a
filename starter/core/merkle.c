/* merkle.c: a Merkle tree over the keys of one range (section 4.7).
 * This is part D.
 *
 * The interface is specified in dynamo/merkle.h.
 * The provided code is described in labs/provided/merkle_subtrees.h. */
#include "dynamo/merkle.h"

#include "dynamo/err.h"
#include "merkle_subtrees.h"

#include <stdlib.h>
#include <string.h>

int merkle_put(struct merkle *tree, struct slice key, struct slice stored)
{
    (void)tree;
    (void)key;
    (void)stored;
    return DYN_ETODO;
}

int merkle_hash(struct merkle *tree, const struct merkle_node *node,
                struct digest *hash)
{
    (void)tree;
    (void)node;
    (void)hash;
    return DYN_ETODO;
}

int merkle_compare(struct merkle *tree, const struct merkle_node *node,
                   const uint8_t *bytes, size_t length,
                   struct merkle_difference *difference)
{
    (void)tree;
    (void)node;
    (void)bytes;
    (void)length;
    (void)difference;
    return DYN_ETODO;
}

/* node.h: node IDs. */
#ifndef DYNAMO_NODE_H
#define DYNAMO_NODE_H

#include <stdint.h>

/* Every physical node in a cluster has a unique, permanent ID. All 2^32 values
 * are valid. */
typedef uint32_t node_id;

#endif

/* node_status.h: the reply to "status?", which the `show` command displays at
 * the cluster prompt. The reply has one list of nodes per line:
 *
 *     members: 1 2 3
 *     suspects: 3
 *     rebalancing:        this node, while it is applying a membership change
 *     lab3-coordinator:   this node, if coordinator.c lacks support for lab 4
 */
#ifndef LAB4_NODE_STATUS_H
#define LAB4_NODE_STATUS_H

#include "dynamo/detector.h"
#include "dynamo/program.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct node_status {
    const struct config *config;
    const struct detector *detector;
    const node_id *members; /* members of the current ring */
    size_t member_count;
    bool rebalancing;
    bool lab3_coordinator;
};

void lab4_status_send(const struct node_status *status, struct env *env,
                      node_id to, uint64_t operation);

#endif

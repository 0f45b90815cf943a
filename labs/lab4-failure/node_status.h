/* node_status.h: the reply to "status?", which the `show` command displays at
 * the cluster prompt. INFO includes it too. The reply has one field per line:
 *
 *     members: 1 2 3
 *     suspects: 3
 *     rebalancing:        this node, while it is applying a membership change
 *     lab3-coordinator:   this node, if coordinator.c lacks support for lab 4
 *     transition: none    or "announcing" or "scanning", while rebalancing
 *     keys_scanned: 512   the progress of the current or last scan
 *     trees: ready        or "rebuilding" or "disabled"
 *     partitions: 2 1 3   their owners; only for strategy 3 with gossip
 */
#ifndef LAB4_NODE_STATUS_H
#define LAB4_NODE_STATUS_H

#include "dynamo/detector.h"
#include "dynamo/program.h"

#include <stddef.h>
#include <stdint.h>

struct node_status {
    const struct config *config;
    const struct detector *detector;
    const struct ring *ring;
    const node_id *members; /* members of the current ring */
    size_t member_count;
    bool announcing; /* waiting until the other nodes have the latest view */
    bool scanning;   /* looking for keys that have new owners */
    uint64_t keys_scanned;
    bool rebuilding_trees;
    bool lab3_coordinator;
};

void lab4_status_send(const struct node_status *status, struct env *env,
                      node_id to, uint64_t operation);

#endif

/* toy_faulty.h: buggy programs for testing the simulator. Three of them have a
 * bug that only one kind of fault can trigger. The fourth fails every
 * request. */
#ifndef WORLD_TOY_FAULTY_H
#define WORLD_TOY_FAULTY_H

#include "dynamo/program.h"

/* A single-node store that acknowledges a put before storing it. A crash
 * between the two steps loses an acknowledged write. */
extern const struct program hasty_program;

/* Counts puts under the key "sum" on node 1. Each put is reported to node 1 in
 * a message. Node 1 does not deduplicate messages, so a duplicate is counted
 * twice. */
extern const struct program adder_program;

/* Two nodes that exchange heartbeats every 10 ms. Node 1 starts as the leader,
 * and steps down permanently after 30 ms without a heartbeat. Node 2 takes over
 * permanently after 60 ms without a heartbeat. A leader has the key "leads" in
 * its store. If the link is cut only from node 1 to node 2, both nodes end up
 * as leaders. */
extern const struct program pair_program;

/* Replies to every request with DYN_EUNAVAILABLE. */
extern const struct program refuser_program;

#endif

/* calls_node.h: the calls that the simulation uses to run a node in a host.
 *
 * Each call delivers an event and returns the effects that the handler
 * recorded. A host runs at most one node. The node's store is kept in memory
 * and is lost when the process exits. The simulation keeps the durable data and
 * passes it to the next node_open call. */
#ifndef HOST_CALLS_NODE_H
#define HOST_CALLS_NODE_H

#include "calls.h"
#include "dynamo/program.h"

extern const struct call event_calls[];

/* The NULL-terminated list of programs that node_open can select by name. Each
 * lab defines this list. */
extern const struct program *const lab_programs[];

#endif

/* node_main.h: the entry point of a node process. */
#ifndef RUNTIME_NODE_MAIN_H
#define RUNTIME_NODE_MAIN_H

#include "base/linked_code.h"

/* Returns the program selected by --program, or NULL if the name is unknown. */
typedef const struct program *program_lookup(const char *name);

/* Runs a node with dynamo-node's command line. Returns the exit status: 0 after
 * "stop" or when the parent has exited, 64 for an invalid command line, and 70
 * if the node could not start or continue. */
int node_main(int argc, char **argv, program_lookup *lookup);

/* Like node_main, for an executable that contains the labs' code. */
int node_main_linked(int argc, char **argv, program_lookup *lookup,
                     const struct linked_code *code);

/* Flushes buffered events to the trace file. Call this from a handler that will
 * not return. */
void node_flush_trace(void);

#endif

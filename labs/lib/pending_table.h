/* pending_table.h: the functions of pending.c that only the library calls. */
#ifndef LIB_PENDING_TABLE_H
#define LIB_PENDING_TABLE_H

#include "dynamo/program.h"
#include "lib/pending.h"

/* The argument of these timers is the operation's number. */
enum { PENDING_TIMER_RETRY = 1, PENDING_TIMER_DEADLINE };

/* Creates an empty table. `counter` names the durable counter that holds the
 * first unreserved operation number, and must outlive the table. Returns the
 * errors of setup_ring and counter_load. */
int pending_table_open(struct pending_table **table,
                       const struct config *config, struct env *env,
                       const char *counter);

/* Frees the table, which may be NULL, and all of its operations. */
void pending_table_close(struct pending_table *table);

/* Returns the open operation with this number, or NULL. */
struct pending *pending_table_get(struct pending_table *table, uint64_t number);

/* Frees the operations that were closed during this event. */
void pending_table_end_event(struct pending_table *table);

#endif

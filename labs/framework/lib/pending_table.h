/* pending_table.h: the functions of pending.c that only the library calls. */
#ifndef LIB_PENDING_TABLE_H
#define LIB_PENDING_TABLE_H

#include "dynamo/program.h"
#include "dynamo/timers.h"
#include "lib/pending.h"

/* Returns the timer's effective kind (see timers.h). If the student set
 * the timer with env_timer, this also writes a note for the failure report. */
int pending_timer_kind(struct env *env, int kind);

/* Creates an empty table. `counter` names the durable counter that holds the
 * first unreserved operation number, and must outlive the table. Returns the
 * errors of setup_ring and counter_load. */
int pending_table_open(struct pending_table **table,
                       const struct config *config, struct env *env,
                       const char *counter);

/* Frees the table, which may be NULL, and all of its operations. */
void pending_table_close(struct pending_table *table);

/* Skips any operation numbers below `first`. */
void pending_table_skip_to(struct pending_table *table, uint64_t first);

/* Replaces the ring. `place` fills in op->replicas for each new operation, and
 * pending_open fails if it returns an error. */
struct pending_placement {
    int (*place)(void *arg, struct env *env, struct pending *op);
    void *arg;
};

void pending_table_set_placement(struct pending_table *table,
                                 struct pending_placement placement);

/* Fills in the key's N replicas according to the ring. */
int pending_table_replicas(const struct pending_table *table, struct slice key,
                           node_id *replicas);

/* Returns the open operation with this number, or NULL. */
struct pending *pending_table_get(struct pending_table *table, uint64_t number);

/* Like pending_next, for the operations that were closed during this event. */
struct pending *pending_table_next_closed(struct pending_table *table,
                                          const struct pending *op);

/* Frees the operations that were closed during this event. */
void pending_table_end_event(struct pending_table *table);

#endif

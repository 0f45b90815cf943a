/* forwards.h: the duplicate table for puts that were forwarded to this node.
 *
 * For each sender, it keeps the FORWARDS_KEPT highest operation numbers in
 * memory, and the highest of them in the store. */
#ifndef LIB_FORWARDS_H
#define LIB_FORWARDS_H

#include "lib/pending.h"

struct forward_table;

enum forward_state {
    FORWARD_NEW,      /* this node has never begun the put */
    FORWARD_RUNNING,  /* it has begun, but not ended */
    FORWARD_DONE,     /* it has ended */
    FORWARD_FORGOTTEN /* unknown, because of a crash or an eviction */
};

/* Returns the state of a put. If that is FORWARD_DONE, also sets *code. */
enum forward_state forwards_lookup(struct forward_table *table, struct env *env,
                                   struct forward_id id, int *code);

/* Marks a FORWARD_NEW put as running, which writes to the store. Once that
 * write is durable (env.h), the put is never FORWARD_NEW again.
 * DYN_ENOMEM: out of memory; the put is still new. */
[[nodiscard]] int forwards_begin(struct forward_table *table, struct env *env,
                                 struct forward_id id);

/* Records the result of a put in memory. Ignores a put that is not running. */
void forwards_end(struct forward_table *table, struct forward_id id, int code);

#endif

/* timers.h: a node's clock, and the timers that its program has set.
 *
 * The clock is either the system's monotonic clock or a stepped clock, which advances only
 * in timers_advance. Graded tests step the clock, so a slow machine cannot cause a timeout. */
#ifndef RUNTIME_TIMERS_H
#define RUNTIME_TIMERS_H

#include "dynamo/env.h"

#include <uv.h>

struct timers;

/* Called once a timer, when it is due; it may set and cancel others. */
typedef void (*timers_fired)(void *owner, timer_id timer, int kind,
                             uint64_t arg);

/* `owner` is handed to `fired`, and both outlive the timers. NULL when there is
 * no memory. `stepped_ms` is the start of a stepped clock, or 0 for the system clock. */
struct timers *timers_open(uv_loop_t *loop, uint64_t stepped_ms,
                           timers_fired fired, void *owner);

uint64_t timers_now_ms(const struct timers *timers);

/* Advances a stepped clock. The timers that are now due fire in the next iteration of the
 * loop, earliest first. Has no effect on the system clock, or if `now_ms` is in the past. */
void timers_advance(struct timers *timers, uint64_t now_ms);

/* DYN_OK or DYN_ENOMEM. */
int timers_set(struct timers *timers, timer_id timer, uint64_t after_ms,
               int kind, uint64_t arg);

/* Unknown timers are ignored. */
void timers_cancel(struct timers *timers, timer_id timer);

/* Forgets all of them; the loop has to run on until their handles are closed. */
void timers_close(struct timers *timers);

#endif

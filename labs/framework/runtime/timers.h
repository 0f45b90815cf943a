/* timers.h: a node's clock and its program's timers.
 *
 * The clock is either the system's monotonic clock or a stepped clock, which
 * advances only in timers_advance. Graded tests use the stepped clock, so that
 * a slow machine cannot cause a timeout. */
#ifndef RUNTIME_TIMERS_H
#define RUNTIME_TIMERS_H

#include "dynamo/env.h"

#include <uv.h>

struct timers;

/* Called once when a timer expires. The callback may set and cancel other
 * timers. */
typedef void (*timers_fired)(void *owner, timer_id timer, int kind,
                             uint64_t arg);

/* Creates an empty set of timers, or returns NULL if out of memory. `owner` is
 * passed to `fired`, and must outlive the timers. `stepped_ms` is the start
 * time of a stepped clock, or 0 for the system clock. */
struct timers *timers_open(uv_loop_t *loop, uint64_t stepped_ms,
                           timers_fired fired, void *owner);

uint64_t timers_now_ms(const struct timers *timers);

/* Advances a stepped clock. Expired timers fire in the next event loop
 * iteration, earliest first. Does nothing if the system clock is in use or
 * `now_ms` is in the past. */
void timers_advance(struct timers *timers, uint64_t now_ms);

/* Returns the time until the next timer of a stepped clock expires. Returns
 * UINT64_MAX if there is no such timer. */
uint64_t timers_next_ms(const struct timers *timers);

/* Starts a timer. If `fired` calls this, the event loop polls for I/O before
 * the new timer fires, even with a delay of 0. Returns DYN_OK or DYN_ENOMEM. */
int timers_set(struct timers *timers, timer_id timer, uint64_t after_ms,
               int kind, uint64_t arg);

/* Cancels a timer. Unknown IDs are ignored. */
void timers_cancel(struct timers *timers, timer_id timer);

/* Cancels and frees all timers. The caller must keep running the loop until
 * their handles are closed. */
void timers_close(struct timers *timers);

#endif

/* alarm.h: a timer with a finer resolution than libuv's one millisecond. */
#ifndef LOAD_ALARM_H
#define LOAD_ALARM_H

#include <stdint.h>
#include <uv.h>

/* Allocated by the caller. It must not move until the loop has closed its
 * handle. */
struct alarm {
    uv_poll_t poll;
    int fd;
    uint64_t set_ns; /* expiry time, or 0 if not armed */
    void (*callback)(void *owner);
    void *owner;
};

/* Initializes a disarmed alarm. Returns 0 or a libuv error. */
int alarm_open(struct alarm *alarm, uv_loop_t *loop,
               void (*callback)(void *owner), void *owner);

/* Arms the alarm to fire once at `at_ns` on the uv_hrtime clock. A time in the
 * past fires as soon as possible. */
void alarm_set(struct alarm *alarm, uint64_t at_ns);

void alarm_close(struct alarm *alarm);

#endif

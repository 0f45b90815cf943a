/* schedule.h: the send times of an open loop, which do not depend on responses.
 *
 * The sender iterates over the schedule. Overdue requests need no queue,
 * because they are simply the entries between the schedule's position and the
 * current time. */
#ifndef LOAD_SCHEDULE_H
#define LOAD_SCHEDULE_H

#include "dynamo/prng.h"

#include <stdint.h>

/* Owns no resources, and can be copied. */
struct schedule {
    double rate; /* requests per second */
    bool poisson;
    struct prng prng;
    uint64_t count; /* requests sent so far */
    double gaps;    /* sum of the inter-arrival times, in units of their mean */
};

/* Creates a schedule with either evenly spaced or Poisson arrivals. */
struct schedule schedule_open(double rate, bool poisson, uint64_t seed);

/* Returns the next request's scheduled time, in nanoseconds since the start of
 * the run. */
uint64_t schedule_next_ns(const struct schedule *schedule);

/* Advances to the next request. */
void schedule_advance(struct schedule *schedule);

#endif

/* calls_vclock.h: access to the host's vector clocks from other call
 * handlers. */
#ifndef LAB3_CALLS_VCLOCK_H
#define LAB3_CALLS_VCLOCK_H

#include "arguments.h"
#include "dynamo/vclock.h"

/* Reads a clock handle and returns its clock, or NULL for nil. */
struct vclock *read_vclock(struct reader *in);

/* Stores a newly created clock under its handle, and replies with [code,
 * created]. */
void answer_vclock(struct writer *out, struct place place, int code,
                   struct vclock *created);

/* Writes all entries of a clock as [node, counter, time, ...]. */
void write_pairs(struct writer *out, const struct vclock *clock);

#endif

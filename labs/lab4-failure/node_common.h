/* node_common.h: helpers that the modules of lab 4's node use when they call
 * student code. */
#ifndef LAB4_NODE_COMMON_H
#define LAB4_NODE_COMMON_H

#include "dynamo/env.h"
#include "dynamo/err.h"
#include "dynamo/ring.h"
#include "dynamo/slice.h"

#include <stdint.h>

/* A scan of the store stops at either limit, and continues in a later event. */
enum { KEYS_PER_STEP = 256, BYTES_PER_STEP = 1 << 20 };

/* In a host process, student code allocates from a separate heap
 * (labs/framework/host/heap.h), and the build defines this macro as the
 * function that frees memory from that heap. */
#ifndef STUDENT_FREE
#define STUDENT_FREE free
#endif
void STUDENT_FREE(void *address);

/* Frees an encoded version set that student code allocated. */
static inline void free_student_set(struct slice set)
{
    STUDENT_FREE((void *)(uintptr_t)set.data);
}

/* Closes a ring, if there is one. Lab 1's core track does not test whether
 * ring_close accepts NULL. */
static inline void close_ring(struct ring *ring)
{
    if (ring != NULL)
        ring_close(ring);
}

/* Returns `rv`. If it is an error, logs the name of the failing function. */
static inline int log_error(struct env *env, const char *function, int rv)
{
    if (rv != DYN_OK)
        env_note_failure(env, function, "");
    return rv;
}

#endif

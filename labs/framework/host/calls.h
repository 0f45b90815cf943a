/* calls.h: the remote calls that the judge can make to a host.
 *
 * A frame is an array of calls. Each call is an array that holds the function's
 * name, followed by its arguments. The host responds with an array that holds
 * one reply per call, in order, and each reply is also an array. Every module
 * that students implement has its own table of calls. */
#ifndef HOST_CALLS_H
#define HOST_CALLS_H

#include "msgpack.h"

/* Reads the arguments of a call, invokes the student's function, and writes the
 * reply as a single array. The caller has already checked the number of
 * arguments. */
typedef void call_fn(struct reader *arguments, struct writer *reply);

struct call {
    const char *name;
    uint32_t arguments;
    call_fn *run;
};

/* Each table is terminated by an entry whose name is NULL. */
extern const struct call heap_calls[];

/* The NULL-terminated list of tables that the linked lab defines. */
extern const struct call *const lab_calls[];

/* Allocates an output buffer for a student's function. The buffer has exactly
 * the requested size, so that AddressSanitizer detects any overflow. It is
 * filled with a marker byte, so that is_still_marked can detect unexpected
 * writes. The caller must free it. */
void *alloc_marked(size_t size);
bool is_still_marked(const void *block, size_t size);

#endif

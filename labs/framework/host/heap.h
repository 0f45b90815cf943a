/* heap.h: the heap allocator for student code.
 *
 * In a student's object file, malloc, free and related functions are renamed to
 * the host_ functions in heap.c (heap.syms lists them). The host can thus track
 * every live block and the call that allocated it. This makes it possible to
 * limit memory use, to inject allocation failures, and to detect leaks inside a
 * sandbox, where LeakSanitizer cannot run because it needs ptrace and a thread.
 * The blocks come from AddressSanitizer's malloc, so overflows are still
 * detected. */
#ifndef HOST_HEAP_H
#define HOST_HEAP_H

#include <stddef.h>
#include <stdint.h>

/* Sets the heap limit and the fill byte. An allocation fails if it would bring
 * the total above `limit_bytes`.
 *
 * New blocks are filled with `fill`, and their addresses also depend on it. If
 * two runs with different fill bytes give different results, the code either
 * reads uninitialised memory or depends on addresses. */
void heap_configure(size_t limit_bytes, uint8_t fill);

/* Changes the fill byte. */
void heap_set_fill(uint8_t fill);

/* Sets whether AddressSanitizer records the call stack of each malloc and free,
 * as it does initially. It detects the same errors either way. */
void heap_record_stacks(bool on);

/* Stores up to `capacity` frames of the current call stack, innermost first,
 * and returns their number. Turns on the recording of allocation stacks. */
size_t heap_current_stack(void **frames, size_t capacity);

/* Like heap_current_stack, but for the recorded stack of a live block. */
size_t heap_allocation_stack(void *block, void **frames, size_t capacity);

/* The address of the call instruction in the caller. Hosts are not
 * position-independent, so the address can be looked up in the executable. */
#define CALLER() ((uint64_t)(uintptr_t)__builtin_return_address(0) - 1)

/* Allocates a tracked block for the call at address `site`. An `alignment` of 0
 * selects malloc's alignment. Explorers have their own implementation. */
void *heap_allocate(size_t alignment, size_t size, uint64_t site);

/* Makes the nth allocation from now fail. Pass 0 to disable the failure. */
void heap_fail_at(uint64_t nth);

/* Returns the number of allocation attempts since the last heap_fail_at. */
uint64_t heap_count(void);

/* A block that has been allocated and not yet freed. */
struct heap_block {
    void *address;
    size_t size;   /* bytes */
    uint64_t site; /* address of the allocating call in the executable */
};

/* Copies up to `capacity` live blocks into `blocks`, oldest first. Returns the
 * total number of live blocks. */
size_t heap_held(struct heap_block *blocks, size_t capacity);

/* Returns the total size of the live blocks, in bytes. */
size_t heap_bytes(void);

/* Frees every live block, and forgets any allocation that exceeded the limit.
 */
void heap_reset(void);

/* Returns the first allocation that exceeded the limit. Its size is 0 if no
 * allocation did. */
struct heap_block heap_refused(void);

#endif

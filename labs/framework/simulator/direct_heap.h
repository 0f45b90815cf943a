/* direct_heap.h: per-node heaps, used when all nodes run student code in a
 * single process. Closing a heap frees all of its blocks at once, as a crash
 * would. */
#ifndef WORLD_DIRECT_HEAP_H
#define WORLD_DIRECT_HEAP_H

#include <stddef.h>

struct direct_heap;

/* Creates a heap. Returns NULL if out of memory. */
struct direct_heap *direct_heap_open(void);
/* Frees the heap and all blocks that were allocated from it. */
void direct_heap_close(struct direct_heap *heap);

/* Selects the heap for subsequent allocations. If `heap` is NULL, any
 * allocation aborts the process. */
void direct_heap_enter(struct direct_heap *heap);

/* Returns the number of blocks that have not been freed. */
size_t direct_heap_held(const struct direct_heap *heap);

#endif

/* arena.h: a bump allocator for the effects of one event. Its memory is reused
 * for the next event.
 *
 * Allocated blocks never move, and remain valid until the arena is reset. */
#ifndef ENV_ARENA_H
#define ENV_ARENA_H

#include <stddef.h>
#include <stdint.h>

struct arena_chunk;

/* A zero-initialized arena is empty. */
struct arena {
    struct arena_chunk *first, *current;
    size_t allocated; /* bytes allocated since the last reset */
};

/* Allocates `size` unaligned bytes, valid until the arena is reset or closed.
 * Returns NULL if out of memory. */
uint8_t *arena_alloc(struct arena *arena, size_t size);

/* Returns a pointer to the free space in the current chunk, and stores the
 * length of that space in *size. The next allocation starts at this address if
 * it fits, so the caller can write first and allocate afterwards. May return
 * NULL with a length of 0. */
uint8_t *arena_peek(struct arena *arena, size_t *size);

/* Invalidates all blocks, but keeps the memory for reuse. */
void arena_reset(struct arena *arena);

/* Frees all of the arena's memory. */
void arena_close(struct arena *arena);

#endif

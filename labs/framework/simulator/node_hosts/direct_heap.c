/* direct_heap.c: implements direct_heap.h.
 *
 * Small blocks are allocated sequentially from chunks, and are not reused until
 * their heap is closed. This is faster than the sanitizer's malloc, and catches
 * every use after free. All chunk memory outside live blocks is poisoned. */
#define _POSIX_C_SOURCE 200809L
#include "simulator/direct_heap.h"

#include "host/heap.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* The header that precedes each block. */
struct link {
    struct link *before, *after; /* list of blocks allocated with malloc */
    struct direct_heap *heap;    /* NULL once the block is freed */
    void *start; /* malloc's result, or NULL for a block in a chunk */
    size_t size;
};

enum {
    HEADER_SIZE = 48, /* keeps blocks 16-byte aligned */
    NEW_BYTE = 0xa5,  /* fill pattern for new memory */
    SMALL = 1024,
    CHUNK_SIZE = 64 * 1024,
    /* Maximum number of chunks per heap. Further blocks use malloc. */
    MAX_CHUNKS = 64
};

struct chunk {
    struct chunk *next;
    size_t used; /* in bytes */
    alignas(16) char bytes[CHUNK_SIZE];
};

struct direct_heap {
    struct link ring; /* head of the list of malloc'd blocks */
    size_t held;
    struct chunk *chunks; /* the current chunk is first */
    size_t chunk_count;
};

/* Unused chunks, which are poisoned and filled with NEW_BYTE. */
static struct chunk *spare;

/* These are NULL unless the program is linked with AddressSanitizer. */
__attribute__((weak)) void
__asan_poison_memory_region(const volatile void *address, size_t size);
__attribute__((weak)) void
__asan_unpoison_memory_region(const volatile void *address, size_t size);

static void poison(const void *address, size_t size)
{
    if (__asan_poison_memory_region != NULL)
        __asan_poison_memory_region(address, size);
}

static void unpoison(const void *address, size_t size)
{
    if (__asan_unpoison_memory_region != NULL)
        __asan_unpoison_memory_region(address, size);
}

static struct direct_heap *current;

void *host_malloc(size_t size);
void *host_calloc(size_t count, size_t size);
void *host_realloc(void *old, size_t size);
void *host_reallocarray(void *old, size_t count, size_t size);
void *host_aligned_alloc(size_t alignment, size_t size);
int host_posix_memalign(void **out, size_t alignment, size_t size);
char *host_strdup(const char *text);
char *host_strndup(const char *text, size_t size);
void host_free(void *address);

struct direct_heap *direct_heap_open(void)
{
    struct direct_heap *heap = calloc(1, sizeof *heap);

    if (heap != NULL)
        heap->ring.before = heap->ring.after = &heap->ring;
    return heap;
}

static struct link *link_of(void *address)
{
    return (struct link *)((char *)address - HEADER_SIZE);
}

static void unlink_block(struct link *link)
{
    link->before->after = link->after;
    link->after->before = link->before;
}

/* Refills and poisons the first `size` bytes of a chunk. Doing this once per
 * chunk is faster than doing it for each block. */
static void reset_chunk(struct chunk *chunk, size_t size)
{
    unpoison(chunk->bytes, size);
    memset(chunk->bytes, NEW_BYTE, size);
    poison(chunk->bytes, size);
    chunk->used = 0;
}

void direct_heap_close(struct direct_heap *heap)
{
    struct chunk *chunk;

    if (heap == NULL)
        return;
    for (struct link *next = heap->ring.after; next != &heap->ring;) {
        struct link *link = next;

        next = link->after;
        free(link->start);
    }
    while ((chunk = heap->chunks) != NULL) {
        reset_chunk(chunk, chunk->used);
        heap->chunks = chunk->next;
        chunk->next = spare;
        spare = chunk;
    }
    if (current == heap)
        current = NULL;
    free(heap);
}

void direct_heap_enter(struct direct_heap *heap)
{
    current = heap;
}

size_t direct_heap_held(const struct direct_heap *heap)
{
    return heap->held;
}

/* Makes an empty chunk the heap's current chunk. Returns 0 on failure. */
static int add_chunk(struct direct_heap *heap)
{
    struct chunk *chunk = spare;

    if (heap->chunk_count == MAX_CHUNKS)
        return 0;
    if (chunk != NULL) {
        spare = chunk->next;
    } else {
        chunk = calloc(1, sizeof *chunk);
        if (chunk == NULL)
            return 0;
        reset_chunk(chunk, sizeof chunk->bytes);
    }
    chunk->next = heap->chunks;
    heap->chunks = chunk;
    heap->chunk_count++;
    return 1;
}

/* Allocates a block from a chunk. Returns NULL if no chunk is available. */
static char *allocate_small(struct direct_heap *heap, size_t size)
{
    size_t needed = HEADER_SIZE + (size + 15) / 16 * 16;
    char *address;

    if (heap->chunks == NULL || CHUNK_SIZE - heap->chunks->used < needed)
        if (!add_chunk(heap))
            return NULL;
    address = heap->chunks->bytes + heap->chunks->used + HEADER_SIZE;
    heap->chunks->used += needed;
    link_of(address)->heap = heap;
    link_of(address)->start = NULL;
    link_of(address)->size = size;
    unpoison(address, size);
    return address;
}

static char *allocate_large(struct direct_heap *heap, size_t alignment,
                            size_t size)
{
    size_t before = alignment > HEADER_SIZE ? alignment : HEADER_SIZE;
    struct link *link;
    char *start = NULL;

    if (size > SIZE_MAX - before)
        return NULL;
    if (alignment <= 16)
        start = malloc(before + size);
    else if (posix_memalign((void **)&start, alignment, before + size) != 0)
        start = NULL;
    if (start == NULL)
        return NULL;
    link = link_of(start + before);
    *link = (struct link){&heap->ring, heap->ring.after, heap, start, size};
    link->after->before = link;
    heap->ring.after = link;
    return memset(start + before, NEW_BYTE, size);
}

static void *allocate(size_t alignment, size_t size)
{
    char *address = NULL;

    if (current == NULL)
        abort();
    if (alignment <= 16 && size <= SMALL)
        address = allocate_small(current, size);
    if (address == NULL)
        address = allocate_large(current, alignment, size);
    if (address == NULL) {
        errno = ENOMEM;
        return NULL;
    }
    current->held++;
    return address;
}

void *heap_allocate(size_t alignment, size_t size, uint64_t)
{
    return allocate(alignment, size);
}

void *host_malloc(size_t size)
{
    return allocate(0, size);
}

void *host_aligned_alloc(size_t alignment, size_t size)
{
    return allocate(alignment, size);
}

int host_posix_memalign(void **out, size_t alignment, size_t size)
{
    void *address = allocate(alignment, size);

    if (address == NULL)
        return ENOMEM;
    *out = address;
    return 0;
}

void *host_calloc(size_t count, size_t size)
{
    void *address;

    if (size != 0 && count > SIZE_MAX / size) {
        errno = ENOMEM;
        return NULL;
    }
    address = allocate(0, count * size);
    if (address != NULL)
        memset(address, 0, count * size);
    return address;
}

void host_free(void *address)
{
    struct link *link;

    if (address == NULL)
        return;
    link = link_of(address);
    if (link->heap != current)
        abort(); /* double free, or another node's block */
    link->heap->held--;
    link->heap = NULL;
    if (link->start == NULL) {
        poison(address, link->size);
    } else {
        unlink_block(link);
        free(link->start);
    }
}

void *host_realloc(void *old, size_t size)
{
    size_t kept;
    void *address;

    if (old == NULL)
        return allocate(0, size);
    if (size == 0) {
        host_free(old);
        return NULL;
    }
    kept = link_of(old)->size;
    address = allocate(0, size);
    if (address == NULL)
        return NULL;
    memcpy(address, old, kept < size ? kept : size);
    host_free(old);
    return address;
}

void *host_reallocarray(void *old, size_t count, size_t size)
{
    if (size != 0 && count > SIZE_MAX / size) {
        errno = ENOMEM;
        return NULL;
    }
    return host_realloc(old, count * size);
}

char *host_strndup(const char *text, size_t size)
{
    size_t length = strnlen(text, size);
    char *copy = allocate(0, length + 1);

    if (copy != NULL) {
        memcpy(copy, text, length);
        copy[length] = '\0';
    }
    return copy;
}

char *host_strdup(const char *text)
{
    return host_strndup(text, SIZE_MAX);
}

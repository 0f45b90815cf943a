/* heap.c: see heap.h. The newest blocks are kept in a short array, because
 * most blocks are freed soon. Older blocks move to a uthash table that is keyed
 * by address. Both preserve allocation order. */
#define _POSIX_C_SOURCE 200809L
#include "heap.h"

#include "markers.h"

#include <assert.h>
#include <errno.h>
#include <sanitizer/asan_interface.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The keys are addresses, so one multiplication replaces uthash's general hash
 * function (Fibonacci hashing). */
#define HASH_FUNCTION(key, size, hash)                                         \
    ((hash) = (unsigned)((uintptr_t)(*(key)) * 0x9e3779b97f4a7c15u >> 32))
#include <uthash.h>

/* Keep the bucket chains short, because each entry in a chain costs a cache
 * miss. */
#undef HASH_BKT_CAPACITY_THRESH
#define HASH_BKT_CAPACITY_THRESH 4U

struct entry {
    struct heap_block block;
    UT_hash_handle hh;
};

/* The approximate overhead per block, in bytes: its table entry, and the
 * sanitizer's redzones and shadow memory. The overhead counts towards the heap
 * limit, so that tiny blocks cannot occupy several times the limit. */
enum { BLOCK_COST = 192 };

enum {
    RECENT_MAX = 32,
    SLAB_ENTRIES = 128 /* allocated together, to keep them close in memory */
};

static struct {
    /* A freed block has a NULL address. The last block is always live. */
    struct heap_block recent[RECENT_MAX];
    size_t recent_count;
    size_t blocks; /* live blocks in `recent` and `entries` */
    struct entry *entries;
    struct entry *unused; /* free list, linked through hh.next */
    struct entry *slab;
    size_t slab_left;   /* entries of `slab` that have never been used */
    size_t held, limit; /* bytes */
    uint64_t count, fail_at;
    struct heap_block refused;
    void *padding; /* the last padding block (see heap_configure) */
    uint8_t fill;
} heap = {.limit = SIZE_MAX, .fill = 0xa5};

/* A host is loaded at the same address on the student's machine as in grading,
 * so a student could hard-code the address of these counters. To prevent
 * tampering, heap_configure poisons them, and only functions with this
 * attribute can access them. */
#define NO_ASAN __attribute__((no_sanitize("address")))

void *host_malloc(size_t size);
void *host_calloc(size_t count, size_t size);
void *host_realloc(void *old, size_t size);
void *host_reallocarray(void *old, size_t count, size_t size);
void *host_aligned_alloc(size_t alignment, size_t size);
int host_posix_memalign(void **out, size_t alignment, size_t size);
char *host_strdup(const char *text);
char *host_strndup(const char *text, size_t size);
void host_free(void *address);

NO_ASAN void heap_configure(size_t limit_bytes, uint8_t fill)
{
    __asan_poison_memory_region(&heap, sizeof heap);
    heap.limit = limit_bytes;
    /* AddressSanitizer's malloc returns the same addresses in every process.
     * For a non-default fill byte, allocate unused padding blocks so that the
     * addresses differ too. */
    if (fill != heap.fill)
        for (size_t size = 16; size <= 1 << 16; size *= 2)
            for (int i = 0; i < 3; i++)
                heap.padding = malloc(size);
    heap.fill = fill;
}

NO_ASAN void heap_set_fill(uint8_t fill)
{
    heap.fill = fill;
}

/* Changes the option malloc_context_size after startup. The sanitizer has no
 * public function for this, so the host also works if the symbol is missing. */
extern void
set_stack_depth(uint32_t frames) __asm__("_ZN6__asan20SetMallocContextSizeEj")
    __attribute__((weak));

void heap_record_stacks(bool on)
{
    /* The full depth matches the options in main.c. A depth of 1 avoids
     * unwinding, whereas 0 would keep the sanitizer from printing reports. */
    if (set_stack_depth != NULL)
        set_stack_depth(on ? 12 : 1);
}

size_t heap_allocation_stack(void *block, void **frames, size_t capacity)
{
    int thread;

    return __asan_get_alloc_stack(block, frames, capacity, &thread);
}

/* The sanitizer exposes its unwinder only through allocation stacks. */
size_t heap_current_stack(void **frames, size_t capacity)
{
    void *probe;
    size_t count;

    if (set_stack_depth != NULL)
        set_stack_depth((uint32_t)capacity);
    probe = calloc(1, 1);
    count = heap_allocation_stack(probe, frames, capacity);
    free(probe);
    heap_record_stacks(true);
    return count;
}

NO_ASAN void heap_fail_at(uint64_t nth)
{
    heap.fail_at = nth;
    heap.count = 0;
}

NO_ASAN uint64_t heap_count(void)
{
    return heap.count;
}

/* The bounds of the code of labs/framework/lib/, which the linker defines if
 * the host contains any. */
extern const char library_start[] __asm__("__start_library_text")
    __attribute__((weak));
extern const char library_end[] __asm__("__stop_library_text")
    __attribute__((weak));

static bool in_library(uintptr_t address)
{
    return address >= (uintptr_t)library_start &&
           address < (uintptr_t)library_end;
}

/* Attributes a block that the library allocated to the library's caller. */
static struct heap_block attribute_to_caller(struct heap_block block)
{
    enum { FRAMES_MAX = 16 };
    void *frames[FRAMES_MAX];
    size_t count;

    if (!in_library(block.site))
        return block;
    count = heap_allocation_stack(block.address, frames, FRAMES_MAX);
    for (size_t i = 1; i < count && in_library(block.site); i++)
        if (in_library((uintptr_t)frames[i - 1]))
            block.site = (uintptr_t)frames[i];
    return block;
}

NO_ASAN size_t heap_held(struct heap_block *blocks, size_t capacity)
{
    size_t i = 0;

    for (struct entry *e = heap.entries; e != NULL && i < capacity;
         e = e->hh.next)
        blocks[i++] = attribute_to_caller(e->block);
    for (size_t r = 0; r < heap.recent_count && i < capacity; r++)
        if (heap.recent[r].address != NULL)
            blocks[i++] = attribute_to_caller(heap.recent[r]);
    return heap.blocks;
}

NO_ASAN size_t heap_bytes(void)
{
    return heap.held - heap.blocks * BLOCK_COST;
}

NO_ASAN struct heap_block heap_refused(void)
{
    return heap.refused;
}

/* Records the first allocation that failed for lack of memory, and logs it to
 * stderr. If the code then dereferences the NULL result, the crash report can
 * show the cause. */
NO_ASAN static void record_failure(size_t size, uint64_t site)
{
    if (heap.refused.size != 0)
        return;
    heap.refused = (struct heap_block){NULL, size > 0 ? size : 1, site};
    fprintf(stderr,
            HOST_MARKER_NO_MEMORY
            ": the code requested %zu bytes with %zu MB already allocated\n",
            size, heap.held >> 20);
}

/* Counts an allocation attempt, and returns whether it may succeed. */
NO_ASAN static int may_allocate(size_t size, uint64_t site)
{
    heap.count++;
    if (heap.fail_at != 0 && heap.count == heap.fail_at)
        return 0;
    if (size <= heap.limit && heap.held + BLOCK_COST <= heap.limit - size)
        return 1;
    record_failure(size, site);
    return 0;
}

NO_ASAN static struct entry *new_entry(void)
{
    struct entry *e = heap.unused;

    if (e != NULL) {
        heap.unused = e->hh.next;
        return e;
    }
    if (heap.slab_left == 0) {
        heap.slab = malloc(SLAB_ENTRIES * sizeof *heap.slab);
        if (heap.slab == NULL)
            return NULL;
        heap.slab_left = SLAB_ENTRIES;
    }
    return &heap.slab[--heap.slab_left];
}

/* Moves the recent blocks to the table. Returns false if out of memory. */
NO_ASAN static bool flush_recent(void)
{
    for (size_t i = 0; i < heap.recent_count; i++) {
        struct entry *e;

        if (heap.recent[i].address == NULL)
            continue;
        e = new_entry();
        if (e == NULL)
            return false;
        e->block = heap.recent[i];
        heap.recent[i].address = NULL;
        HASH_ADD_PTR(heap.entries, block.address, e);
    }
    heap.recent_count = 0;
    return true;
}

NO_ASAN static void *track(void *address, size_t size, uint64_t site)
{
    if (address == NULL ||
        (heap.recent_count == RECENT_MAX && !flush_recent())) {
        free(address);
        record_failure(size, site);
        return NULL;
    }
    heap.recent[heap.recent_count++] = (struct heap_block){address, size, site};
    heap.held += size + BLOCK_COST;
    heap.blocks++;
    return address;
}

/* Returns the live block at `address`, or NULL. The result is valid until the
 * next allocation. */
NO_ASAN static struct heap_block *find(void *address)
{
    struct entry *e;

    for (size_t i = heap.recent_count; i > 0; i--)
        if (heap.recent[i - 1].address == address)
            return &heap.recent[i - 1];
    HASH_FIND_PTR(heap.entries, &address, e);
    return e == NULL ? NULL : &e->block;
}

NO_ASAN static void untrack(struct heap_block *block)
{
    heap.held -= block->size + BLOCK_COST;
    heap.blocks--;
    if ((uintptr_t)block - (uintptr_t)heap.recent < sizeof heap.recent) {
        block->address = NULL;
        while (heap.recent_count > 0 &&
               heap.recent[heap.recent_count - 1].address == NULL)
            heap.recent_count--;
    } else {
        struct entry *const e = (struct entry *)block;

        assert(heap.entries != NULL);
        HASH_DEL(heap.entries, e);
        e->hh.next = heap.unused;
        heap.unused = e;
    }
}

NO_ASAN void heap_reset(void)
{
    for (struct entry *e = heap.entries, *next; e != NULL; e = next) {
        next = e->hh.next;
        host_free(e->block.address);
    }
    for (size_t i = heap.recent_count; i > 0; i--)
        host_free(heap.recent[i - 1].address);
    heap.refused = (struct heap_block){NULL, 0, 0};
}

NO_ASAN void *heap_allocate(size_t alignment, size_t size, uint64_t site)
{
    void *address = NULL;

    if (!may_allocate(size, site)) {
        errno = ENOMEM;
        return NULL;
    }
    if (alignment == 0)
        address = malloc(size);
    else if (posix_memalign(&address, alignment, size) != 0)
        address = NULL;
    if (address != NULL)
        memset(address, heap.fill, size);
    return track(address, size, site);
}

void *host_malloc(size_t size)
{
    return heap_allocate(0, size, CALLER());
}

void *host_aligned_alloc(size_t alignment, size_t size)
{
    return heap_allocate(alignment, size, CALLER());
}

int host_posix_memalign(void **out, size_t alignment, size_t size)
{
    void *address = heap_allocate(alignment, size, CALLER());

    if (address == NULL)
        return ENOMEM;
    *out = address;
    return 0;
}

static void *allocate_zeroed(size_t count, size_t size, uint64_t site)
{
    void *address;

    if (size != 0 && count > SIZE_MAX / size) {
        errno = ENOMEM;
        return NULL;
    }
    address = heap_allocate(0, count * size, site);
    if (address != NULL)
        memset(address, 0, count * size);
    return address;
}

void *host_calloc(size_t count, size_t size)
{
    return allocate_zeroed(count, size, CALLER());
}

/* Implements realloc. The block always moves, so that any stale pointer to the
 * old block is detected. An unknown block is passed to the sanitizer's realloc,
 * which reports the error. */
NO_ASAN static void *reallocate(void *old, size_t size, uint64_t site)
{
    const struct heap_block *block;
    size_t kept;
    void *address;

    if (old == NULL)
        return heap_allocate(0, size, site);
    block = find(old);
    if (block == NULL)
        return realloc(old, size);
    if (size == 0) {
        host_free(old);
        return NULL;
    }
    kept = block->size < size ? block->size : size;
    address = heap_allocate(0, size, site);
    if (address == NULL)
        return NULL;
    memcpy(address, old, kept);
    host_free(old);
    return address;
}

void *host_realloc(void *old, size_t size)
{
    return reallocate(old, size, CALLER());
}

void *host_reallocarray(void *old, size_t count, size_t size)
{
    if (size != 0 && count > SIZE_MAX / size) {
        errno = ENOMEM;
        return NULL;
    }
    return reallocate(old, count * size, CALLER());
}

static char *copy_string(const char *text, size_t size, uint64_t site)
{
    char *copy = heap_allocate(0, size + 1, site);

    if (copy != NULL) {
        memcpy(copy, text, size);
        copy[size] = '\0';
    }
    return copy;
}

char *host_strdup(const char *text)
{
    return copy_string(text, strlen(text), CALLER());
}

char *host_strndup(const char *text, size_t size)
{
    return copy_string(text, strnlen(text, size), CALLER());
}

void host_free(void *address)
{
    struct heap_block *block = address == NULL ? NULL : find(address);

    if (block != NULL)
        untrack(block);
    free(address);
}

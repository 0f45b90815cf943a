/* calls.c: the calls that the hosts of all labs support. */
#include "calls.h"
#include "heap.h"
#include "md5_count.h"
#include "recoverable.h"

#include <stdlib.h>
#include <string.h>

enum { MARK = 0xee };

void *alloc_marked(size_t size)
{
    void *block = malloc(size);

    if (block == NULL)
        host_fail("cannot allocate memory for a call");
    memset(block, MARK, size);
    return block;
}

bool is_still_marked(const void *block, size_t size)
{
    const uint8_t *byte = block;

    /* All bytes equal the first one if each byte equals its successor. */
    return size == 0 ||
           (*byte == MARK && memcmp(byte, byte + 1, size - 1) == 0);
}

/* heap_options(fill byte, 1 to record allocation stacks or else 0) */
static void call_options(struct reader *in, struct writer *out)
{
    heap_set_fill((uint8_t)read_uint(in));
    heap_record_stacks(read_uint(in) != 0);
    write_array(out, 0);
}

/* ignore_recoverable(1 or 0): see recoverable.h. */
static void call_ignore_recoverable(struct reader *in, struct writer *out)
{
    recoverable_ignore(read_uint(in) != 0);
    write_array(out, 0);
}

/* heap_reset(): frees all leaked blocks, so that the host can be reused. */
static void call_reset(struct reader *, struct writer *out)
{
    heap_reset();
    write_array(out, 0);
}

/* heap_fail_at(n): makes the nth allocation from now fail. */
static void call_fail_at(struct reader *in, struct writer *out)
{
    heap_fail_at(read_uint(in));
    write_array(out, 0);
}

/* heap_count() -> [number of allocation attempts since heap_fail_at] */
static void call_count(struct reader *, struct writer *out)
{
    write_array(out, 1);
    write_uint(out, heap_count());
}

/* heap_held() -> [number of live blocks, [[size, site, frame, ...], ...]].
 * At most 8 blocks are listed, each with its allocation stack. */
static void call_held(struct reader *, struct writer *out)
{
    struct heap_block blocks[8];
    size_t held = heap_held(blocks, 8), listed = held < 8 ? held : 8;

    write_array(out, 2);
    write_uint(out, held);
    write_array(out, (uint32_t)listed);
    for (size_t i = 0; i < listed; i++) {
        void *frames[16];
        const size_t depth =
            heap_allocation_stack(blocks[i].address, frames, 16);

        write_array(out, 2 + (uint32_t)depth);
        write_uint(out, blocks[i].size);
        write_uint(out, blocks[i].site);
        for (size_t k = 0; k < depth; k++)
            write_uint(out, (uintptr_t)frames[k]);
    }
}

/* heap_bytes() -> [total size of the live blocks] */
static void call_bytes(struct reader *, struct writer *out)
{
    write_array(out, 1);
    write_uint(out, heap_bytes());
}

/* heap_refused() -> [size, site] of the first allocation that exceeded the heap
 * limit. The size is 0 if no allocation did. */
static void call_refused(struct reader *, struct writer *out)
{
    struct heap_block refused = heap_refused();

    write_array(out, 2);
    write_uint(out, refused.size);
    write_uint(out, refused.site);
}

/* md5_count() -> [number of md5 calls since the host started] */
static void call_md5_count(struct reader *, struct writer *out)
{
    write_array(out, 1);
    write_uint(out, md5_count());
}

const struct call heap_calls[] = {
    {"heap_options", 2, call_options},
    {"heap_fail_at", 1, call_fail_at},
    {"heap_count", 0, call_count},
    {"heap_held", 0, call_held},
    {"heap_refused", 0, call_refused},
    {"heap_bytes", 0, call_bytes},
    {"md5_count", 0, call_md5_count},
    {"heap_reset", 0, call_reset},
    {"ignore_recoverable", 1, call_ignore_recoverable},
    {NULL, 0, NULL},
};

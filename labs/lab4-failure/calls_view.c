/* calls_view.c: host call handlers for view.h. */
#include "dynamo/view.h"
#include "handles.h"
#include "heap.h"
#include "out_parameters.h"

DEFINE_HANDLES(static, view)
DEFINE_OPEN_CALL(view)
DEFINE_CODEC_CALLS(view)

/* view_join(view, by, node, weight) -> [code] */
static void call_view_join(struct reader *in, struct writer *out)
{
    struct view *view = read_view(in);
    node_id by = read_node(in), node = read_node(in);

    answer_code(out, view_join(view, by, node, (uint32_t)read_uint(in)));
}

/* view_leave(view, by, node) -> [code] */
static void call_view_leave(struct reader *in, struct writer *out)
{
    struct view *view = read_view(in);
    node_id by = read_node(in);

    answer_code(out, view_leave(view, by, read_node(in)));
}

/* view_merge(into, from) -> [code] */
static void call_view_merge(struct reader *in, struct writer *out)
{
    struct view *into = read_view(in);

    answer_code(out, view_merge(into, read_view(in)));
}

/* view_changes(view, capacity)
 *     -> [count, [stamp, by, node, kind, weight, ...]] */
static void call_view_changes(struct reader *in, struct writer *out)
{
    struct view *view = read_view(in);
    size_t capacity, count, listed = 0;
    struct view_change *changes =
        read_output_array(in, sizeof *changes, &capacity);

    count = view_changes(view, changes, capacity);
    if (changes != NULL)
        listed = count < capacity ? count : capacity;
    write_array(out, 2);
    write_uint(out, count);
    write_array(out, (uint32_t)(5 * listed));
    for (size_t i = 0; i < listed; i++) {
        write_uint(out, changes[i].stamp);
        write_uint(out, changes[i].by);
        write_uint(out, changes[i].node);
        write_uint(out, changes[i].kind);
        write_uint(out, changes[i].weight);
    }
    free(changes);
}

/* view_members(view, capacity) -> [count, [node, ...]] */
static void call_view_members(struct reader *in, struct writer *out)
{
    struct view *view = read_view(in);
    size_t capacity;
    node_id *nodes = read_output_array(in, sizeof *nodes, &capacity);

    answer_node_list(out, view_members(view, nodes, capacity), nodes, capacity);
}

/* view_hash(view, hash: nil or 0) -> [code, hash, untouched] */
static void call_view_hash(struct reader *in, struct writer *out)
{
    struct view *view = read_view(in);
    struct result hash = read_result(in, sizeof(struct digest));
    int code = view_hash(view, place_of(hash));

    answer_one(out, code, hash, answer_raw_bytes);
}

/* ---- The ring built from a view, and a reference ring for comparison ---- */

enum {
    MEMBERS_LISTED = 4096,
    SAMPLES = 64, /* positions sampled, evenly spaced around the ring */
    ENCODING_SIZE_MAX = 1 << 16,
};

/* Reads a ring configuration as (strategy, T, Q, seed). Returns NULL if the
 * strategy is nil. */
static struct ring_config *read_config(struct reader *in,
                                       struct ring_config *storage)
{
    bool null_config = read_nil(in);

    memset(storage, 0, sizeof *storage);
    if (!null_config)
        storage->strategy = (enum ring_strategy)read_uint(in);
    storage->tokens = (uint32_t)read_uint(in);
    storage->partitions = (uint32_t)read_uint(in);
    storage->seed = read_uint(in);
    return null_config ? NULL : storage;
}

/* Writes three values that describe a ring: its members, the owner of each
 * sampled position up to the first failed lookup, and its encoding (empty if
 * encoding fails). */
static void write_ring(struct writer *out, struct ring *ring)
{
    node_id *members = alloc_marked(MEMBERS_LISTED * sizeof *members);
    uint8_t *bytes = alloc_marked(ENCODING_SIZE_MAX);
    size_t count = 0, samples = 0, length = 0;
    node_id owners[SAMPLES];

    if (ring != NULL) {
        count = ring_members(ring, members, MEMBERS_LISTED);
        while (samples < SAMPLES &&
               ring_lookup(ring, (struct position){(uint64_t)samples << 58, 0},
                           &owners[samples]) == DYN_OK)
            samples++;
        if (ring_encode(ring, bytes, ENCODING_SIZE_MAX, &length) != DYN_OK ||
            length > ENCODING_SIZE_MAX)
            length = 0;
    }
    write_nodes(out, members,
                count < MEMBERS_LISTED ? count : (size_t)MEMBERS_LISTED);
    write_nodes(out, owners, samples);
    write_bytes(out, bytes, length);
    free(bytes);
    free(members);
}

/* view_ring(view, ring: nil or 0, strategy, T, Q, seed)
 *     -> [code, created, the three values of write_ring, allocations] */
static void call_view_ring(struct reader *in, struct writer *out)
{
    struct view *view = read_view(in);
    struct ring_config storage, *config;
    struct ring *created = NULL;
    bool null_output = read_null_request(in);
    uint64_t allocations;
    int code;

    config = read_config(in, &storage);
    code = view_ring(view, config, null_output ? NULL : &created);
    /* Stop injecting allocation failures, since only view_ring is under
     * test. That resets the allocation count, so the reply includes it. */
    allocations = heap_count();
    heap_fail_at(0);
    write_array(out, 6);
    write_int(out, code);
    write_bool(out, created != NULL);
    write_ring(out, code == DYN_OK ? created : NULL);
    write_uint(out, allocations);
    if (code == DYN_OK)
        ring_close(created);
}

/* ring_told(strategy, T, Q, seed, [kind, node, weight, ...]) -> see view_ring
 *
 * Builds the reference ring by applying the joins and leaves directly. The
 * reply contains the result of ring_open, but no allocation count. */
static void call_ring_told(struct reader *in, struct writer *out)
{
    struct ring_config storage, *config = read_config(in, &storage);
    struct ring *created = NULL;
    int code = ring_open(&created, config);

    for (uint32_t remaining = read_array(in) / 3; remaining > 0; remaining--) {
        uint64_t kind = read_uint(in);
        node_id node = read_node(in);
        uint32_t weight = (uint32_t)read_uint(in);

        if (code == DYN_OK && kind == VIEW_JOIN)
            (void)ring_join(created, node, weight);
        else if (code == DYN_OK)
            (void)ring_leave(created, node);
    }
    write_array(out, 5);
    write_int(out, code);
    write_bool(out, created != NULL);
    write_ring(out, code == DYN_OK ? created : NULL);
    if (code == DYN_OK)
        ring_close(created);
}

const struct call view_calls[] = {
    {"view_open", 1, call_view_open},
    {"view_close", 1, call_view_close},
    {"view_join", 4, call_view_join},
    {"view_leave", 3, call_view_leave},
    {"view_merge", 2, call_view_merge},
    {"view_changes", 2, call_view_changes},
    {"view_members", 2, call_view_members},
    {"view_encode", 3, call_view_encode},
    {"view_hash", 2, call_view_hash},
    {"view_decode", 2, call_view_decode},
    {"view_ring", 6, call_view_ring},
    {"ring_told", 5, call_ring_told},
    {NULL, 0, NULL},
};

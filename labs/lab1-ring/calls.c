/* calls.c: the ring.h calls that a judge can make to a lab 1 host.
 *
 * Each handler is documented as `call(arguments) -> [reply]`. A nil argument
 * stands for a NULL pointer. Replies use these flags:
 * - created: the function returned a non-NULL ring.
 * - untouched: the function did not write to its output. */
#include "calls_node.h"
#include "dynamo/ring.h"
#include "handles.h"
#include "null_arguments.h"
#include "store.h"

enum { LIST_MAX = 4096 /* maximum length of a preference list */ };

DEFINE_HANDLES(static, ring)

static struct position read_position(struct reader *in)
{
    uint64_t hi = read_uint(in);

    return (struct position){hi, read_uint(in)};
}

/* Reads an array of positions into an exactly sized allocation, which the
 * caller frees. Returns NULL for nil. */
static struct position *read_positions(struct reader *in, size_t *count)
{
    struct position *positions;

    *count = 0;
    if (read_nil(in))
        return NULL;
    *count = read_array(in) / 2;
    positions = alloc_marked(*count * sizeof *positions);
    for (size_t i = 0; i < *count; i++)
        positions[i] = read_position(in);
    return positions;
}

static void write_position(struct writer *out, struct position position)
{
    write_uint(out, position.hi);
    write_uint(out, position.lo);
}

/* ring_position(key) -> [hi, lo] */
static void call_position(struct reader *in, struct writer *out)
{
    struct slice key = read_copy(in);

    write_array(out, 2);
    write_position(out, ring_position(key));
    free_copy(key);
}

/* ring_token(seed, node, index) -> [hi, lo] */
static void call_token(struct reader *in, struct writer *out)
{
    uint64_t seed = read_uint(in);
    node_id node = read_node(in);

    write_array(out, 2);
    write_position(out, ring_token(seed, node, (uint32_t)read_uint(in)));
}

/* Returns a non-NULL sentinel that shows whether a function has written to its
 * `struct ring **` output. */
static struct ring *sentinel_ring(void)
{
    return (struct ring *)&all_ring;
}

static void answer_new_ring(struct writer *out, struct place place, int code,
                            struct ring *created)
{
    answer_ring(out, place, code, created == sentinel_ring() ? NULL : created);
}

/* ring_open(ring, strategy, tokens, partitions, seed)
 *     -> [code, created]
 *
 * A nil strategy passes a NULL config. A nil ring passes a NULL output
 * pointer. */
static void call_open(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct ring *created = sentinel_ring();
    struct ring_config config;
    bool null_config = read_nil(in);
    int code;

    memset(&config, 0, sizeof config);
    if (!null_config)
        config.strategy = (enum ring_strategy)read_uint(in);
    config.tokens = (uint32_t)read_uint(in);
    config.partitions = (uint32_t)read_uint(in);
    config.seed = read_uint(in);
    code = ring_open(place.nowhere ? NULL : &created,
                     null_config ? NULL : &config);
    answer_new_ring(out, place, code, created);
}

/* ring_join(ring, node, weight) -> [code] */
static void call_join(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    node_id node = read_node(in);

    answer_code(out, ring_join(ring, node, (uint32_t)read_uint(in)));
}

/* ring_join_at(ring, node, [hi, lo, ...], count) -> [code]
 *
 * If `count` exceeds the number of tokens given, the array is padded with
 * identical tokens. */
static void call_join_at(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    node_id node = read_node(in);
    size_t given;
    struct position *tokens = read_positions(in, &given);
    uint64_t count = read_uint(in);

    if (count > given) {
        struct position *all = alloc_marked(count * sizeof *all);

        memcpy(all, tokens, given * sizeof *all);
        free(tokens);
        tokens = all;
    }
    answer_code(out, ring_join_at(ring, node, tokens, count));
    free(tokens);
}

/* ring_leave(ring, node) -> [code] */
static void call_leave(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);

    answer_code(out, ring_leave(ring, read_node(in)));
}

/* ring_members(ring, capacity) -> [count, [node, ...]]
 *
 * A capacity of 0 passes a NULL array. */
static void call_members(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    size_t capacity;
    node_id *nodes = read_output_array(in, sizeof *nodes, &capacity);

    answer_node_list(out, ring_members(ring, nodes, capacity), nodes, capacity);
}

/* ring_lookup(ring, hi, lo) -> [code, node, untouched] */
static void call_lookup(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    node_id *node = alloc_marked(sizeof *node);
    int code = ring_lookup(ring, read_position(in), node);

    write_array(out, 3);
    write_int(out, code);
    write_uint(out, *node);
    write_bool(out, is_still_marked(node, sizeof *node));
    free(node);
}

/* ring_preference_list(ring, hi, lo, n) -> [code, [node, ...], untouched]
 *
 * The output array has at most LIST_MAX entries, so that tests can pass a huge
 * n. */
static void call_preference_list(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    struct position position = read_position(in);
    size_t n = read_uint(in), capacity = n < LIST_MAX ? n : LIST_MAX;
    node_id *list = alloc_marked(capacity * sizeof *list);
    int code = ring_preference_list(ring, position, n, list);

    write_array(out, 3);
    write_int(out, code);
    write_nodes(out, list, code == DYN_OK ? capacity : 0);
    write_bool(out, is_still_marked(list, capacity * sizeof *list));
    free(list);
}

/* ring_successors(ring, hi, lo, skip, capacity)
 *     -> [code, count, [node, ...]] */
static void call_successors(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    struct position position = read_position(in);
    size_t skip = read_uint(in), capacity = read_uint(in);
    size_t *count = alloc_marked(sizeof *count), listed;
    node_id *list = alloc_marked(capacity * sizeof *list);
    int code = ring_successors(ring, position, skip, capacity, list, count);

    listed = code != DYN_OK ? 0 : *count < capacity ? *count : capacity;
    write_array(out, 3);
    write_int(out, code);
    write_uint(out, code == DYN_OK ? *count : 0);
    write_nodes(out, list, listed);
    free(list);
    free(count);
}

/* ring_partition(ring, hi, lo) -> [code, partition, untouched] */
static void call_partition(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    uint32_t *partition = alloc_marked(sizeof *partition);
    int code = ring_partition(ring, read_position(in), partition);

    write_array(out, 3);
    write_int(out, code);
    write_uint(out, *partition);
    write_bool(out, is_still_marked(partition, sizeof *partition));
    free(partition);
}

/* ring_owner(ring, partition) -> [code, node, untouched] */
static void call_owner(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    node_id *node = alloc_marked(sizeof *node);
    int code = ring_owner(ring, (uint32_t)read_uint(in), node);

    write_array(out, 3);
    write_int(out, code);
    write_uint(out, *node);
    write_bool(out, is_still_marked(node, sizeof *node));
    free(node);
}

/* ring_owners(ring, count) -> [last code, [node, ...]]
 *
 * Calls ring_owner for partitions 0 to count - 1, and stops at the first
 * error. */
static void call_owners(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    uint32_t count = (uint32_t)read_uint(in), p = 0;
    node_id *nodes = alloc_marked(count * sizeof *nodes);
    int code = DYN_OK;

    while (p < count && code == DYN_OK) {
        code = ring_owner(ring, p, &nodes[p]);
        p += code == DYN_OK;
    }
    write_array(out, 2);
    write_int(out, code);
    write_nodes(out, nodes, p);
    free(nodes);
}

/* ring_encode(ring, capacity) -> [code, length, bytes, untouched] */
static void call_encode(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    size_t capacity = read_uint(in), *length = alloc_marked(sizeof *length);
    uint8_t *bytes = capacity == 0 ? NULL : alloc_marked(capacity);
    int code = ring_encode(ring, bytes, capacity, length);
    bool complete = code == DYN_OK && *length <= capacity;

    write_array(out, 4);
    write_int(out, code);
    write_uint(out, *length);
    write_bytes(out, bytes, complete ? *length : 0);
    write_bool(out, is_still_marked(bytes, capacity));
    free(bytes);
    free(length);
}

/* ring_decode(ring, bytes) -> [code, created]
 *
 * A nil ring passes a NULL output pointer. */
static void call_decode(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct ring *created = sentinel_ring();
    struct slice bytes = read_copy(in);
    int code =
        ring_decode(place.nowhere ? NULL : &created, bytes.data, bytes.size);

    answer_new_ring(out, place, code, created);
    free_copy(bytes);
}

/* ring_shares(ring, n, capacity) -> [code, [share, ...], untouched]
 *
 * The reply has one share for each member that ring_members reports. */
static void call_shares(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);
    size_t n = read_uint(in), capacity = read_uint(in), count;
    double *shares = alloc_marked(capacity * sizeof *shares);
    int code = ring_shares(ring, n, shares, capacity);

    count = code == DYN_OK ? ring_members(ring, NULL, 0) : 0;
    if (count > capacity)
        count = capacity;
    write_array(out, 3);
    write_int(out, code);
    write_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++)
        write_double(out, shares[i]);
    write_bool(out, is_still_marked(shares, capacity * sizeof *shares));
    free(shares);
}

/* ring_metadata(ring) -> [entries] */
static void call_metadata(struct reader *in, struct writer *out)
{
    struct ring *ring = read_ring(in);

    answer_uint(out, ring_metadata(ring));
}

/* ring_moved(before, after, n, [hi, lo, ...])
 *     -> [code, keys, copies, untouched] */
static void call_moved(struct reader *in, struct writer *out)
{
    struct ring *before = read_ring(in), *after = read_ring(in);
    size_t n = read_uint(in), count;
    struct position *keys = read_positions(in, &count);
    struct ring_moved *moved = alloc_marked(sizeof *moved);
    int code = ring_moved(before, after, n, keys, count, moved);

    write_array(out, 4);
    write_int(out, code);
    write_uint(out, moved->keys);
    write_uint(out, moved->copies);
    write_bool(out, is_still_marked(moved, sizeof *moved));
    free(moved);
    free(keys);
}

static double *read_loads(struct reader *in, size_t *count)
{
    double *loads;

    *count = read_array(in);
    loads = alloc_marked(*count * sizeof *loads);
    for (size_t i = 0; i < *count; i++)
        loads[i] = read_double(in);
    return loads;
}

/* load_efficiency([load, ...]) -> [efficiency] */
static void call_efficiency(struct reader *in, struct writer *out)
{
    size_t count;
    double *loads = read_loads(in, &count);

    write_array(out, 1);
    write_double(out, load_efficiency(loads, count));
    free(loads);
}

/* load_imbalance([load, ...], threshold) -> [fraction] */
static void call_imbalance(struct reader *in, struct writer *out)
{
    size_t count;
    double *loads = read_loads(in, &count);

    write_array(out, 1);
    write_double(out, load_imbalance(loads, count, read_double(in)));
    free(loads);
}

/* ring_null(number, strategy 1 ring, strategy 3 ring) -> [result]
 *
 * Makes one of the calls in null_arguments.c. The handler has the same name as
 * the call so that the debugger can set a breakpoint on it. */
static void ring_null(struct reader *in, struct writer *out)
{
    uint64_t number = read_uint(in);
    struct ring *tokens = read_ring(in), *table = read_ring(in);

    write_array(out, 1);
    write_int(out, lab1_call_with_null(number, tokens, table));
}

/* The provided store. Real clusters run it on top of the student's ring. */
const struct program *const lab_programs[] = {&ring_program, NULL};

static const struct call ring_calls[] = {
    {"ring_position", 1, call_position},
    {"ring_token", 3, call_token},
    {"ring_open", 5, call_open},
    {"ring_close", 1, call_ring_close},
    {"ring_join", 3, call_join},
    {"ring_join_at", 4, call_join_at},
    {"ring_leave", 2, call_leave},
    {"ring_members", 2, call_members},
    {"ring_lookup", 3, call_lookup},
    {"ring_preference_list", 4, call_preference_list},
    {"ring_successors", 5, call_successors},
    {"ring_partition", 3, call_partition},
    {"ring_owner", 2, call_owner},
    {"ring_owners", 2, call_owners},
    {"ring_encode", 2, call_encode},
    {"ring_decode", 2, call_decode},
    {"ring_shares", 3, call_shares},
    {"ring_metadata", 1, call_metadata},
    {"ring_moved", 4, call_moved},
    {"load_efficiency", 1, call_efficiency},
    {"load_imbalance", 2, call_imbalance},
    {"ring_null", 3, ring_null},
    {NULL, 0, NULL},
};

const struct call *const lab_calls[] = {ring_calls, NULL};

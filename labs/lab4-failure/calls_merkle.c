/* calls_merkle.c: host call handlers for merkle.h. */
#include "dynamo/merkle.h"
#include "handles.h"
#include "out_parameters.h"

#include <stdio.h>

DEFINE_HANDLES(static, merkle)
DEFINE_OPEN_CALL(merkle)

/* merkle_put(tree, key, stored) -> [code] */
static void call_merkle_put(struct reader *in, struct writer *out)
{
    struct merkle *tree = read_merkle(in);
    struct slice key = read_copy(in), stored = read_copy(in);

    answer_code(out, merkle_put(tree, key, stored));
    free_copy(key);
    free_copy(stored);
}

/* Buffer size for a key or value that merkle_put_many generates. */
enum { TEXT_SIZE = 64 };

static struct slice format_slice(uint8_t *buffer, const char *format,
                                 uint64_t a, uint64_t b)
{
    int size = snprintf((char *)buffer, TEXT_SIZE, format,
                        (unsigned long long)a, (unsigned long long)b);

    return (struct slice){buffer, (size_t)size};
}

/* merkle_put_many(tree, first, count, revision) -> [last code, number of calls]
 *
 * Puts the value "I.REVISION" under the key "key-I" for `count` consecutive
 * values of I, starting at `first`. Stops at the first error. */
static void call_merkle_put_many(struct reader *in, struct writer *out)
{
    struct merkle *tree = read_merkle(in);
    uint64_t first = read_uint(in), count = read_uint(in);
    uint64_t revision = read_uint(in), calls = 0;
    uint8_t key[TEXT_SIZE], stored[TEXT_SIZE];
    int code = DYN_OK;

    while (calls < count && code == DYN_OK) {
        code = merkle_put(
            tree, format_slice(key, "key-%llu", first + calls, 0),
            format_slice(stored, "%llu.%llu", first + calls, revision));
        calls++;
    }
    write_array(out, 2);
    write_int(out, code);
    write_uint(out, calls);
}

/* merkle_remove(tree, key) -> [code] */
static void call_merkle_remove(struct reader *in, struct writer *out)
{
    struct merkle *tree = read_merkle(in);
    struct slice key = read_copy(in);

    answer_code(out, merkle_remove(tree, key));
    free_copy(key);
}

/* merkle_count(tree) -> [count] */
static void call_merkle_count(struct reader *in, struct writer *out)
{
    answer_uint(out, merkle_count(read_merkle(in)));
}

/* Reads a tree node as (depth, path). Returns NULL if the depth is nil. */
static struct merkle_node *read_merkle_node(struct reader *in,
                                            struct merkle_node *storage)
{
    struct merkle_node *node = read_nil(in) ? NULL : storage;
    struct slice path;

    if (node != NULL)
        node->depth = (uint32_t)read_uint(in);
    path = read_bytes(in);
    if (path.size != sizeof storage->path.byte)
        host_fail("malformed call: a path must be 16 bytes long");
    memcpy(storage->path.byte, path.data, path.size);
    return node;
}

/* merkle_hash(tree, depth, path, hash: nil or 0) -> [code, hash, untouched] */
static void call_merkle_hash(struct reader *in, struct writer *out)
{
    struct merkle *tree = read_merkle(in);
    struct merkle_node at, *node = read_merkle_node(in, &at);
    struct result hash = read_result(in, sizeof(struct digest));
    int code = merkle_hash(tree, node, place_of(hash));

    answer_one(out, code, hash, answer_raw_bytes);
}

/* merkle_describe(tree, depth, path, capacity or nil, null_length)
 *     -> see answer_encoded */
static void call_merkle_describe(struct reader *in, struct writer *out)
{
    struct merkle *tree = read_merkle(in);
    struct merkle_node at, *node = read_merkle_node(in, &at);
    struct encode_buffer room = read_encode_buffer(in);

    answer_encoded(out, room,
                   merkle_describe(tree, node, room.bytes, room.capacity,
                                   room.no_length ? NULL : &room.length));
}

/* merkle_compare(tree, depth, path, bytes, difference: nil or 0)
 *     -> [code, untouched, nodes, [depth, path, ...], keys, [key, ...]] */
static void call_merkle_compare(struct reader *in, struct writer *out)
{
    struct merkle *tree = read_merkle(in);
    struct merkle_node at, *node = read_merkle_node(in, &at);
    struct slice bytes = read_copy(in);
    struct merkle_difference *difference = alloc_marked(sizeof *difference);
    size_t nodes = 0, keys = 0;
    bool null = read_null_request(in), untouched;
    int code;

    code = merkle_compare(tree, node, bytes.data, bytes.size,
                          null ? NULL : difference);
    untouched = is_still_marked(difference, sizeof *difference);
    if (code == DYN_OK && !untouched) {
        nodes = difference->node_count < 16 ? difference->node_count : 16;
        keys = difference->key_count < 2 * MERKLE_LEAF_MAX
                   ? difference->key_count
                   : 2 * MERKLE_LEAF_MAX;
    }
    write_array(out, 6);
    write_int(out, code);
    write_bool(out, untouched);
    write_uint(out, untouched ? 0 : difference->node_count);
    write_array(out, (uint32_t)(2 * nodes));
    for (size_t i = 0; i < nodes; i++) {
        write_uint(out, difference->nodes[i].depth);
        write_bytes(out, difference->nodes[i].path.byte,
                    sizeof difference->nodes[i].path.byte);
    }
    write_uint(out, untouched ? 0 : difference->key_count);
    write_array(out, (uint32_t)keys);
    for (size_t i = 0; i < keys; i++)
        write_bytes(out, difference->keys[i].data, difference->keys[i].size);
    free(difference);
    free_copy(bytes);
}

const struct call merkle_calls[] = {
    {"merkle_open", 1, call_merkle_open},
    {"merkle_close", 1, call_merkle_close},
    {"merkle_put", 3, call_merkle_put},
    {"merkle_put_many", 4, call_merkle_put_many},
    {"merkle_remove", 2, call_merkle_remove},
    {"merkle_count", 1, call_merkle_count},
    {"merkle_hash", 4, call_merkle_hash},
    {"merkle_describe", 5, call_merkle_describe},
    {"merkle_compare", 5, call_merkle_compare},
    {NULL, 0, NULL},
};

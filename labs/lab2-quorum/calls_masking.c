/* calls_masking.c: host call handlers for masking.h. */
#include "arguments.h"
#include "dynamo/masking.h"

/* Reads [node, counter, writer, value, ...]. The array and each value get
 * exactly sized allocations, which free_replies frees. Returns NULL for nil. */
static struct register_reply *read_replies(struct reader *in, size_t *count)
{
    struct register_reply *replies;

    *count = 0;
    if (read_nil(in))
        return NULL;
    *count = read_array(in) / 4;
    replies = alloc_marked(*count * sizeof *replies);
    for (size_t i = 0; i < *count; i++) {
        struct slice value;
        uint8_t *copy;

        replies[i].from = read_node(in);
        replies[i].version.counter = read_uint(in);
        replies[i].version.writer = read_node(in);
        value = read_bytes(in);
        copy = value.size == 0 ? NULL : alloc_marked(value.size);
        if (value.size > 0)
            memcpy(copy, value.data, value.size);
        replies[i].value = (struct slice){copy, value.size};
    }
    return replies;
}

static void free_replies(struct register_reply *replies, size_t count)
{
    for (size_t i = 0; i < count; i++)
        free((uint8_t *)replies[i].value.data);
    free(replies);
}

/* masking_choose([replies], count, f, null_output) -> [code, chosen, untouched]
 *
 * If the replies are nil, passes a NULL array with the given count. */
static void call_choose(struct reader *in, struct writer *out)
{
    size_t given, *chosen = alloc_marked(sizeof *chosen);
    struct register_reply *replies = read_replies(in, &given);
    size_t count = read_uint(in);
    uint32_t f = (uint32_t)read_uint(in);
    bool null_output = read_uint(in) != 0;
    int code = masking_choose(replies, count, f, null_output ? NULL : chosen);

    write_array(out, 3);
    write_int(out, code);
    write_uint(out, *chosen);
    write_bool(out, is_still_marked(chosen, sizeof *chosen));
    free_replies(replies, given);
    free(chosen);
}

/* masking_counter([replies], count, f, null_output)
 *     -> [code, counter, untouched] */
static void call_counter(struct reader *in, struct writer *out)
{
    uint64_t *counter = alloc_marked(sizeof *counter);
    size_t given;
    struct register_reply *replies = read_replies(in, &given);
    size_t count = read_uint(in);
    uint32_t f = (uint32_t)read_uint(in);
    bool null_output = read_uint(in) != 0;
    int code = masking_counter(replies, count, f, null_output ? NULL : counter);

    write_array(out, 3);
    write_int(out, code);
    write_uint(out, *counter);
    write_bool(out, is_still_marked(counter, sizeof *counter));
    free_replies(replies, given);
    free(counter);
}

/* masking_size(n, f, null_output) -> [code, size, untouched] */
static void call_size(struct reader *in, struct writer *out)
{
    uint32_t *size = alloc_marked(sizeof *size);
    uint32_t n = (uint32_t)read_uint(in), f = (uint32_t)read_uint(in);
    bool null_output = read_uint(in) != 0;
    int code = masking_size(n, f, null_output ? NULL : size);

    write_array(out, 3);
    write_int(out, code);
    write_uint(out, *size);
    write_bool(out, is_still_marked(size, sizeof *size));
    free(size);
}

const struct call masking_calls[] = {
    {"masking_choose", 4, call_choose},
    {"masking_counter", 4, call_counter},
    {"masking_size", 3, call_size},
    {NULL, 0, NULL},
};

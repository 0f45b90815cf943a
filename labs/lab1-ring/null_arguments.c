/* null_arguments.c: calls to ring.h that pass one NULL pointer and otherwise
 * valid arguments.
 *
 * The judge refers to these calls by number
 * (tests/lab1-ring/student_nulls.cc). */
#include "null_arguments.h"

#include "calls.h"

#include <stdlib.h>

enum { CAPACITY = 4, BYTES = 256 };

/* Storage for the output parameters. */
struct results {
    struct ring *ring;
    node_id nodes[CAPACITY];
    double shares[CAPACITY];
    uint8_t bytes[BYTES];
    size_t number;
    uint32_t partition;
    struct ring_moved moved;
};

static int64_t call(uint64_t number, struct ring *tokens, struct ring *table,
                    struct results *out)
{
    const struct ring_config config = {RING_TOKENS, 1, 1, 1};
    const struct position at = {1, 1};

    switch (number) {
    case 0:
        return ring_open(NULL, &config);
    case 1:
        return ring_open(&out->ring, NULL);
    case 2:
        return ring_join(NULL, 9, 1);
    case 3:
        return ring_join_at(NULL, 9, &at, 1);
    case 4:
        return ring_join_at(tokens, 9, NULL, 1);
    case 5:
        return ring_leave(NULL, 9);
    case 6:
        return (int64_t)ring_members(NULL, out->nodes, CAPACITY);
    case 7:
        return (int64_t)ring_members(tokens, NULL, CAPACITY);
    case 8:
        return ring_lookup(NULL, at, out->nodes);
    case 9:
        return ring_lookup(tokens, at, NULL);
    case 10:
        return ring_preference_list(NULL, at, 1, out->nodes);
    case 11:
        return ring_preference_list(tokens, at, 1, NULL);
    case 12:
        return ring_successors(NULL, at, 0, CAPACITY, out->nodes, &out->number);
    case 13:
        return ring_successors(tokens, at, 0, CAPACITY, NULL, &out->number);
    case 14:
        return ring_successors(tokens, at, 0, CAPACITY, out->nodes, NULL);
    case 15:
        return ring_partition(NULL, at, &out->partition);
    case 16:
        return ring_partition(table, at, NULL);
    case 17:
        return ring_owner(NULL, 0, out->nodes);
    case 18:
        return ring_owner(table, 0, NULL);
    case 19:
        return ring_encode(NULL, out->bytes, BYTES, &out->number);
    case 20:
        return ring_encode(table, NULL, BYTES, &out->number);
    case 21:
        return ring_encode(table, out->bytes, BYTES, NULL);
    case 22:
        return ring_decode(NULL, out->bytes, BYTES);
    case 23:
        return ring_decode(&out->ring, NULL, BYTES);
    case 24:
        return ring_shares(NULL, 1, out->shares, CAPACITY);
    case 25:
        return ring_shares(tokens, 1, NULL, CAPACITY);
    case 26:
        return (int64_t)ring_metadata(NULL);
    case 27:
        return ring_moved(NULL, tokens, 1, &at, 1, &out->moved);
    case 28:
        return ring_moved(tokens, NULL, 1, &at, 1, &out->moved);
    case 29:
        return ring_moved(tokens, tokens, 1, NULL, 1, &out->moved);
    case 30:
        return ring_moved(tokens, tokens, 1, &at, 1, NULL);
    case 31:
        return load_efficiency(NULL, 2) != 0;
    case 32:
        return load_imbalance(NULL, 2, 0) != 0;
    /* In the remaining cases NULL is valid, because the array is empty. */
    case 33:
        return (int64_t)ring_members(tokens, NULL, 0);
    case 34:
        return ring_successors(tokens, at, 0, 0, NULL, &out->number);
    case 35:
        return ring_shares(tokens, 1, NULL, 0);
    case 36:
        return ring_moved(tokens, tokens, 1, NULL, 0, &out->moved);
    case 37:
        return ring_decode(&out->ring, NULL, 0);
    case 38:
        return load_efficiency(NULL, 0) == 1;
    case 39:
        return load_imbalance(NULL, 0, 0) != 0;
    default:
        host_fail("malformed call: unknown NULL argument case");
    }
}

int64_t lab1_call_with_null(uint64_t number, struct ring *tokens,
                            struct ring *table)
{
    struct results *out = alloc_marked(sizeof *out);
    int64_t result = call(number, tokens, table, out);

    free(out);
    return result;
}

/* calls_quorum.c: host call handlers for quorum.h. */
#include "arguments.h"
#include "dynamo/quorum.h"

static struct quorum *votes[SLOTS];

static struct quorum **vote_slot(struct reader *in)
{
    return &votes[read_slot(in)];
}

static struct quorum *read_vote(struct reader *in)
{
    return read_nil(in) ? NULL : *vote_slot(in);
}

/* quorum_open(vote, [node, ...], count, needed) -> [code, created, clean]
 *
 * A nil vote passes a NULL output pointer. A nil node list passes a NULL
 * array. */
static void call_open(struct reader *in, struct writer *out)
{
    bool null_output = read_nil(in);
    /* A non-NULL sentinel, which shows whether the output was written. */
    struct quorum *const sentinel = (struct quorum *)&votes;
    struct quorum **slot = null_output ? NULL : vote_slot(in),
                  *created = sentinel;
    size_t given;
    node_id *nodes = read_words(in, &given);
    size_t count = read_uint(in);
    int code =
        quorum_open(null_output ? NULL : &created, nodes, count, read_uint(in));

    free(nodes);
    write_array(out, 3);
    write_int(out, code);
    write_bool(out, created != sentinel && created != NULL);
    write_bool(out, code == DYN_OK || created == sentinel);
    if (code == DYN_OK && slot != NULL && created != sentinel)
        *slot = created;
}

/* quorum_close(vote) -> [] */
static void call_close(struct reader *in, struct writer *out)
{
    if (read_nil(in)) {
        quorum_close(NULL);
    } else {
        struct quorum **slot = vote_slot(in);

        quorum_close(*slot);
        *slot = NULL;
    }
    write_array(out, 0);
}

/* quorum_vote(vote, node, yes: 0 or 1) -> [code] */
static void call_vote(struct reader *in, struct writer *out)
{
    struct quorum *quorum = read_vote(in);
    node_id node = read_node(in);

    answer_code(out, quorum_vote(quorum, node, read_uint(in) != 0));
}

/* quorum_decision(vote) -> [decision, or a code] */
static void call_decision(struct reader *in, struct writer *out)
{
    answer_code(out, quorum_decision(read_vote(in)));
}

/* quorum_count(vote, yes: 0 or 1) -> [count] */
static void call_count(struct reader *in, struct writer *out)
{
    struct quorum *quorum = read_vote(in);

    answer_uint(out, quorum_count(quorum, read_uint(in) != 0));
}

/* quorum_silent(vote, capacity) -> [count, [node, ...]]
 *
 * A capacity of 0 passes a NULL array. A nil capacity passes a NULL array with
 * a capacity of 1. */
static void call_silent(struct reader *in, struct writer *out)
{
    struct quorum *quorum = read_vote(in);
    size_t capacity;
    node_id *nodes = read_output_array(in, sizeof *nodes, &capacity);

    answer_node_list(out, quorum_silent(quorum, nodes, capacity), nodes,
                     capacity);
}

/* Writes a bool as its raw byte, because reading an uninitialized bool would be
 * undefined behavior. */
static void write_flag(struct writer *out, const bool *flag)
{
    uint8_t byte;

    memcpy(&byte, flag, sizeof byte);
    write_uint(out, byte);
}

/* quorum_facts(n, r, w, f, null_output)
 *     -> [code, six numeric fields, safe, live, untouched]
 *
 * A nil n passes NULL for the sizes. */
static void call_facts(struct reader *in, struct writer *out)
{
    struct quorum_facts *facts = alloc_marked(sizeof *facts);
    struct quorum_sizes sizes = {0, 0, 0, 0};
    bool null_sizes = read_nil(in), null_output;
    int code;

    if (!null_sizes)
        sizes.n = (uint32_t)read_uint(in);
    sizes.r = (uint32_t)read_uint(in);
    sizes.w = (uint32_t)read_uint(in);
    sizes.f = (uint32_t)read_uint(in);
    null_output = read_uint(in) != 0;
    code = quorum_facts(null_sizes ? NULL : &sizes, null_output ? NULL : facts);
    write_array(out, 10);
    write_int(out, code);
    write_uint(out, facts->read_write_shared);
    write_uint(out, facts->read_read_shared);
    write_uint(out, facts->write_write_shared);
    write_uint(out, facts->read_survives);
    write_uint(out, facts->write_survives);
    write_uint(out, facts->register_survives);
    write_flag(out, &facts->masking_safe);
    write_flag(out, &facts->masking_live);
    write_bool(out, is_still_marked(facts, sizeof *facts));
    free(facts);
}

const struct call quorum_calls[] = {
    {"quorum_open", 4, call_open},   {"quorum_close", 1, call_close},
    {"quorum_vote", 3, call_vote},   {"quorum_decision", 1, call_decision},
    {"quorum_count", 2, call_count}, {"quorum_silent", 2, call_silent},
    {"quorum_facts", 5, call_facts}, {NULL, 0, NULL},
};

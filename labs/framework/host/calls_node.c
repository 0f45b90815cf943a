/* calls_node.c: see calls_node.h. */
#include "calls_node.h"
#include "call_sites.h"
#include "dynamo/setup.h"
#include "env/effects_codec.h"
#include "env/find_program.h"
#include "exact_copies.h"
#include "heap.h"
#include "store/store.h"
#include "wire/wire.h"

#include <stdlib.h>
#include <string.h>

/* The hosts of the warm-up and of some puzzles have no ring. */
#pragma weak ring_open
#pragma weak ring_close
#pragma weak ring_join
#pragma weak ring_owner

/* The node that this process hosts. `program` is NULL if no node is open. */
static struct {
    const struct program *program;
    struct node *node; /* owned by the program */
    struct env *env;
    struct store *store;
    uint32_t *weights;
} hosted;

/* ---- Arguments ---- */

static uint32_t read_uint32(struct reader *in)
{
    uint64_t value = read_uint(in);

    if (value > UINT32_MAX)
        host_fail("malformed call: a number exceeds 32 bits");
    return (uint32_t)value;
}

static const struct program *read_program(struct reader *in)
{
    const struct program *const found =
        find_program(lab_programs, read_string(in));

    if (found == NULL)
        host_fail("malformed call: unknown program name");
    return found;
}

/* Reads the member list. The caller must free the result. */
static node_id *read_members(struct reader *in, size_t *count)
{
    node_id *members;

    *count = read_array(in);
    members = alloc_marked(*count * sizeof *members);
    for (size_t i = 0; i < *count; i++)
        members[i] = read_uint32(in);
    return members;
}

/* Reads an empty list, for which it returns NULL, or one weight per member. The
 * caller must free the result. */
static uint32_t *read_weights(struct reader *in, size_t member_count)
{
    const size_t count = read_array(in);
    uint32_t *weights;

    if (count == 0)
        return NULL;
    if (count != member_count)
        host_fail("malformed call: wrong number of weights");
    weights = alloc_marked(count * sizeof *weights);
    for (size_t i = 0; i < count; i++)
        weights[i] = read_uint32(in);
    return weights;
}

static struct ring_config read_ring(struct reader *in)
{
    struct ring_config ring;

    ring.strategy = (enum ring_strategy)read_uint32(in);
    ring.tokens = read_uint32(in);
    ring.partitions = read_uint32(in);
    ring.seed = read_uint(in);
    return ring;
}

/* Loads the store with the data that survived the node's previous process. */
static void read_store(struct reader *in)
{
    uint32_t elements = read_array(in);

    if (elements % 2 != 0)
        host_fail("malformed call: a key in the store has no value");
    for (uint32_t i = 0; i < elements; i += 2) {
        struct slice key = read_bytes(in), value = read_bytes(in);

        if (key.size < 1 || key.size > STORE_KEY_MAX ||
            value.size > STORE_VALUE_MAX)
            host_fail("malformed call: the size of a stored key or value is "
                      "out of range");
        if (hosted.store->engine->put(hosted.store, key, value) != DYN_OK)
            host_fail("cannot allocate memory for the node's store");
    }
}

/* ---- Events ---- */

/* Starts a new event. The next argument is the current simulated time. */
static void begin_event(struct reader *in)
{
    uint64_t now_ms = read_uint(in);

    if (hosted.program == NULL)
        host_fail("malformed call: no node is open");
    env_begin(hosted.env, now_ms);
}

/* Appends the error and the effects that the handler recorded to the reply. */
static void write_effects(struct writer *out)
{
    size_t count, size;
    const struct effect *effects = env_effects(hosted.env, &count);

    write_int(out, env_error(hosted.env));
    size = effects_encode(effects, count, NULL, 0);
    effects_encode(effects, count, reserve_bytes(out, size), size);
    /* The simulation decides which writes a crash loses, so this copy of the
     * store treats every write as durable. */
    (void)hosted.store->engine->sync(hosted.store);
}

static void close_hosted(void)
{
    env_close(hosted.env);
    if (hosted.store != NULL)
        hosted.store->engine->close(hosted.store);
    free(hosted.weights);
    memset(&hosted, 0, sizeof hosted);
}

/* Opens the program. Its state is stored in hosted.node, even if the open
 * function fails. */
static int open_program(const struct program *program, struct config config)
{
    struct exact_copies copies = {.count = 0};
    struct node **created = alloc_marked(sizeof(void *));
    int code;

    *created = NULL;
    code = CALL_HANDLER(hosted.env, program->open, created,
                        copy_config(&copies, config), hosted.env);
    hosted.node = *created;
    if (code == DYN_OK && hosted.node != NULL)
        hosted.program = program;
    free(created);
    exact_copies_free(&copies);
    return code;
}

/* node_open(program, self, [member, ...], [weight, ...], strategy, tokens,
 *     partitions, seed, each value in config.def, disk, now_ms, random_seed,
 *     [key, value, ...])
 *     -> [code, 1 if a node was created or else 0, error, effects] */
static void call_open(struct reader *in, struct writer *out)
{
    const struct program *program = read_program(in);
    struct config config = {.self = read_uint32(in)};
    node_id *members = read_members(in, &config.member_count);
    uint64_t now_ms, random_seed;
    int code;

    if (hosted.program != NULL)
        host_fail("malformed call: a node is already open");
    config.members = members;
    config.weights = hosted.weights = read_weights(in, config.member_count);
    config.ring = read_ring(in);
#define CONFIG_VALUE(name, min, max, default_value, text)                      \
    config.name = read_uint32(in);
#include "dynamo/config.def"
    config.disk = read_uint32(in);
    now_ms = read_uint(in);
    random_seed = read_uint(in);
    hosted.store = store_memory();
    hosted.env =
        hosted.store != NULL ? env_open(hosted.store, random_seed) : NULL;
    if (hosted.env == NULL)
        host_fail("cannot allocate memory for a node");
    env_observe(hosted.env, &call_site_observer);
    read_store(in);
    env_begin(hosted.env, now_ms);

    code = open_program(program, config);
    write_array(out, 4);
    write_int(out, code);
    write_uint(out, hosted.node != NULL);
    write_effects(out);
    if (hosted.program == NULL)
        close_hosted();
    free(members);
}

/* node_open_with_kinds([number, required fields, optional fields, ...], the
 *     arguments of node_open), for a lab that declares kinds of message */
static void call_open_with_kinds(struct reader *in, struct writer *out)
{
    for (uint32_t left = read_array(in); left >= 3; left -= 3) {
        const uint64_t number = read_uint(in);
        struct message_schema kind = {.label = "unnamed"};

        if (number < LAB_KIND_FIRST || number > LAB_KIND_LAST)
            host_fail("malformed call: the kind of message is not reserved");
        kind.has = read_uint(in);
        kind.may = read_uint(in);
        lab_kinds[number - LAB_KIND_FIRST] = kind;
    }
    call_open(in, out);
}

/* node_partitions([member, ...], [weight, ...], strategy, tokens, partitions,
 *     seed) -> [code, [the owner of each partition, ...]] */
static void call_partitions(struct reader *in, struct writer *out)
{
    struct config config = {0};
    node_id *members = read_members(in, &config.member_count), *owners;
    uint32_t *weights = read_weights(in, config.member_count), count;
    struct ring *ring = NULL;
    int code;

    config.members = members;
    config.weights = weights;
    config.ring = read_ring(in);
    count = config.ring.partitions;
    owners = alloc_marked(count * sizeof *owners);
    code = ring_owner != NULL ? setup_ring(&ring, &config) : DYN_EINVAL;
    for (uint32_t i = 0; i < count && code == DYN_OK; i++)
        code = ring_owner(ring, i, &owners[i]);
    if (ring != NULL)
        ring_close(ring);
    write_array(out, 2);
    write_int(out, code);
    write_array(out, code == DYN_OK ? count : 0);
    for (uint32_t i = 0; i < count && code == DYN_OK; i++)
        write_uint(out, owners[i]);
    free(owners);
    free(weights);
    free(members);
}

/* node_request(now_ms, request, bytes) -> [error, effects] */
static void call_request(struct reader *in, struct writer *out)
{
    struct exact_copies copies = {.count = 0};
    struct request request;
    request_id id;

    begin_event(in);
    id = read_uint(in);
    if (request_decode(&request, read_bytes(in)) != DYN_OK)
        host_fail("malformed call: cannot decode the request");
    CALL_HANDLER(hosted.env, hosted.program->on_request, hosted.node,
                 hosted.env, id, copy_request(&copies, request));
    exact_copies_free(&copies);
    write_array(out, 2);
    write_effects(out);
}

/* node_message(now_ms, from, bytes) -> [error, effects, decoded]
 *
 * `decoded` is the result of message_decode. The handler is called only if
 * decoding succeeds. */
static void call_message(struct reader *in, struct writer *out)
{
    struct exact_copies copies = {.count = 0};
    struct message message;
    node_id from;
    int decoded;

    begin_event(in);
    from = read_uint32(in);
    decoded = message_decode(&message, read_bytes(in));
    if (decoded == DYN_OK)
        CALL_HANDLER(hosted.env, hosted.program->on_message, hosted.node,
                     hosted.env, from, copy_message(&copies, message));
    exact_copies_free(&copies);
    write_array(out, 3);
    write_effects(out);
    write_int(out, decoded);
}

/* node_timer(now_ms, timer, kind, arg) -> [error, effects] */
static void call_timer(struct reader *in, struct writer *out)
{
    timer_id timer;
    int64_t kind;

    begin_event(in);
    timer = read_uint(in);
    kind = read_int(in);
    if (kind < INT32_MIN || kind > INT32_MAX)
        host_fail("malformed call: a timer's kind exceeds 32 bits");
    CALL_HANDLER(hosted.env, hosted.program->on_timer, hosted.node, hosted.env,
                 timer, (int)kind, read_uint(in));
    write_array(out, 2);
    write_effects(out);
}

/* node_close() -> []. Does nothing if no node is open. */
static void call_close(struct reader *, struct writer *out)
{
    if (hosted.program != NULL)
        hosted.program->close(hosted.node);
    close_hosted();
    write_array(out, 0);
}

/* node_discard() -> []. Frees the node's memory without running student code,
 * so that the host of a crashed node can be reused. */
static void call_discard(struct reader *, struct writer *out)
{
    close_hosted();
    heap_reset();
    write_array(out, 0);
}

enum {
    NODE_OPEN_ARGUMENTS = 12
#define CONFIG_VALUE(name, min, max, default_value, text) +1
#include "dynamo/config.def"
};

const struct call event_calls[] = {
    {"node_open", NODE_OPEN_ARGUMENTS, call_open},
    {"node_open_with_kinds", 1 + NODE_OPEN_ARGUMENTS, call_open_with_kinds},
    {"node_partitions", 6, call_partitions},
    {"node_request", 3, call_request},
    {"node_message", 3, call_message},
    {"node_timer", 4, call_timer},
    {"node_close", 0, call_close},
    {"node_discard", 0, call_discard},
    {NULL, 0, NULL},
};

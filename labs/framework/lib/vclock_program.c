/* vclock_program.c: the "vclock" program, which versions values with the
 * paper's vector clocks. */
#include "dynamo/coordinator.h"
#include "dynamo/err.h"
#include "dynamo/siblings.h"

#include <stdlib.h>
#include <string.h>

/* Decodes a set, treating zero bytes as the empty set. The caller closes the
 * set. */
static int open_set(struct slice bytes, struct siblings **set)
{
    return bytes.size == 0 ? siblings_open(set)
                           : siblings_decode(set, bytes.data, bytes.size);
}

static int encode_set(const struct siblings *set, struct slice *bytes)
{
    uint8_t *buffer;
    size_t size = 0;

    if (siblings_encode(set, NULL, 0, &size) == DYN_ETODO)
        return DYN_ETODO;
    buffer = malloc(size);
    if (buffer == NULL)
        return DYN_ENOMEM;
    (void)siblings_encode(set, buffer, size, &size);
    *bytes = (struct slice){buffer, size};
    return DYN_OK;
}

static int put_version(struct slice set, const struct vclock *context,
                       node_id node, uint64_t time_ms, struct slice value,
                       struct slice *made)
{
    struct siblings *held;
    int rv = open_set(set, &held);

    if (rv != DYN_OK)
        return rv;
    rv = siblings_put(held, context, node, time_ms, value, VCLOCK_PAIRS_MAX);
    if (rv == DYN_OK && siblings_count(held) > REPLY_VALUES_MAX)
        rv = DYN_ERANGE;
    if (rv == DYN_OK)
        rv = encode_set(held, made);
    siblings_close(held);
    return rv;
}

static int merge_versions(struct slice a, struct slice b, struct slice *merged)
{
    struct siblings *into, *from;
    int rv = open_set(a, &into);

    if (rv != DYN_OK)
        return rv;
    rv = open_set(b, &from);
    if (rv == DYN_OK) {
        rv = siblings_merge(into, from);
        siblings_close(from);
    }
    if (rv == DYN_OK && a.size == 0 && b.size == 0)
        *merged = (struct slice){NULL, 0}; /* the key was never stored */
    else if (rv == DYN_OK)
        rv = encode_set(into, merged);
    siblings_close(into);
    return rv;
}

/* Returns whether siblings_at or siblings_count is still a stub. */
static bool is_unreadable(const struct siblings *set)
{
    const struct vclock *clock;
    struct slice value;
    const int rv = siblings_at(set, 0, &clock, &value);

    return rv == (siblings_count(set) == 0 ? DYN_OK : DYN_ETODO);
}

static int read_versions(struct slice set, struct slice **values, size_t *count,
                         struct vclock **context)
{
    struct siblings *held;
    struct slice *array, value;
    const struct vclock *clock;
    size_t versions, size = 0;
    uint8_t *at;
    int rv = open_set(set, &held);

    if (rv != DYN_OK)
        return rv;
    if (is_unreadable(held)) {
        siblings_close(held);
        return DYN_ETODO;
    }
    versions = siblings_count(held);
    for (size_t i = 0; siblings_at(held, i, &clock, &value) == DYN_OK; i++)
        size += value.size;
    array = malloc(versions * sizeof *array + size + 1);
    rv = array == NULL ? DYN_ENOMEM : siblings_context(held, context);
    if (rv != DYN_OK) {
        free(array);
        siblings_close(held);
        return rv;
    }
    at = (uint8_t *)(array + versions);
    for (size_t i = 0; siblings_at(held, i, &clock, &value) == DYN_OK; i++) {
        if (value.size > 0)
            memcpy(at, value.data, value.size);
        array[i] = (struct slice){at, value.size};
        at += value.size;
    }
    siblings_close(held);
    *values = array;
    *count = versions;
    return DYN_OK;
}

static const struct version_rules rules = {
    .name = "vclock",
    .put = put_version,
    .merge = merge_versions,
    .read = read_versions,
};

/* Returns a function of part B that a get needs and that is still a stub, or
 * NULL. A node drops the replies that it cannot merge, so the tests would
 * otherwise report only a timeout. */
static const char *find_stub(void)
{
    struct siblings *a = NULL, *b = NULL;
    struct vclock *clock = NULL;
    const char *stub = NULL;

    if (siblings_open(&a) == DYN_ETODO)
        return "siblings_open";
    if (a != NULL && siblings_open(&b) == DYN_OK) {
        if (siblings_merge(a, b) == DYN_ETODO)
            stub = "siblings_merge";
        else if (siblings_context(a, &clock) == DYN_ETODO)
            stub = "siblings_context";
    }
    vclock_close(clock);
    siblings_close(a);
    siblings_close(b);
    return stub;
}

static int node_open(struct node **node, const struct config *config,
                     struct env *env)
{
    const char *stub = find_stub();

    if (stub != NULL) {
        env_note_failure(env, stub, "siblings.c");
        return DYN_ETODO;
    }
    return coordinator_open(node, config, env, &rules);
}

const struct program vclock_program = {
    .name = "vclock",
    .open = node_open,
    .on_request = coordinator_on_request,
    .on_message = coordinator_on_message,
    .on_timer = coordinator_on_timer,
    .close = coordinator_close,
};

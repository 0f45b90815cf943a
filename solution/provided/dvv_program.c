/* dvv_program.c: runs the coordinator on dotted version vector sets, by
 * implementing the version rules of dynamo/coordinator.h. */
#include "dvv_storage.h"
#include "dynamo/coordinator.h"
#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* Decodes a set, treating zero bytes as the empty set. The caller closes the
 * set. */
static int open_set(struct slice bytes, struct dvv **set)
{
    return bytes.size == 0 ? dvv_open(set)
                           : dvv_decode(set, bytes.data, bytes.size);
}

static int encode_set(const struct dvv *set, struct slice *bytes)
{
    uint8_t *buffer;
    size_t size;
    int rv;

    if (dvv_encode(set, NULL, 0, &size) == DYN_ETODO)
        return DYN_ETODO;
    buffer = malloc(size);
    if (buffer == NULL)
        return DYN_ENOMEM;
    rv = dvv_encode(set, buffer, size, &size);
    if (rv != DYN_OK) {
        free(buffer);
        return rv;
    }
    *bytes = (struct slice){buffer, size};
    return DYN_OK;
}

static int put_version(struct slice set, const struct vclock *context,
                       node_id node, uint64_t time_ms, struct slice value,
                       struct slice *updated)
{
    struct dvv *held;
    int rv = open_set(set, &held);

    if (rv != DYN_OK)
        return rv;
    rv = dvv_put(held, context, node, time_ms, value);
    if (rv == DYN_OK && held->count > REPLY_VALUES_MAX)
        rv = DYN_ERANGE;
    if (rv == DYN_OK)
        rv = encode_set(held, updated);
    dvv_close(held);
    return rv;
}

static int merge_versions(struct slice a, struct slice b, struct slice *merged)
{
    struct dvv *into, *from;
    int rv = open_set(a, &into);

    if (rv != DYN_OK)
        return rv;
    rv = open_set(b, &from);
    if (rv == DYN_OK) {
        rv = dvv_merge(into, from);
        dvv_close(from);
    }
    if (rv == DYN_OK && a.size == 0 && b.size == 0)
        *merged = (struct slice){NULL, 0}; /* the key was never stored */
    else if (rv == DYN_OK)
        rv = encode_set(into, merged);
    dvv_close(into);
    return rv;
}

static int read_versions(struct slice set, struct slice **values, size_t *count,
                         struct vclock **context)
{
    struct dvv *held;
    struct slice *array;
    size_t size = 0;
    uint8_t *at;
    int rv = open_set(set, &held);

    if (rv != DYN_OK)
        return rv;
    for (size_t i = 0; i < held->count; i++)
        size += held->versions[i].value.size;
    array = malloc(held->count * sizeof *array + size + 1);
    rv = array == NULL ? DYN_ENOMEM : dvv_context(held, context);
    if (rv != DYN_OK) {
        free(array);
        dvv_close(held);
        return rv;
    }
    at = (uint8_t *)(array + held->count);
    for (size_t i = 0; i < held->count; i++) {
        const struct slice value = held->versions[i].value;

        memcpy(at, value.data, value.size);
        array[i] = (struct slice){at, value.size};
        at += value.size;
    }
    assert(at == (uint8_t *)(array + held->count) + size);
    *values = array;
    *count = held->count;
    dvv_close(held);
    return DYN_OK;
}

static const struct version_rules rules = {
    .name = "dvv",
    .put = put_version,
    .merge = merge_versions,
    .read = read_versions,
};

static int node_open(struct node **node, const struct config *config,
                     struct env *env)
{
    if (version_rules_written(&rules, env, rules.name) == DYN_ETODO) {
        env_note_failure(env, "dvv_merge", "");
        return DYN_ETODO;
    }
    return coordinator_open(node, config, env, &rules);
}

const struct program dvv_program = {
    .name = "dvv",
    .open = node_open,
    .on_request = coordinator_on_request,
    .on_message = coordinator_on_message,
    .on_timer = coordinator_on_timer,
    .close = coordinator_close,
};

/* dvv.c: the concurrent versions of one key, distinguished by dotted version
 * vectors.
 *
 * The interface is specified in dynamo/dvv.h. */
/* Package edition 3. Keep this line. */
#include "dynamo/dvv.h"

#include "dynamo/bytes.h"
#include "dynamo/coordinator.h"
#include "dynamo/err.h"

#include <stdlib.h>

/* @provided E */

/* The core track provides everything in this file except dvv_put and
 * dvv_merge. Both can build their result in a new set with covers(), find_dot()
 * and insert(), and then call replace_set(). */

#include <assert.h>
#include <stdbool.h>
#include <string.h>

struct sibling {
    struct dot dot;
    uint8_t *value;
    size_t size;
};

/* The versions are sorted by dot, which is also their order in the encoding. */
struct dvv {
    struct vclock *clock;
    struct sibling *versions; /* `count` used, `capacity` allocated */
    size_t count, capacity;
};

/* @starter
struct dvv {
    size_t count;
    // Add fields for the clock and the versions. Note that message.h already
    // defines a struct version, so you need a different name.
};
@end */

/* ---- Dotted version vector sets ---- */

/* @provided */

/* Returns true if `dot` is in the causal history that `clock` describes,
 * whether or not that version is still stored. */
static bool covers(const struct vclock *clock, struct dot dot)
{
    return dot.counter <= vclock_counter(clock, dot.node);
}

static int compare_dots(struct dot a, struct dot b)
{
    if (a.node != b.node)
        return a.node < b.node ? -1 : 1;
    return (a.counter > b.counter) - (a.counter < b.counter);
}

/* Returns the version with the given dot, or NULL if the set lacks it. */
static inline const struct sibling *find_dot(const struct dvv *set,
                                             struct dot dot)
{
    for (size_t i = 0; i < set->count; i++)
        if (compare_dots(set->versions[i].dot, dot) == 0)
            return &set->versions[i];
    return NULL;
}

static int reserve(struct dvv *set, size_t capacity)
{
    struct sibling *grown;

    if (capacity <= set->capacity)
        return DYN_OK;
    grown = realloc(set->versions, capacity * sizeof *grown);
    if (grown == NULL)
        return DYN_ENOMEM;
    set->versions = grown;
    set->capacity = capacity;
    return DYN_OK;
}

/* Inserts a copy of a version, keeping the set sorted by dot. */
static int insert(struct dvv *set, struct dot dot, struct slice value)
{
    struct sibling version = {dot, NULL, value.size};
    size_t i = set->count;
    int rv = reserve(set, set->count + 1);

    assert(value.size <= VALUE_SIZE_MAX);
    if (rv != DYN_OK)
        return rv;
    version.value = malloc(value.size > 0 ? value.size : 1);
    if (version.value == NULL)
        return DYN_ENOMEM;
    if (value.size > 0)
        memcpy(version.value, value.data, value.size);
    while (i > 0 && compare_dots(dot, set->versions[i - 1].dot) < 0) {
        set->versions[i] = set->versions[i - 1];
        i--;
    }
    assert(set->count < set->capacity);
    set->versions[i] = version;
    set->count++;
    return DYN_OK;
}

/* @solution */

/* Copies the surviving versions of `from` to `into`, skipping duplicates. A
 * version survives if `clock` does not cover its dot or if `other` also
 * contains the version. `other` may be NULL. */
static int insert_surviving(struct dvv *into, const struct dvv *from,
                            const struct vclock *clock, const struct dvv *other)
{
    int rv = DYN_OK;

    assert(into != from);
    for (size_t i = 0; rv == DYN_OK && i < from->count; i++) {
        const struct sibling *version = &from->versions[i];

        if (covers(clock, version->dot) &&
            (other == NULL || find_dot(other, version->dot) == NULL))
            continue;
        if (find_dot(into, version->dot) != NULL)
            continue;
        rv = insert(into, version->dot,
                    (struct slice){version->value, version->size});
    }
    return rv;
}

/* @provided */

/* Moves the contents of `replacement` into `set`. Frees the old contents of
 * `set` and the `replacement` struct. */
static inline void replace_set(struct dvv *set, struct dvv *replacement)
{
    struct dvv old = *set;

    assert(set != replacement);
    *set = *replacement;
    *replacement = old;
    dvv_close(replacement);
}

/* @starter
@end */

int dvv_open(struct dvv **set)
{
    /* @provided */
    struct dvv *created;
    int rv;

    if (set == NULL)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    rv = vclock_open(&created->clock);
    if (rv != DYN_OK) {
        free(created);
        return rv;
    }
    *set = created;
    return DYN_OK;
    /* @starter
    (void)set;
    return DYN_ETODO;
    @end */
}

void dvv_close(struct dvv *set)
{
    /* @provided */
    if (set == NULL)
        return;
    vclock_close(set->clock);
    for (size_t i = 0; i < set->count; i++)
        free(set->versions[i].value);
    free(set->versions);
    free(set);
    /* @starter
    (void)set;
    @end */
}

int dvv_put(struct dvv *set, const struct vclock *context, node_id node,
            uint64_t time_ms, struct slice value)
{
    /* @solution */
    struct dvv *result;
    int rv;

    if (set == NULL || context == NULL ||
        (value.data == NULL && value.size > 0))
        return DYN_EINVAL;
    if (value.size > VALUE_SIZE_MAX)
        return DYN_EINVAL;
    rv = dvv_open(&result);
    if (rv != DYN_OK)
        return rv;
    /* Drop the versions that the client has read, and keep all others. */
    rv = insert_surviving(result, set, context, NULL);
    if (rv == DYN_OK)
        rv = vclock_merge(result->clock, set->clock);
    if (rv == DYN_OK)
        rv = vclock_merge(result->clock, context);
    if (rv == DYN_OK)
        rv = vclock_increment(result->clock, node, time_ms);
    if (rv == DYN_OK)
        rv = insert(result,
                    (struct dot){node, vclock_counter(result->clock, node)},
                    value);
    if (rv == DYN_OK)
        replace_set(set, result);
    else
        dvv_close(result);
    return rv;
    /* @starter
    (void)set;
    (void)context;
    (void)node;
    (void)time_ms;
    (void)value;
    return DYN_ETODO;
    @end */
}

int dvv_merge(struct dvv *into, const struct dvv *from)
{
    /* @solution */
    struct dvv *result;
    int rv;

    if (into == NULL || from == NULL)
        return DYN_EINVAL;
    rv = dvv_open(&result);
    if (rv != DYN_OK)
        return rv;
    rv = insert_surviving(result, into, from->clock, from);
    if (rv == DYN_OK)
        rv = insert_surviving(result, from, into->clock, into);
    if (rv == DYN_OK)
        rv = vclock_merge(result->clock, into->clock);
    if (rv == DYN_OK)
        rv = vclock_merge(result->clock, from->clock);
    if (rv == DYN_OK)
        replace_set(into, result);
    else
        dvv_close(result);
    return rv;
    /* @starter
    (void)into;
    (void)from;
    return DYN_ETODO;
    @end */
}

size_t dvv_count(const struct dvv *set)
{
    /* @provided */
    return set != NULL ? set->count : 0;
    /* @starter
    (void)set;
    return 0;
    @end */
}

int dvv_at(const struct dvv *set, size_t index, struct dot *dot,
           struct slice *value)
{
    /* @provided */
    if (set == NULL || dot == NULL || value == NULL)
        return DYN_EINVAL;
    if (index >= set->count)
        return DYN_ENOENT;
    *dot = set->versions[index].dot;
    *value =
        (struct slice){set->versions[index].value, set->versions[index].size};
    return DYN_OK;
    /* @starter
    (void)set;
    (void)index;
    (void)dot;
    (void)value;
    return DYN_ETODO;
    @end */
}

int dvv_context(const struct dvv *set, struct vclock **context)
{
    /* @provided */
    if (set == NULL || context == NULL)
        return DYN_EINVAL;
    return vclock_copy(context, set->clock);
    /* @starter
    (void)set;
    (void)context;
    return DYN_ETODO;
    @end */
}

/* ---- Serialization ---- */

/* @provided */

enum { NUMBER_SIZE = 4, VERSION_HEADER_SIZE = 16 };

/* Consumes one version from the front of `rest` and adds it to the set. */
static int read_version(struct dvv *set, struct slice *rest)
{
    struct dot dot;
    uint64_t size;
    int rv;

    if (rest->size < VERSION_HEADER_SIZE)
        return DYN_ECORRUPT;
    dot.node = (node_id)bytes_read(rest->data, 4);
    dot.counter = bytes_read(rest->data + 4, 8);
    size = bytes_read(rest->data + 12, NUMBER_SIZE);
    if (dot.counter == 0 || !covers(set->clock, dot))
        return DYN_ECORRUPT;
    if (set->count > 0 &&
        compare_dots(set->versions[set->count - 1].dot, dot) >= 0)
        return DYN_ECORRUPT;
    if (size > VALUE_SIZE_MAX || size > rest->size - VERSION_HEADER_SIZE)
        return DYN_ECORRUPT;
    rv = insert(set, dot,
                (struct slice){rest->data + VERSION_HEADER_SIZE, size});
    rest->data += VERSION_HEADER_SIZE + size;
    rest->size -= VERSION_HEADER_SIZE + size;
    return rv;
}

/* Decodes a clock and the versions that follow it into an empty set. */
static int read_set(struct dvv *set, struct slice rest)
{
    uint64_t size, count;
    int rv;

    assert(set->count == 0);
    if (rest.size < NUMBER_SIZE)
        return DYN_ECORRUPT;
    size = bytes_read(rest.data, NUMBER_SIZE);
    if (rest.size - NUMBER_SIZE < NUMBER_SIZE ||
        size > rest.size - 2 * NUMBER_SIZE)
        return DYN_ECORRUPT;
    vclock_close(set->clock);
    set->clock = NULL;
    rv = vclock_decode(&set->clock, rest.data + NUMBER_SIZE, size);
    if (rv != DYN_OK)
        return rv;
    count = bytes_read(rest.data + NUMBER_SIZE + size, NUMBER_SIZE);
    rest.data += 2 * NUMBER_SIZE + size;
    rest.size -= 2 * NUMBER_SIZE + size;
    for (uint64_t i = 0; rv == DYN_OK && i < count; i++)
        rv = read_version(set, &rest);
    if (rv == DYN_OK && rest.size > 0)
        return DYN_ECORRUPT;
    return rv;
}

/* @starter
@end */

int dvv_encode(const struct dvv *set, uint8_t *bytes, size_t capacity,
               size_t *length)
{
    /* @provided */
    size_t clock_size;

    if (set == NULL || length == NULL || (bytes == NULL && capacity > 0))
        return DYN_EINVAL;
    (void)vclock_encode(set->clock, NULL, 0, &clock_size);
    *length = NUMBER_SIZE + clock_size + NUMBER_SIZE;
    for (size_t i = 0; i < set->count; i++)
        *length += VERSION_HEADER_SIZE + set->versions[i].size;
    if (*length > capacity || bytes == NULL)
        return DYN_ERANGE;
    bytes_write(bytes, NUMBER_SIZE, clock_size);
    (void)vclock_encode(set->clock, bytes + NUMBER_SIZE, clock_size,
                        &clock_size);
    bytes += NUMBER_SIZE + clock_size;
    bytes_write(bytes, NUMBER_SIZE, set->count);
    bytes += NUMBER_SIZE;
    for (size_t i = 0; i < set->count; i++) {
        const struct sibling *version = &set->versions[i];

        bytes_write(bytes, 4, version->dot.node);
        bytes_write(bytes + 4, 8, version->dot.counter);
        bytes_write(bytes + 12, NUMBER_SIZE, version->size);
        memcpy(bytes + VERSION_HEADER_SIZE, version->value, version->size);
        bytes += VERSION_HEADER_SIZE + version->size;
    }
    return DYN_OK;
    /* @starter
    (void)set;
    (void)bytes;
    (void)capacity;
    (void)length;
    return DYN_ETODO;
    @end */
}

int dvv_decode(struct dvv **set, const uint8_t *bytes, size_t length)
{
    /* @provided */
    struct dvv *created;
    int rv;

    if (set == NULL || (bytes == NULL && length > 0))
        return DYN_EINVAL;
    rv = dvv_open(&created);
    if (rv != DYN_OK)
        return rv;
    rv = read_set(created, (struct slice){bytes, length});
    if (rv != DYN_OK) {
        dvv_close(created);
        return rv;
    }
    *set = created;
    return DYN_OK;
    /* @starter
    (void)set;
    (void)bytes;
    (void)length;
    return DYN_ETODO;
    @end */
}

/* ---- Version rules for dotted version vectors ---- */

/* @provided */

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

    (void)dvv_encode(set, NULL, 0, &size);
    buffer = malloc(size > 0 ? size : 1);
    if (buffer == NULL)
        return DYN_ENOMEM;
    (void)dvv_encode(set, buffer, size, &size);
    *bytes = (struct slice){buffer, size};
    return DYN_OK;
}

/* @starter
@end */

static int put_version(struct slice set, const struct vclock *context,
                       node_id node, uint64_t time_ms, struct slice value,
                       struct slice *made)
{
    /* @provided */
    struct dvv *held;
    int rv = open_set(set, &held);

    if (rv != DYN_OK)
        return rv;
    rv = dvv_put(held, context, node, time_ms, value);
    if (rv == DYN_OK && held->count > REPLY_VALUES_MAX)
        rv = DYN_ERANGE;
    if (rv == DYN_OK)
        rv = encode_set(held, made);
    dvv_close(held);
    return rv;
    /* @starter
    (void)set;
    (void)context;
    (void)node;
    (void)time_ms;
    (void)value;
    (void)made;
    return DYN_ETODO;
    @end */
}

static int merge_versions(struct slice a, struct slice b, struct slice *merged)
{
    /* @provided */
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
    /* @starter
    (void)a;
    (void)b;
    (void)merged;
    return DYN_ETODO;
    @end */
}

static int read_versions(struct slice set, struct slice **values, size_t *count,
                         struct vclock **context)
{
    /* @provided */
    struct dvv *held;
    struct slice *array;
    size_t size = 0;
    uint8_t *at;
    int rv = open_set(set, &held);

    if (rv != DYN_OK)
        return rv;
    for (size_t i = 0; i < held->count; i++)
        size += held->versions[i].size;
    array = malloc(held->count * sizeof *array + size + 1);
    rv = array == NULL ? DYN_ENOMEM : dvv_context(held, context);
    if (rv != DYN_OK) {
        free(array);
        dvv_close(held);
        return rv;
    }
    at = (uint8_t *)(array + held->count);
    for (size_t i = 0; i < held->count; i++) {
        memcpy(at, held->versions[i].value, held->versions[i].size);
        array[i] = (struct slice){at, held->versions[i].size};
        at += held->versions[i].size;
    }
    assert(at == (uint8_t *)(array + held->count) + size);
    *values = array;
    *count = held->count;
    dvv_close(held);
    return DYN_OK;
    /* @starter
    (void)set;
    (void)values;
    (void)count;
    (void)context;
    return DYN_ETODO;
    @end */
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
    int rv = version_rules_written(&rules, env, __FILE_NAME__);

    /* @part dvv_open.core provided E */
    return rv == DYN_OK ? coordinator_open(node, config, env, &rules) : rv;
}

const struct program dvv_program = {
    .name = "dvv",
    .open = node_open,
    .on_request = coordinator_on_request,
    .on_message = coordinator_on_message,
    .on_timer = coordinator_on_timer,
    .close = coordinator_close,
};

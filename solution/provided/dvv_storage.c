/* dvv_storage.c: the memory layout and the wire format of a dotted version
 * vector set. Both order the versions by dot. */
#include "dvv_storage.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* ---- The array of versions ---- */

static int compare_dots(struct dot a, struct dot b)
{
    if (a.node != b.node)
        return a.node < b.node ? -1 : 1;
    return (a.counter > b.counter) - (a.counter < b.counter);
}

static int reserve(struct dvv *set, size_t capacity)
{
    struct dvv_version *grown;

    if (capacity <= set->capacity)
        return DYN_OK;
    grown = realloc(set->versions, capacity * sizeof *grown);
    if (grown == NULL)
        return DYN_ENOMEM;
    set->versions = grown;
    set->capacity = capacity;
    return DYN_OK;
}

bool dvv_contains(const struct dvv *set, struct dot dot)
{
    for (size_t i = 0; i < set->count; i++)
        if (compare_dots(set->versions[i].dot, dot) == 0)
            return true;
    return false;
}

int dvv_insert(struct dvv *set, struct dot dot, struct slice value)
{
    uint8_t *copy;
    size_t i = set->count;
    int rv = reserve(set, set->count + 1);

    if (rv != DYN_OK)
        return rv;
    copy = malloc(value.size > 0 ? value.size : 1);
    if (copy == NULL)
        return DYN_ENOMEM;
    if (value.size > 0)
        memcpy(copy, value.data, value.size);
    while (i > 0 && compare_dots(dot, set->versions[i - 1].dot) < 0) {
        set->versions[i] = set->versions[i - 1];
        i--;
    }
    set->versions[i] = (struct dvv_version){dot, {copy, value.size}};
    set->count++;
    return DYN_OK;
}

void dvv_remove(struct dvv *set, size_t index)
{
    struct dvv_version *version = &set->versions[index];

    free((void *)version->value.data);
    set->count--;
    memmove(version, version + 1, (set->count - index) * sizeof *version);
}

void dvv_swap(struct dvv *a, struct dvv *b)
{
    const struct dvv old = *a;

    *a = *b;
    *b = old;
}

int dvv_open(struct dvv **set)
{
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
}

void dvv_close(struct dvv *set)
{
    if (set == NULL)
        return;
    vclock_close(set->clock);
    while (set->count > 0)
        dvv_remove(set, set->count - 1);
    free(set->versions);
    free(set);
}

size_t dvv_count(const struct dvv *set)
{
    return set != NULL ? set->count : 0;
}

int dvv_at(const struct dvv *set, size_t index, struct dot *dot,
           struct slice *value)
{
    if (set == NULL || dot == NULL || value == NULL)
        return DYN_EINVAL;
    if (index >= set->count)
        return DYN_ENOENT;
    *dot = set->versions[index].dot;
    *value = set->versions[index].value;
    return DYN_OK;
}

int dvv_context(const struct dvv *set, struct vclock **context)
{
    if (set == NULL || context == NULL)
        return DYN_EINVAL;
    return vclock_copy(context, set->clock);
}

/* ---- Encoding ---- */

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
    if (dot.counter == 0 || dot.counter > vclock_counter(set->clock, dot.node))
        return DYN_ECORRUPT;
    if (set->count > 0 &&
        compare_dots(set->versions[set->count - 1].dot, dot) >= 0)
        return DYN_ECORRUPT;
    if (size > VALUE_SIZE_MAX || size > rest->size - VERSION_HEADER_SIZE)
        return DYN_ECORRUPT;
    rv = dvv_insert(set, dot,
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

int dvv_encode(const struct dvv *set, uint8_t *bytes, size_t capacity,
               size_t *length)
{
    size_t clock_size = 0;
    int rv;

    if (set == NULL || length == NULL || (bytes == NULL && capacity > 0))
        return DYN_EINVAL;
    if (vclock_encode(set->clock, NULL, 0, &clock_size) == DYN_ETODO)
        return DYN_ETODO;
    *length = NUMBER_SIZE + clock_size + NUMBER_SIZE;
    for (size_t i = 0; i < set->count; i++)
        *length += VERSION_HEADER_SIZE + set->versions[i].value.size;
    if (*length > capacity || bytes == NULL)
        return DYN_ERANGE;
    bytes_write(bytes, NUMBER_SIZE, clock_size);
    rv =
        vclock_encode(set->clock, bytes + NUMBER_SIZE, clock_size, &clock_size);
    if (rv != DYN_OK)
        return rv;
    bytes += NUMBER_SIZE + clock_size;
    bytes_write(bytes, NUMBER_SIZE, set->count);
    bytes += NUMBER_SIZE;
    for (size_t i = 0; i < set->count; i++) {
        const struct dvv_version *version = &set->versions[i];

        bytes_write(bytes, 4, version->dot.node);
        bytes_write(bytes + 4, 8, version->dot.counter);
        bytes_write(bytes + 12, NUMBER_SIZE, version->value.size);
        memcpy(bytes + VERSION_HEADER_SIZE, version->value.data,
               version->value.size);
        bytes += VERSION_HEADER_SIZE + version->value.size;
    }
    return DYN_OK;
}

int dvv_decode(struct dvv **set, const uint8_t *bytes, size_t length)
{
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
}

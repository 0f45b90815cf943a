/* siblings_storage.c: the memory layout and the wire format of a sibling set.
 * Both order the versions by their encoded clocks. */
#include "siblings_storage.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

/* ---- The array of versions ---- */

static void free_version(struct siblings_version *version)
{
    vclock_close(version->clock);
    free((void *)version->encoded_clock.data);
    free((void *)version->value.data);
}

/* The caller frees *encoded, even on failure. */
static int encode_clock(const struct vclock *clock, struct slice *encoded)
{
    uint8_t *bytes;
    size_t size = 0;

    (void)vclock_encode(clock, NULL, 0, &size);
    bytes = malloc(size);
    if (bytes == NULL)
        return DYN_ENOMEM;
    *encoded = (struct slice){bytes, size};
    return vclock_encode(clock, bytes, size, &size);
}

static int copy_value(struct slice *copy, struct slice value)
{
    uint8_t *bytes = malloc(value.size > 0 ? value.size : 1);

    if (bytes == NULL)
        return DYN_ENOMEM;
    if (value.size > 0)
        memcpy(bytes, value.data, value.size);
    *copy = (struct slice){bytes, value.size};
    return DYN_OK;
}

/* Compares two encoded clocks lexicographically. A prefix sorts first. */
static bool sorts_before(struct slice a, struct slice b)
{
    int order = memcmp(a.data, b.data, a.size < b.size ? a.size : b.size);

    return order != 0 ? order < 0 : a.size < b.size;
}

/* Makes room for `capacity` versions. The set's contents do not change. */
static int reserve(struct siblings *set, size_t capacity)
{
    struct siblings_version *grown;

    if (capacity <= set->capacity)
        return DYN_OK;
    grown = realloc(set->versions, capacity * sizeof *grown);
    if (grown == NULL)
        return DYN_ENOMEM;
    set->versions = grown;
    set->capacity = capacity;
    return DYN_OK;
}

int siblings_insert(struct siblings *set, const struct vclock *clock,
                    struct slice value)
{
    struct siblings_version version = {0};
    size_t i = set->count;
    int rv = vclock_copy(&version.clock, clock);

    if (rv != DYN_OK)
        return rv;
    rv = encode_clock(clock, &version.encoded_clock);
    if (rv == DYN_OK)
        rv = copy_value(&version.value, value);
    if (rv == DYN_OK)
        rv = reserve(set, set->count + 1);
    if (rv != DYN_OK) {
        free_version(&version);
        return rv;
    }
    while (i > 0 && sorts_before(version.encoded_clock,
                                 set->versions[i - 1].encoded_clock)) {
        set->versions[i] = set->versions[i - 1];
        i--;
    }
    set->versions[i] = version;
    set->count++;
    return DYN_OK;
}

void siblings_remove(struct siblings *set, size_t index)
{
    struct siblings_version *version = &set->versions[index];

    free_version(version);
    set->count--;
    memmove(version, version + 1, (set->count - index) * sizeof *version);
}

void siblings_swap(struct siblings *a, struct siblings *b)
{
    const struct siblings old = *a;

    *a = *b;
    *b = old;
}

int siblings_open(struct siblings **set)
{
    struct siblings *created;

    if (set == NULL)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    *set = created;
    return DYN_OK;
}

void siblings_close(struct siblings *set)
{
    if (set == NULL)
        return;
    for (size_t i = 0; i < set->count; i++)
        free_version(&set->versions[i]);
    free(set->versions);
    free(set);
}

size_t siblings_count(const struct siblings *set)
{
    return set != NULL ? set->count : 0;
}

int siblings_at(const struct siblings *set, size_t index,
                const struct vclock **clock, struct slice *value)
{
    if (set == NULL || clock == NULL || value == NULL)
        return DYN_EINVAL;
    if (index >= set->count)
        return DYN_ENOENT;
    *clock = set->versions[index].clock;
    *value = set->versions[index].value;
    return DYN_OK;
}

/* ---- Encoding ---- */

enum { NUMBER_SIZE = 4 };

/* Writes a length-prefixed byte string. Returns a pointer to the byte after
 * it. */
static uint8_t *write_bytes(uint8_t *at, struct slice bytes)
{
    bytes_write(at, NUMBER_SIZE, bytes.size);
    memcpy(at + NUMBER_SIZE, bytes.data, bytes.size);
    return at + NUMBER_SIZE + bytes.size;
}

/* Consumes a length-prefixed byte string from the front of `rest`. Returns
 * false if the input is truncated. */
static bool read_bytes(struct slice *rest, struct slice *bytes)
{
    uint64_t size;

    if (rest->size < NUMBER_SIZE)
        return false;
    size = bytes_read(rest->data, NUMBER_SIZE);
    if (size > rest->size - NUMBER_SIZE)
        return false;
    *bytes = (struct slice){rest->data + NUMBER_SIZE, size};
    *rest = (struct slice){rest->data + NUMBER_SIZE + size,
                           rest->size - NUMBER_SIZE - size};
    return true;
}

/* Consumes one version from the front of `rest` and adds it to the set. Returns
 * DYN_ECORRUPT if the version is malformed, out of order, or not concurrent
 * with the others. */
static int read_version(struct siblings *set, struct slice *rest)
{
    struct slice clock_bytes, value;
    struct vclock *clock;
    int rv;

    if (!read_bytes(rest, &clock_bytes) || !read_bytes(rest, &value) ||
        value.size > VALUE_SIZE_MAX)
        return DYN_ECORRUPT;
    if (set->count > 0 &&
        !sorts_before(set->versions[set->count - 1].encoded_clock, clock_bytes))
        return DYN_ECORRUPT;
    rv = vclock_decode(&clock, clock_bytes.data, clock_bytes.size);
    if (rv != DYN_OK)
        return rv;
    for (size_t i = 0; i < set->count; i++) {
        const int order = vclock_compare(clock, set->versions[i].clock);

        if (order != VCLOCK_CONCURRENT)
            rv = order == DYN_ETODO ? DYN_ETODO : DYN_ECORRUPT;
    }
    if (rv == DYN_OK)
        rv = siblings_insert(set, clock, value);
    vclock_close(clock);
    return rv;
}

int siblings_encode(const struct siblings *set, uint8_t *bytes, size_t capacity,
                    size_t *length)
{
    if (set == NULL || length == NULL || (bytes == NULL && capacity > 0))
        return DYN_EINVAL;
    *length = NUMBER_SIZE;
    for (size_t i = 0; i < set->count; i++)
        *length += 2 * NUMBER_SIZE + set->versions[i].encoded_clock.size +
                   set->versions[i].value.size;
    if (*length > capacity || bytes == NULL)
        return DYN_ERANGE;
    bytes_write(bytes, NUMBER_SIZE, set->count);
    bytes += NUMBER_SIZE;
    for (size_t i = 0; i < set->count; i++) {
        const struct siblings_version *version = &set->versions[i];

        bytes = write_bytes(bytes, version->encoded_clock);
        bytes = write_bytes(bytes, version->value);
    }
    return DYN_OK;
}

int siblings_decode(struct siblings **set, const uint8_t *bytes, size_t length)
{
    struct slice rest;
    struct siblings *created;
    uint64_t count;
    int rv;

    if (set == NULL || (bytes == NULL && length > 0))
        return DYN_EINVAL;
    if (length < NUMBER_SIZE)
        return DYN_ECORRUPT;
    count = bytes_read(bytes, NUMBER_SIZE);
    rest = (struct slice){bytes + NUMBER_SIZE, length - NUMBER_SIZE};
    rv = siblings_open(&created);
    if (rv != DYN_OK)
        return rv;
    for (uint64_t i = 0; rv == DYN_OK && i < count; i++)
        rv = read_version(created, &rest);
    if (rv == DYN_OK && rest.size > 0)
        rv = DYN_ECORRUPT;
    if (rv != DYN_OK) {
        siblings_close(created);
        return rv;
    }
    *set = created;
    return DYN_OK;
}

/* cart_storage.c: the memory layout and the text encoding of a cart. */
#include "cart_storage.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

/* A line item: a name and a number of units. */
struct line {
    uint8_t name[CART_ITEM_MAX];
    size_t size; /* length of `name` in bytes */
    uint32_t count;
};

/* The lines are sorted by item name. */
struct cart {
    struct line *lines; /* `count` used, `capacity` allocated */
    size_t count, capacity;
};

/* ---- The array of items ---- */

static bool is_item(struct slice item)
{
    if (item.data == NULL || item.size < 1 || item.size > CART_ITEM_MAX)
        return false;
    for (size_t i = 0; i < item.size; i++)
        if (item.data[i] < '!' || item.data[i] > '~' || item.data[i] == '=')
            return false;
    return true;
}

static int compare(const struct line *line, struct slice item)
{
    size_t common = line->size < item.size ? line->size : item.size;
    int order = memcmp(line->name, item.data, common);

    return order != 0 ? order
                      : (line->size > item.size) - (line->size < item.size);
}

/* Returns the index of `item`, or the index at which to insert it if *found is
 * false. */
static size_t find(const struct cart *cart, struct slice item, bool *found)
{
    size_t low = 0, high = cart->count;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (compare(&cart->lines[middle], item) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    *found = low < cart->count && compare(&cart->lines[low], item) == 0;
    return low;
}

int cart_reserve(struct cart *cart, size_t capacity)
{
    struct line *grown;

    if (capacity <= cart->capacity)
        return DYN_OK;
    if (capacity < 2 * cart->capacity)
        capacity = 2 * cart->capacity;
    grown = realloc(cart->lines, capacity * sizeof *grown);
    if (grown == NULL)
        return DYN_ENOMEM;
    cart->lines = grown;
    cart->capacity = capacity;
    return DYN_OK;
}

/* Inserts a new item at index `at`. The caller must have reserved space for
 * it. */
static void insert(struct cart *cart, size_t at, struct slice item,
                   uint32_t count)
{
    struct line *line = &cart->lines[at];

    assert(at <= cart->count && cart->count < cart->capacity);
    assert(item.size >= 1 && item.size <= CART_ITEM_MAX);
    assert(count > 0);
    memmove(line + 1, line, (cart->count - at) * sizeof *line);
    memcpy(line->name, item.data, item.size);
    line->size = item.size;
    line->count = count;
    cart->count++;
}

static struct slice name_of(const struct line *line)
{
    return (struct slice){line->name, line->size};
}

int cart_open(struct cart **cart)
{
    struct cart *created;

    if (cart == NULL)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    *cart = created;
    return DYN_OK;
}

void cart_close(struct cart *cart)
{
    if (cart == NULL)
        return;
    free(cart->lines);
    free(cart);
}

int cart_add(struct cart *cart, struct slice item, uint32_t count)
{
    size_t at;
    bool found;

    if (cart == NULL || !is_item(item) || count == 0)
        return DYN_EINVAL;
    at = find(cart, item, &found);
    if (found) {
        if (count > UINT32_MAX - cart->lines[at].count)
            return DYN_ERANGE;
        cart->lines[at].count += count;
        return DYN_OK;
    }
    if (cart_reserve(cart, cart->count + 1) != DYN_OK)
        return DYN_ENOMEM;
    insert(cart, at, item, count);
    return DYN_OK;
}

int cart_remove(struct cart *cart, struct slice item)
{
    struct line *line;
    size_t at;
    bool found;

    if (cart == NULL || !is_item(item))
        return DYN_EINVAL;
    at = find(cart, item, &found);
    if (!found)
        return DYN_ENOENT;
    line = &cart->lines[at];
    memmove(line, line + 1, (cart->count - at - 1) * sizeof *line);
    cart->count--;
    return DYN_OK;
}

size_t cart_count(const struct cart *cart)
{
    return cart != NULL ? cart->count : 0;
}

int cart_at(const struct cart *cart, size_t index, struct slice *item,
            uint32_t *count)
{
    if (cart == NULL || item == NULL || count == NULL)
        return DYN_EINVAL;
    if (index >= cart->count)
        return DYN_ENOENT;
    *item = name_of(&cart->lines[index]);
    *count = cart->lines[index].count;
    return DYN_OK;
}

uint32_t cart_quantity(const struct cart *cart, struct slice item)
{
    bool found;
    size_t at = find(cart, item, &found);

    return found ? cart->lines[at].count : 0;
}

/* ---- Encoding ---- */

static size_t count_digits(uint32_t number)
{
    size_t digits = 1;

    while (number > 9) {
        number /= 10;
        digits++;
    }
    return digits;
}

/* Consumes one "name=count" entry and its separator from the front of
 * `rest`. */
static int parse_line(struct slice *rest, struct slice *item, uint32_t *count)
{
    uint64_t number = 0;
    size_t at = 0, first;

    while (at < rest->size && rest->data[at] != '=')
        at++;
    *item = (struct slice){rest->data, at};
    if (at == rest->size || !is_item(*item))
        return DYN_ECORRUPT;
    first = ++at;
    while (at < rest->size && rest->data[at] >= '0' && rest->data[at] <= '9' &&
           number <= UINT32_MAX)
        number = 10 * number + (rest->data[at++] - '0');
    if (at == first || rest->data[first] == '0' || number > UINT32_MAX)
        return DYN_ECORRUPT;
    *count = (uint32_t)number;
    if (at < rest->size) {
        /* The separator must be a space, and another entry must follow it. */
        if (rest->data[at] != ' ' || at + 1 == rest->size)
            return DYN_ECORRUPT;
        at++;
    }
    *rest = (struct slice){rest->data + at, rest->size - at};
    return DYN_OK;
}

int cart_encode(const struct cart *cart, uint8_t *bytes, size_t capacity,
                size_t *length)
{
    if (cart == NULL || length == NULL || (bytes == NULL && capacity > 0))
        return DYN_EINVAL;
    *length = cart->count > 0 ? cart->count - 1 : 0;
    for (size_t i = 0; i < cart->count; i++)
        *length += cart->lines[i].size + 1 + count_digits(cart->lines[i].count);
    if (*length > capacity)
        return DYN_ERANGE;
    if (bytes == NULL)
        return DYN_OK; /* an empty cart encodes to zero bytes */
    for (size_t i = 0; i < cart->count; i++) {
        const struct line *line = &cart->lines[i];
        uint32_t number = line->count;
        size_t digits = count_digits(number);

        if (i > 0)
            *bytes++ = ' ';
        memcpy(bytes, line->name, line->size);
        bytes += line->size;
        *bytes++ = '=';
        for (size_t k = digits; k > 0; k--) {
            bytes[k - 1] = (uint8_t)('0' + number % 10);
            number /= 10;
        }
        assert(number == 0);
        bytes += digits;
    }
    return DYN_OK;
}

int cart_decode(struct cart **cart, const uint8_t *bytes, size_t length)
{
    struct slice rest = {bytes, length}, item;
    struct cart *created;
    uint32_t count;
    int rv;

    if (cart == NULL || (bytes == NULL && length > 0))
        return DYN_EINVAL;
    rv = cart_open(&created);
    if (rv != DYN_OK)
        return rv;
    while (rv == DYN_OK && rest.size > 0) {
        rv = parse_line(&rest, &item, &count);
        if (rv == DYN_OK && created->count > 0 &&
            compare(&created->lines[created->count - 1], item) >= 0)
            rv = DYN_ECORRUPT;
        if (rv == DYN_OK)
            rv = cart_add(created, item, count);
    }
    if (rv == DYN_OK)
        *cart = created;
    else
        cart_close(created);
    return rv;
}

/* request.c: encodes and decodes client requests and replies. wire.h describes
 * the format. */
#include "wire/fields.h"
#include "wire/wire.h"

#include <msgpuck.h>

/* Field numbers of a request. */
enum { KEY = 1, VALUE, CONTEXT, NODE, WEIGHT };
enum { VALUES = 1, REPLY_CONTEXT, EXCESS }; /* field numbers of a reply */
enum { REPLY_PAIRS = 3 }; /* not counting EXCESS, which is optional */

/* ---- Requests ---- */

#define BIT(field) (1u << (field))

/* Returns the bit set of a request kind's fields, or 0 for an unknown kind. */
static unsigned fields_of(uint64_t kind)
{
    switch (kind) {
    case REQUEST_GET:
        return BIT(KEY);
    case REQUEST_PUT:
        return BIT(KEY) | BIT(VALUE) | BIT(CONTEXT);
    case REQUEST_JOIN:
        return BIT(NODE) | BIT(WEIGHT);
    case REQUEST_LEAVE:
        return BIT(NODE);
    default:
        return 0;
    }
}

static const struct slice *bytes_of(const struct request *request, int field)
{
    return field == KEY     ? &request->key
           : field == VALUE ? &request->value
                            : &request->context;
}

static uint64_t number_of(const struct request *request, int field)
{
    return field == NODE ? request->node : request->weight;
}

size_t request_encode(const struct request *request, uint8_t *buf,
                      size_t capacity)
{
    const unsigned kind = (unsigned)request->kind;
    /* A request of an unknown kind is encoded with its key only. */
    const unsigned has = fields_of(kind) != 0 ? fields_of(kind) : BIT(KEY);
    const uint32_t pairs = 1 + (uint32_t)__builtin_popcount(has);
    size_t size =
        mp_sizeof_map(pairs) + mp_sizeof_uint(0) + mp_sizeof_uint(kind);
    char *at = (char *)buf;

    for (int field = KEY; field <= WEIGHT; field++)
        if (has & BIT(field))
            size +=
                mp_sizeof_uint((unsigned)field) +
                (field <= CONTEXT
                     ? packed_size(*bytes_of(request, field), VALUE_SIZE_MAX)
                     : mp_sizeof_uint(number_of(request, field)));
    if (size > capacity)
        return size;
    at = mp_encode_map(at, pairs);
    at = mp_encode_uint(mp_encode_uint(at, 0), kind);
    for (int field = KEY; field <= WEIGHT; field++) {
        if (!(has & BIT(field)))
            continue;
        at = mp_encode_uint(at, (unsigned)field);
        if (field <= CONTEXT)
            at = pack_bytes(at, *bytes_of(request, field), VALUE_SIZE_MAX);
        else
            at = mp_encode_uint(at, number_of(request, field));
    }
    return size;
}

static bool read_value(struct cursor *in, struct slice *value)
{
    return cursor_bytes(in, value) && value->size <= VALUE_SIZE_MAX;
}

static bool read_key(struct cursor *in, struct slice *key)
{
    return cursor_bytes(in, key) && key->size >= 1 && key->size <= KEY_SIZE_MAX;
}

static bool read_number(struct cursor *in, uint32_t *number)
{
    uint64_t value;

    if (!cursor_uint(in, &value) || value > UINT32_MAX)
        return false;
    *number = (uint32_t)value;
    return true;
}

static bool read_field(struct cursor *in, uint64_t field,
                       struct request *request)
{
    switch (field) {
    case KEY:
        return read_key(in, &request->key);
    case VALUE:
        return read_value(in, &request->value);
    case CONTEXT:
        return read_value(in, &request->context);
    case NODE:
        return read_number(in, &request->node);
    default:
        return read_number(in, &request->weight);
    }
}

int request_decode(struct request *request, struct slice bytes)
{
    struct request found = {0};
    struct fields fields;
    uint64_t kind;
    unsigned has, seen = 0;

    if (!fields_begin(&fields, bytes) || !cursor_uint(&fields.in, &kind))
        return DYN_ECORRUPT;
    has = fields_of(kind);
    while (fields_next(&fields)) {
        if (fields.number > WEIGHT || !(has & BIT(fields.number)))
            fields.malformed = !cursor_skip(&fields.in);
        else if (read_field(&fields.in, fields.number, &found))
            seen |= BIT(fields.number);
        else
            fields.malformed = true;
    }
    if (!fields_complete(&fields) || seen != has)
        return DYN_ECORRUPT;
    if (has == 0)
        return DYN_EUNKNOWN;
    found.kind = (enum request_kind)kind;
    *request = found;
    return DYN_OK;
}

/* ---- Replies ---- */

/* Caps the number of values at REPLY_VALUES_MAX + 1, so that the decoder still
 * rejects an oversized reply. */
static uint32_t bounded_count(const struct reply *reply)
{
    return reply->count <= REPLY_VALUES_MAX ? (uint32_t)reply->count
                                            : REPLY_VALUES_MAX + 1;
}

static size_t values_size(const struct slice *values, uint32_t count)
{
    size_t size = mp_sizeof_array(count);

    for (uint32_t i = 0; i < count; i++)
        size += packed_size(values[i], VALUE_SIZE_MAX);
    return size;
}

static char *pack_values(char *at, const struct slice *values, uint32_t count)
{
    at = mp_encode_array(at, count);
    for (uint32_t i = 0; i < count; i++)
        at = pack_bytes(at, values[i], VALUE_SIZE_MAX);
    return at;
}

size_t reply_encode(const struct reply *reply, uint8_t *buf, size_t capacity)
{
    const bool has_excess = reply->code == DYN_ERANGE &&
                            reply->count > REPLY_VALUES_MAX &&
                            reply->count <= UINT32_MAX;
    const uint32_t count = has_excess ? 0 : bounded_count(reply);
    size_t size = mp_sizeof_map(REPLY_PAIRS + has_excess) + mp_sizeof_uint(0) +
                  int_size(reply->code) + mp_sizeof_uint(VALUES) +
                  values_size(reply->values, count) +
                  mp_sizeof_uint(REPLY_CONTEXT) +
                  packed_size(reply->context, VALUE_SIZE_MAX);
    char *at = (char *)buf;

    if (has_excess)
        size += mp_sizeof_uint(EXCESS) +
                values_size(reply->values, (uint32_t)reply->count);
    if (size > capacity)
        return size;
    at = mp_encode_map(at, REPLY_PAIRS + has_excess);
    at = int_write(mp_encode_uint(at, 0), reply->code);
    at = pack_values(mp_encode_uint(at, VALUES), reply->values, count);
    at = pack_bytes(mp_encode_uint(at, REPLY_CONTEXT), reply->context,
                    VALUE_SIZE_MAX);
    if (has_excess)
        pack_values(mp_encode_uint(at, EXCESS), reply->values,
                    (uint32_t)reply->count);
    return size;
}

/* Reads `count` array elements into `values`, or only validates them if
 * `values` is NULL. */
static bool read_values(struct cursor *in, uint32_t count, struct slice *values)
{
    for (uint32_t i = 0; i < count; i++) {
        struct slice value;

        if (!read_value(in, &value))
            return false;
        if (values != NULL)
            values[i] = value;
    }
    return true;
}

int reply_decode(struct reply *reply, struct slice *values, struct slice bytes)
{
    struct reply found = {0};
    struct fields fields;
    struct cursor elements = {NULL, NULL};
    uint32_t count = 0;
    unsigned seen = 0;

    if (!fields_begin(&fields, bytes) || !int_read(&fields.in, &found.code))
        return DYN_ECORRUPT;
    while (fields_next(&fields)) {
        bool read;

        if (fields.number == VALUES) {
            read =
                cursor_array(&fields.in, &count) && count <= REPLY_VALUES_MAX;
            elements = fields.in;
            read = read && read_values(&fields.in, count, NULL);
            seen++;
        } else if (fields.number == REPLY_CONTEXT) {
            read = read_value(&fields.in, &found.context);
            seen++;
        } else {
            read = cursor_skip(&fields.in);
        }
        fields.malformed = !read;
    }
    if (!fields_complete(&fields) || seen != REPLY_PAIRS - 1)
        return DYN_ECORRUPT;
    /* Decoding can no longer fail, so it is now safe to write to the caller's
     * array. */
    read_values(&elements, count, values);
    found.values = values;
    found.count = count;
    *reply = found;
    return DYN_OK;
}

size_t reply_decode_excess(struct slice *values, struct slice bytes)
{
    struct fields fields;
    uint32_t count;

    if (!fields_begin(&fields, bytes))
        return 0;
    while (cursor_skip(&fields.in) && fields_next(&fields))
        if (fields.number == EXCESS)
            return cursor_array(&fields.in, &count) &&
                           read_values(&fields.in, count, values)
                       ? count
                       : 0;
    return 0;
}

/* message.c: encodes and decodes messages between nodes. Their fields are
 * defined in message.def. */
#include "dynamo/env.h"
#include "wire/fields.h"
#include "wire/wire.h"

#include <inttypes.h>
#include <msgpuck.h>
#include <stdio.h>

enum field {
#define MESSAGE_FIELD(number, type, name, text) FIELD_##name = number,
#include "dynamo/message.def"
    FIELDS_MAX = 32 /* all field numbers are less than this */
};

#define BIT(number) ((uint64_t)1 << (number))

/* Each entry of message.def expands to a constant that packs two bit sets: the
 * required fields in the low half, and the optional fields in the high half. */
static const struct message_schema kit_kinds[] = {
#define HAS(name) | BIT(FIELD_##name)
#define MAY(name) | BIT(FIELD_##name + FIELDS_MAX)
#define MESSAGE_KIND(number, name, label, fields, text)                        \
    [number] = {label, (uint32_t)(0 fields), (0 fields) >> FIELDS_MAX},
#include "dynamo/message.def"
#undef HAS
};

struct message_schema lab_kinds[LAB_KIND_COUNT];
const char *lab_number_names[LAB_NUMBER_COUNT];

/* Returns NULL for an unknown kind. */
static const struct message_schema *find_kind(uint64_t number)
{
    const struct message_schema *kind = NULL;

    if (number < sizeof kit_kinds / sizeof *kit_kinds)
        kind = &kit_kinds[number];
    else if (number >= LAB_KIND_FIRST && number <= LAB_KIND_LAST)
        kind = &lab_kinds[number - LAB_KIND_FIRST];
    return kind != NULL && kind->label != NULL ? kind : NULL;
}

const char *message_label(enum message_kind kind)
{
    const struct message_schema *found = find_kind((unsigned)kind);

    return found != NULL ? found->label : "?";
}

bool message_numbers(const struct message *message,
                     char text[MESSAGE_NUMBERS_SIZE])
{
    const struct message_schema *kind = find_kind((unsigned)message->kind);
    const uint64_t fields = kind != NULL ? kind->has | kind->may : 0;
    const uint64_t values[LAB_NUMBER_COUNT] = {
        message->number1, message->number2, message->number3, message->number4,
        message->number5, message->number6, message->number7, message->number8};
    size_t size = 0;

    text[0] = '\0';
    for (int i = 0; i < LAB_NUMBER_COUNT; i++)
        if ((fields & BIT(FIELD_number1 + i)) && lab_number_names[i] != NULL)
            size += (size_t)snprintf(text + size, MESSAGE_NUMBERS_SIZE - size,
                                     "%s%.*s=%" PRIu64, size > 0 ? " " : "",
                                     LAB_NUMBER_NAME_MAX, lab_number_names[i],
                                     values[i]);
    return size > 0;
}

/* ---- Encoding: a size and a write function per field type ---- */

static size_t uint_size(uint64_t value)
{
    return mp_sizeof_uint(value);
}

static char *uint_write(char *at, uint64_t value)
{
    return mp_encode_uint(at, value);
}

static size_t bytes_size(struct slice value)
{
    return packed_size(value, VALUE_SIZE_MAX);
}

static char *bytes_write(char *at, struct slice value)
{
    return pack_bytes(at, value, VALUE_SIZE_MAX);
}

static size_t set_size(struct slice value)
{
    return packed_size(value, STORE_VALUE_MAX);
}

static char *set_write(char *at, struct slice value)
{
    return pack_bytes(at, value, STORE_VALUE_MAX);
}

static size_t version_size(struct version value)
{
    return mp_sizeof_array(2) + mp_sizeof_uint(value.counter) +
           mp_sizeof_uint(value.writer);
}

static char *version_write(char *at, struct version value)
{
    at = mp_encode_array(at, 2);
    at = mp_encode_uint(at, value.counter);
    return mp_encode_uint(at, value.writer);
}

static size_t node_size(node_id value)
{
    return mp_sizeof_uint(value);
}

static char *node_write(char *at, node_id value)
{
    return mp_encode_uint(at, value);
}

/* ---- Nonzero checks for each field type ---- */

#define IS_SET_uint(value) ((value) != 0)
#define IS_SET_int IS_SET_uint
#define IS_SET_node IS_SET_uint
#define IS_SET_bytes(value) ((value).size != 0)
#define IS_SET_set IS_SET_bytes
#define IS_SET_version(value) ((value).counter != 0 || (value).writer != 0)

uint64_t message_fields(const struct message *message)
{
    const struct message_schema *kind = find_kind((unsigned)message->kind);
    uint64_t nonzero = 0;

    if (kind == NULL)
        return 0;
    if (kind->may == 0)
        return kind->has;
#define MESSAGE_FIELD(number, type, name, text)                                \
    nonzero |= IS_SET_##type(message->name) ? BIT(number) : 0;
#include "dynamo/message.def"
    return kind->has | (kind->may & nonzero);
}

static size_t encoded_size(const struct message *message, uint64_t has)
{
    size_t size = mp_sizeof_map(1 + (uint32_t)__builtin_popcountll(has)) +
                  mp_sizeof_uint(0) + mp_sizeof_uint((unsigned)message->kind);

#define MESSAGE_FIELD(number, type, name, text)                                \
    if (has & BIT(number))                                                     \
        size += mp_sizeof_uint(number) + type##_size(message->name);
#include "dynamo/message.def"
    return size;
}

size_t message_encode(const struct message *message, uint8_t *buf,
                      size_t capacity)
{
    uint64_t has = message_fields(message);
    size_t size = encoded_size(message, has);
    char *at = (char *)buf;

    if (size > capacity)
        return size;
    at = mp_encode_map(at, 1 + (uint32_t)__builtin_popcountll(has));
    at = mp_encode_uint(at, 0);
    at = mp_encode_uint(at, (unsigned)message->kind);
#define MESSAGE_FIELD(number, type, name, text)                                \
    if (has & BIT(number))                                                     \
        at = type##_write(mp_encode_uint(at, number), message->name);
#include "dynamo/message.def"
    return size;
}

/* ---- Decoding ---- */

static bool read_uint(struct cursor *in, enum field, uint64_t *value)
{
    return cursor_uint(in, value);
}

static bool read_int(struct cursor *in, enum field, int *value)
{
    return int_read(in, value);
}

static bool read_set(struct cursor *in, enum field, struct slice *value)
{
    return cursor_bytes(in, value) && value->size <= STORE_VALUE_MAX;
}

static bool read_bytes(struct cursor *in, enum field field, struct slice *value)
{
    if (!cursor_bytes(in, value))
        return false;
    if (field == FIELD_key)
        return value->size >= 1 && value->size <= KEY_SIZE_MAX;
    return value->size <= VALUE_SIZE_MAX;
}

static bool read_node(struct cursor *in, enum field, node_id *value)
{
    uint64_t number;

    if (!cursor_uint(in, &number) || number > UINT32_MAX)
        return false;
    *value = (node_id)number;
    return true;
}

static bool read_version(struct cursor *in, enum field field,
                         struct version *value)
{
    uint32_t elements;

    return cursor_array(in, &elements) && elements == 2 &&
           cursor_uint(in, &value->counter) &&
           read_node(in, field, &value->writer);
}

static bool read_field(struct cursor *in, uint64_t number,
                       struct message *message)
{
    switch (number) {
#define MESSAGE_FIELD(number, type, name, text)                                \
    case number:                                                               \
        return read_##type(in, FIELD_##name, &message->name);
#include "dynamo/message.def"
    default:
        return false;
    }
}

int message_decode(struct message *message, struct slice bytes)
{
    struct message found = {0};
    struct fields fields;
    const struct message_schema *kind;
    uint64_t number, has, may, seen = 0;

    if (!fields_begin(&fields, bytes) || !cursor_uint(&fields.in, &number))
        return DYN_ECORRUPT;
    kind = find_kind(number);
    has = kind != NULL ? kind->has : 0;
    may = kind != NULL ? kind->may : 0;
    while (fields_next(&fields)) {
        /* Skip unknown fields, which a newer version may have added. */
        if (fields.number >= FIELDS_MAX || !((has | may) & BIT(fields.number)))
            fields.malformed = !cursor_skip(&fields.in);
        else if (read_field(&fields.in, fields.number, &found))
            seen |= BIT(fields.number);
        else
            fields.malformed = true;
    }
    if (!fields_complete(&fields) || (seen & has) != has)
        return DYN_ECORRUPT;
    if (kind == NULL)
        return DYN_EUNKNOWN;
    found.kind = (enum message_kind)number;
    *message = found;
    return DYN_OK;
}

/* ---- Explaining why a message is dropped ---- */

static const char *field_name(uint64_t wanted)
{
#define MESSAGE_FIELD(number, type, name, text)                                \
    if (wanted == (number))                                                    \
        return #name;
#include "dynamo/message.def"
    return "?";
}

/* Finds the first byte-string field that is empty or too long to be valid, if
 * any, and describes the problem in `text`. */
static void describe_size(struct fields *fields,
                          const struct message_schema *kind, char *text)
{
    while (fields_next(fields)) {
        struct cursor copy = fields->in;
        struct message ignored;
        struct slice value;

        if (fields->number < FIELDS_MAX &&
            ((kind->has | kind->may) & BIT(fields->number)) &&
            cursor_bytes(&copy, &value)) {
            copy = fields->in;
            if (!read_field(&copy, fields->number, &ignored)) {
                snprintf(text, MESSAGE_PROBLEM_SIZE,
                         "a \"%s\" message whose %s is %s", kind->label,
                         field_name(fields->number),
                         value.size == 0 ? "empty" : "too long");
                return;
            }
        }
        fields->malformed = !cursor_skip(&fields->in);
    }
}

bool message_problem(struct slice bytes, char text[MESSAGE_PROBLEM_SIZE])
{
    struct message ignored;
    struct fields fields;
    uint64_t number;

    if (message_decode(&ignored, bytes) == DYN_OK)
        return false;
    snprintf(text, MESSAGE_PROBLEM_SIZE, "a malformed message");
    if (!fields_begin(&fields, bytes) || !cursor_uint(&fields.in, &number))
        return true;
    if (find_kind(number) != NULL)
        describe_size(&fields, find_kind(number), text);
    else if (number == 0)
        snprintf(text, MESSAGE_PROBLEM_SIZE, "a message whose kind is not set");
    else
        snprintf(text, MESSAGE_PROBLEM_SIZE,
                 "a message of the undeclared kind %" PRIu64, number);
    return true;
}

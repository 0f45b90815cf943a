/* wire.h: MessagePack encoding of messages, requests and replies, using
 * msgpuck.
 *
 * Values are encoded as maps keyed by field number (see message.def), in
 * ascending order, so the encoding is deterministic. The decoders accept
 * untrusted input and do not allocate: the decoded slices point into the input.
 * Fields that do not belong to the decoded kind are skipped.
 *
 *   request  {0: kind, 1: key, 2: value, 3: context, 4: node, 5: weight}
 *   reply    {0: code, 1: [value, ...], 2: context}
 *
 * Besides the kind, a get has field 1, a put has fields 1 to 3, a join has
 * fields 4 and 5, and a leave has field 4. */
#ifndef WIRE_WIRE_H
#define WIRE_WIRE_H

#include "dynamo/err.h"
#include "dynamo/message.h"

/* Each encoder returns the encoded length, and writes to `buf` only if the
 * encoding fits in `capacity`. `buf` may be NULL if `capacity` is 0.
 *
 * Invalid input is encoded too, so that the receiver can report it. A message
 * of an unknown kind is encoded without its fields. A byte string or value list
 * that is too long is truncated to one more than its limit. */
size_t message_encode(const struct message *message, uint8_t *buf,
                      size_t capacity);
size_t request_encode(const struct request *request, uint8_t *buf,
                      size_t capacity);
size_t reply_encode(const struct reply *reply, uint8_t *buf, size_t capacity);

/* Each decoder returns DYN_OK, DYN_EUNKNOWN for a well-formed message or
 * request of an unknown kind, or DYN_ECORRUPT. Input is corrupt if it is not
 * MessagePack, has trailing bytes, or has a field that is missing, duplicated,
 * out of order, of the wrong type or of an invalid size. The output is written
 * only on success. */
int message_decode(struct message *message, struct slice bytes);
int request_decode(struct request *request, struct slice bytes);

/* Decodes a reply. `values` must have REPLY_VALUES_MAX elements; on success,
 * reply->values points to it. */
int reply_decode(struct reply *reply, struct slice *values, struct slice bytes);

/* A reply with DYN_ERANGE may have more than REPLY_VALUES_MAX values, which
 * reply_decode omits. This function returns their number, or 0 if there are
 * none. It also stores them in `values`, unless that is NULL. */
size_t reply_decode_excess(struct slice *values, struct slice bytes);

/* Returns a bit set, by field number, of the fields that are sent: the required
 * fields of the message's kind, and its optional fields that are nonzero. */
uint64_t message_fields(const struct message *message);

/* Returns the name of a message kind, such as "store", or "?" for an
 * unknown kind. */
const char *message_label(enum message_kind kind);

/* If message_decode rejects `bytes`, writes the reason to `text` and returns
 * true. Otherwise returns false. An example of a reason is: a "value" message
 * whose key is empty. */
enum { MESSAGE_PROBLEM_SIZE = 120 };
bool message_problem(struct slice bytes, char text[MESSAGE_PROBLEM_SIZE]);

/* The label of a kind, and bit sets of its required and optional fields. */
struct message_schema {
    const char *label; /* NULL if the kind is not declared */
    uint64_t has, may;
};

enum {
    LAB_KIND_FIRST = MESSAGE_100,
    LAB_KIND_LAST = MESSAGE_119,
    LAB_KIND_COUNT = LAB_KIND_LAST - LAB_KIND_FIRST + 1
};

/* The message kinds declared by the current lab, indexed by kind number minus
 * LAB_KIND_FIRST. The judge fills in the table, and passes it to its hosts. */
extern struct message_schema lab_kinds[LAB_KIND_COUNT];

/* The fields number1 to number8, which a lab can name. */
enum {
    LAB_NUMBER_FIRST = 16, /* the field number of number1 */
    LAB_NUMBER_COUNT = 8,
    LAB_NUMBER_FIELDS = ((1 << LAB_NUMBER_COUNT) - 1) << LAB_NUMBER_FIRST,
    LAB_NUMBER_NAME_MAX = 20
};

/* Their names in the current lab, or NULL. The judge fills in the table. */
extern const char *lab_number_names[LAB_NUMBER_COUNT];

/* Writes the named integer fields of a message to `text`, as in "term=5
 * commit=3". Returns false if there are none. */
enum { MESSAGE_NUMBERS_SIZE = LAB_NUMBER_COUNT * (LAB_NUMBER_NAME_MAX + 23) };
bool message_numbers(const struct message *message,
                     char text[MESSAGE_NUMBERS_SIZE]);

#endif

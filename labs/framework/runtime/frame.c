#include "runtime/frame.h"

#include "dynamo/err.h"

#include <string.h>

enum { LENGTH_SIZE = 4, NUMBER_SIZE = 8, VERSION_SIZE = 8 };

/* Offsets of the fields of a greeting. Version 1 ends before the receiver. */
enum { VERSION_AT = 4, SENDER_AT = 12, RECEIVER_AT = 16, CLUSTER_AT = 20 };

static void put_number(uint8_t *buf, uint64_t number, size_t size)
{
    for (size_t i = 0; i < size; i++)
        buf[i] = (uint8_t)(number >> 8 * i);
}

static uint64_t number_at(const uint8_t *bytes, size_t size)
{
    uint64_t number = 0;

    for (size_t i = size; i > 0; i--)
        number = number << 8 | bytes[i - 1];
    return number;
}

bool cluster_name_is_valid(const char *name)
{
    const size_t length = strspn(name, "abcdefghijklmnopqrstuvwxyz"
                                       "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                       "0123456789.-_");

    return length > 0 && length <= CLUSTER_NAME_MAX && name[length] == '\0';
}

static const char *version_of(size_t greeting_size, bool handshake)
{
    if (handshake)
        return "dynamo 3";
    return greeting_size == RECEIVER_AT ? "dynamo 1" : "dynamo 2";
}

size_t greeting_write(uint8_t buf[GREETING_SIZE_MAX],
                      const struct greeting *greeting)
{
    const size_t size =
        !greeting->handshake && strcmp(greeting->cluster, CLUSTER_DEFAULT) == 0
            ? RECEIVER_AT
            : GREETING_SIZE_MAX;

    memset(buf, 0, GREETING_SIZE_MAX);
    put_number(buf, size - LENGTH_SIZE, LENGTH_SIZE);
    memcpy(buf + VERSION_AT, version_of(size, greeting->handshake),
           VERSION_SIZE);
    put_number(buf + SENDER_AT, greeting->sender, sizeof(node_id));
    put_number(buf + RECEIVER_AT, greeting->receiver, sizeof(node_id));
    memcpy(buf + CLUSTER_AT, greeting->cluster, strlen(greeting->cluster));
    return size;
}

void frame_write_header(uint8_t buf[FRAME_HEADER_SIZE], uint64_t number,
                        size_t message_size)
{
    put_number(buf, NUMBER_SIZE + message_size, LENGTH_SIZE);
    put_number(buf + LENGTH_SIZE, number, NUMBER_SIZE);
}

int greeting_read(struct slice bytes, struct greeting *greeting, size_t *used)
{
    uint64_t size;

    *used = 0;
    if (bytes.size < LENGTH_SIZE)
        return DYN_OK;
    size = LENGTH_SIZE + number_at(bytes.data, LENGTH_SIZE);
    if (size != RECEIVER_AT && size != GREETING_SIZE_MAX)
        return DYN_ECORRUPT;
    if (bytes.size < size)
        return DYN_OK;
    greeting->handshake =
        size == GREETING_SIZE_MAX && bytes.data[SENDER_AT - 1] == '3';
    if (memcmp(bytes.data + VERSION_AT, version_of(size, greeting->handshake),
               VERSION_SIZE) != 0)
        return DYN_ECORRUPT;
    greeting->sender =
        (node_id)number_at(bytes.data + SENDER_AT, sizeof(node_id));
    memcpy(greeting->cluster, CLUSTER_DEFAULT, sizeof CLUSTER_DEFAULT);
    if (size == GREETING_SIZE_MAX) {
        greeting->receiver =
            (node_id)number_at(bytes.data + RECEIVER_AT, sizeof(node_id));
        memcpy(greeting->cluster, bytes.data + CLUSTER_AT, CLUSTER_NAME_MAX);
        greeting->cluster[CLUSTER_NAME_MAX] = '\0';
    }
    if (!cluster_name_is_valid(greeting->cluster))
        return DYN_ECORRUPT;
    *used = size;
    return DYN_OK;
}

int frame_read(struct slice bytes, struct frame *frame, size_t *used)
{
    uint64_t length;

    *used = 0;
    if (bytes.size < LENGTH_SIZE)
        return DYN_OK;
    length = number_at(bytes.data, LENGTH_SIZE);
    if (length < NUMBER_SIZE || length > NUMBER_SIZE + FRAME_MESSAGE_MAX)
        return DYN_ECORRUPT;
    if (bytes.size < LENGTH_SIZE + length)
        return DYN_OK;
    frame->number = number_at(bytes.data + LENGTH_SIZE, NUMBER_SIZE);
    frame->message.data = bytes.data + FRAME_HEADER_SIZE;
    frame->message.size = (size_t)length - NUMBER_SIZE;
    *used = LENGTH_SIZE + (size_t)length;
    return DYN_OK;
}

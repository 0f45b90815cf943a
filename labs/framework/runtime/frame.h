/* frame.h: the framing protocol between nodes.
 *
 * Integers are little-endian. A connection carries messages in one direction
 * only, and starts with a greeting:
 *
 *   4 bytes   length of the rest of the greeting (48)
 *   8 bytes   "dynamo 2"
 *   4 bytes   the sender's node ID
 *   4 bytes   the intended receiver's node ID
 *  32 bytes   the cluster's name, padded with zeros
 *
 * The default cluster uses "dynamo 1" instead, which omits the last two fields.
 *
 * Standalone nodes send "dynamo 3", which has the same fields as "dynamo 2",
 * and then authenticate each other (handshake.h).
 *
 * The greeting is followed by frames:
 *
 *   4 bytes   length of the rest of the frame
 *   8 bytes   message number, unique per sender even across restarts
 *   the rest  the encoded message (wire.h)
 *
 * If both nodes have offered it in the handshake, a frame with the number 0
 * holds no message, but the sender's list of positions (positions.h). It
 * precedes the messages that depend on those positions. */
#ifndef RUNTIME_FRAME_H
#define RUNTIME_FRAME_H

#include "dynamo/node.h"
#include "dynamo/slice.h"
#include "store/wal_format.h"

#include <stddef.h>
#include <stdint.h>

#define CLUSTER_DEFAULT "default"

enum {
    GREETING_SIZE_MAX = 20 + CLUSTER_NAME_MAX,
    FRAME_HEADER_SIZE = 12,
    FRAME_POSITIONS = 0,         /* a frame number */
    FRAME_MESSAGE_MAX = 8 << 20, /* bytes */
};

struct frame {
    uint64_t number;
    struct slice message; /* points into the input */
};

struct greeting {
    node_id sender;
    node_id receiver; /* not transmitted in the default cluster */
    char cluster[CLUSTER_NAME_MAX + 1];
    bool handshake; /* a handshake follows */
};

bool cluster_name_is_valid(const char *name);

/* Encodes a greeting, and returns its size. */
size_t greeting_write(uint8_t buf[GREETING_SIZE_MAX],
                      const struct greeting *greeting);
void frame_write_header(uint8_t buf[FRAME_HEADER_SIZE], uint64_t number,
                        size_t message_size);

/* Parse a greeting or a frame from the start of `bytes`. *used receives the
 * number of bytes consumed, or 0 if more input is needed. Both functions return
 * DYN_OK, or DYN_ECORRUPT on a protocol violation. greeting->receiver is left
 * unchanged if the greeting does not include it. */
int greeting_read(struct slice bytes, struct greeting *greeting, size_t *used);
int frame_read(struct slice bytes, struct frame *frame, size_t *used);

#endif

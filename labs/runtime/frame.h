/* frame.h: the framing protocol between nodes.
 *
 * Integers are little-endian. A connection carries messages in one direction
 * only, and starts with a greeting:
 *
 *   4 bytes   length of the rest of the greeting (12)
 *   8 bytes   "dynamo 1"
 *   4 bytes   the sender's node ID
 *
 * The greeting is followed by frames:
 *
 *   4 bytes   length of the rest of the frame
 *   8 bytes   message number, unique per sender even across restarts
 *   the rest  the encoded message (wire.h) */
#ifndef RUNTIME_FRAME_H
#define RUNTIME_FRAME_H

#include "dynamo/node.h"
#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

enum {
    GREETING_SIZE = 16,
    FRAME_HEADER_SIZE = 12,
    FRAME_MESSAGE_MAX = 8 << 20, /* bytes */
};

struct frame {
    uint64_t number;
    struct slice message; /* points into the input */
};

void greeting_write(uint8_t buf[GREETING_SIZE], node_id sender);
void frame_write_header(uint8_t buf[FRAME_HEADER_SIZE], uint64_t number,
                        size_t message_size);

/* Parse a greeting or a frame from the start of `bytes`. *used receives the
 * number of bytes consumed, or 0 if more input is needed. Both functions return
 * DYN_OK, or DYN_ECORRUPT on a protocol violation. */
int greeting_read(struct slice bytes, node_id *sender, size_t *used);
int frame_read(struct slice bytes, struct frame *frame, size_t *used);

#endif

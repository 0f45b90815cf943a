/* msgpack.h: MessagePack decoding and encoding for the host, based on msgpuck.
 *
 * A reader is a cursor over a frame that mp_check has validated. If a value has
 * an unexpected type, the process exits with an error message. Only a bug in
 * the judge or a hand-edited script can cause this.
 *
 * A writer appends to a buffer that grows as needed. */
#ifndef HOST_MSGPACK_H
#define HOST_MSGPACK_H

#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

struct reader {
    const char *at;
};

/* returns the number of elements */
uint32_t read_array(struct reader *reader);
uint64_t read_uint(struct reader *reader);
int64_t read_int(struct reader *reader);
double read_double(struct reader *reader);
struct slice read_bytes(struct reader *reader); /* points into the frame */
struct slice read_string(struct reader *reader);
/* consumes the next value if it is nil */
bool read_nil(struct reader *reader);

struct writer {
    char *data;
    size_t size, capacity;
};

void write_raw(struct writer *writer, const void *data, size_t size);
void write_array(struct writer *writer, uint32_t elements);
void write_int(struct writer *writer, int64_t value);
void write_uint(struct writer *writer, uint64_t value);
void write_double(struct writer *writer, double value);
void write_bool(struct writer *writer, bool value);
void write_bytes(struct writer *writer, const uint8_t *data, size_t size);

/* Appends a byte string of `size` bytes and returns a pointer to its contents.
 * The caller must fill them in before the next write. */
uint8_t *reserve_bytes(struct writer *writer, size_t size);

/* Prints the message to stderr and exits with status 64. */
[[noreturn]] void host_fail(const char *message);

#endif

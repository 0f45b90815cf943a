/* wal_fuzz.c: a libFuzzer target for the recovery of the write-ahead log.
 *
 * A truncated or damaged log must yield a prefix of its records, or an error.
 * The fuzzer cannot forge a checksum, so its input describes a valid log and
 * the damage to it (see wal_fuzz.h). */
#include "wal_fuzz.h"

#include "dynamo/bytes.h"
#include "runtime/buffer.h"
#include "store/errors.h"
#include "store/wal_format.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum {
    STORE_ID = 7,
    SEQUENCE = 100, /* of the checkpoint */
    RECORDS_MAX = 8,
    WRITES_MAX = 3, /* per record */
    LOG_SIZE = RECORDS_MAX * 4 * WAL_ALIGNMENT,
};

struct log {
    uint8_t bytes[LOG_SIZE], undamaged[LOG_SIZE];
    size_t size, count;
    struct buffer writes; /* of all records, as add_write describes them */
    /* The end of the first i records, in `bytes` and in `writes`. */
    size_t ends[RECORDS_MAX + 1], write_ends[RECORDS_MAX + 1];
};

static void check(int condition)
{
    if (!condition)
        abort();
}

/* Removes and returns up to `size` bytes from the front of the input. */
static struct slice take(struct slice *input, size_t size)
{
    const struct slice taken = {input->data,
                                size < input->size ? size : input->size};

    *input = (struct slice){input->data + taken.size, input->size - taken.size};
    return taken;
}

static size_t take_number(struct slice *input, size_t size)
{
    const struct slice taken = take(input, size);

    return bytes_read(taken.data, taken.size);
}

static bool add_write(void *writes, struct slice key, const struct slice *value)
{
    const size_t sizes[] = {key.size, value != NULL ? value->size : SIZE_MAX};

    check(buffer_add(writes, sizes, sizeof sizes));
    check(buffer_add(writes, key.data, key.size));
    check(value == NULL || buffer_add(writes, value->data, value->size));
    return true;
}

static void add_record(struct log *log, struct slice *input)
{
    uint8_t *const record = log->bytes + log->ends[log->count];
    size_t size = WAL_HEADER_SIZE;

    for (size_t left = take_number(input, 1) % (WRITES_MAX + 1); left > 0;
         left--) {
        const struct slice key = take(input, take_number(input, 1));
        const size_t value_size = take_number(input, 1);
        const struct slice value = take(input, value_size);
        const struct slice *const put = value_size % 8 == 7 ? NULL : &value;

        wal_write_encode(record + size, key, put);
        size +=
            WAL_WRITE_HEADER_SIZE + key.size + (put != NULL ? put->size : 0);
        add_write(&log->writes, key, put);
    }
    log->count++;
    log->ends[log->count] =
        log->ends[log->count - 1] +
        wal_record_seal(record, size, STORE_ID, SEQUENCE + log->count);
    log->write_ends[log->count] = log->writes.size;
}

static void damage(struct log *log, struct slice *input)
{
    const size_t kind = take_number(input, 1) % DAMAGE_KINDS;
    const size_t at = take_number(input, 2) % LOG_SIZE;
    const size_t operand = take_number(input, 1);
    uint8_t *const sector = log->bytes + at - at % WAL_ALIGNMENT;

    if (kind == DAMAGE_FLIP)
        log->bytes[at] ^= (uint8_t)operand;
    else if (kind == DAMAGE_TRUNCATE)
        log->size = at;
    else if (kind == DAMAGE_ZERO_SECTOR)
        memset(sector, 0, WAL_ALIGNMENT);
    else
        memmove(sector, log->bytes + operand * WAL_ALIGNMENT % LOG_SIZE,
                WAL_ALIGNMENT);
}

/* Returns true if the record at `index` is complete and undamaged. */
static bool survived(const struct log *log, size_t index)
{
    const size_t start = log->ends[index], end = log->ends[index + 1];

    return end <= log->size &&
           memcmp(log->bytes + start, log->undamaged + start, end - start) == 0;
}

static void check_recovery(const struct log *log)
{
    struct wal_checkpoint state = {
        .store_id = STORE_ID, .sequence = SEQUENCE, .log_size = LOG_SIZE};
    /* With an exact copy, AddressSanitizer detects reads past the end. */
    uint8_t *const copy = malloc(log->size);
    const struct slice bytes = {copy, log->size};
    struct buffer writes = {0};
    size_t count, intact = 0;
    int error;

    check(copy != NULL);
    memcpy(copy, log->bytes, log->size);
    check(wal_replay(bytes, &state, add_write, &writes) == 0);
    error = wal_check_rest(bytes, &state);
    count = state.sequence - SEQUENCE;
    check(count <= log->count && writes.size == log->write_ends[count]);
    check(writes.size == 0 ||
          memcmp(writes.data, log->writes.data, writes.size) == 0);
    /* Recovery keeps all records before the damage, and does not silently drop
     * any after it. An error needs a reason: some record is missing. */
    while (intact < log->count && survived(log, intact))
        intact++;
    check(count >= intact);
    for (size_t i = count; i < log->count; i++)
        check(!survived(log, i) || error != 0);
    check(error == 0 || (error == STORE_LOG_DAMAGED && count < log->count));
    buffer_free(&writes);
    free(copy);
}

/* Recovers a record that has a valid checksum, but arbitrary contents. */
static void check_malformed(struct slice contents)
{
    struct wal_checkpoint state = {
        .store_id = STORE_ID, .sequence = SEQUENCE, .log_size = LOG_SIZE};
    const size_t size = WAL_HEADER_SIZE + contents.size;
    uint8_t *record = malloc(size + WAL_ALIGNMENT);
    struct buffer writes = {0};
    int error;

    check(record != NULL);
    memcpy(record + WAL_HEADER_SIZE, contents.data, contents.size);
    wal_record_seal(record, size, STORE_ID, SEQUENCE + 1);
    record = realloc(record, size); /* without the padding */
    check(record != NULL);
    error =
        wal_replay((struct slice){record, size}, &state, add_write, &writes);
    check(error == (state.sequence > SEQUENCE ? 0 : STORE_LOG_DAMAGED));
    buffer_free(&writes);
    free(record);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct log log = {.size = LOG_SIZE};
    struct slice input = {data, size};

    check_malformed(input);
    for (size_t left = take_number(&input, 1) % (RECORDS_MAX + 1); left > 0;
         left--)
        add_record(&log, &input);
    memcpy(log.undamaged, log.bytes, LOG_SIZE);
    while (input.size > 0)
        damage(&log, &input);
    check_recovery(&log);
    buffer_free(&log.writes);
    return 0;
}

#include "store/wal_format.h"

#include "dynamo/bytes.h"
#include "dynamo/env.h"
#include "dynamo/hash.h"
#include "store/crc32c.h"
#include "store/errors.h"

#include <errno.h>
#include <string.h>

enum { FORMAT = 3, CRC_SIZE = 4, CHECKSUM_SIZE = sizeof(struct digest) };

static const uint64_t deleted = UINT32_MAX; /* in place of a value's size */

/* Writes a number at *at, and advances the pointer. */
static void write_number(uint8_t **at, size_t size, uint64_t number)
{
    bytes_write(*at, size, number);
    *at += size;
}

/* Removes `size` bytes from the front of *rest, and returns them. */
static struct slice take(struct slice *rest, size_t size)
{
    const struct slice taken = {rest->data, size};

    *rest = (struct slice){rest->data + size, rest->size - size};
    return taken;
}

static uint64_t take_number(struct slice *rest, size_t size)
{
    return bytes_read(take(rest, size).data, size);
}

/* ---- Entries ---- */

static void compute_trailer(uint8_t trailer[ENTRY_TRAILER_SIZE],
                            struct slice key, struct slice value)
{
    const uint32_t key_crc = crc32c(0, key);

    bytes_write(trailer, CRC_SIZE, key_crc);
    bytes_write(trailer + CRC_SIZE, CRC_SIZE, crc32c(key_crc, value));
}

void entry_encode(uint8_t *at, struct slice key, struct slice value)
{
    if (value.size > 0)
        memcpy(at, value.data, value.size);
    compute_trailer(at + value.size, key, value);
}

bool entry_decode(struct slice key, struct slice *stored)
{
    uint8_t trailer[ENTRY_TRAILER_SIZE];

    if (stored->size < sizeof trailer)
        return false;
    stored->size -= sizeof trailer;
    compute_trailer(trailer, key, *stored);
    return memcmp(trailer, stored->data + stored->size, sizeof trailer) == 0;
}

bool entry_key_is_intact(struct slice key, struct slice stored)
{
    return stored.size >= ENTRY_TRAILER_SIZE &&
           bytes_read(stored.data + stored.size - ENTRY_TRAILER_SIZE,
                      CRC_SIZE) == crc32c(0, key);
}

/* ---- Checkpoints ---- */

struct slice wal_checkpoint_key(void)
{
    static const uint8_t key[STORE_KEY_MAX] = "\xff\xff"
                                              "dynamo-labs checkpoint";

    return (struct slice){key, sizeof key};
}

void wal_checkpoint_encode(const struct wal_checkpoint *checkpoint,
                           uint8_t bytes[WAL_CHECKPOINT_SIZE])
{
    const struct store_owner *const owner = &checkpoint->owner;
    uint8_t *at = bytes;

    memset(bytes, 0, WAL_CHECKPOINT_SIZE);
    write_number(&at, 2, FORMAT);
    write_number(&at, 8, checkpoint->store_id);
    write_number(&at, 8, checkpoint->sequence);
    write_number(&at, 4, checkpoint->log_size);
    write_number(&at, 4, owner->node);
    write_number(&at, 4, owner->disk);
    write_number(&at, 8, owner->run_id);
    memcpy(at, owner->cluster, strlen(owner->cluster));
}

bool wal_checkpoint_is_format_2(struct slice stored)
{
    return stored.size == WAL_CHECKPOINT_SIZE && take_number(&stored, 2) == 2;
}

bool wal_checkpoint_decode(struct wal_checkpoint *checkpoint,
                           struct slice bytes)
{
    struct store_owner *const owner = &checkpoint->owner;
    const uint64_t format =
        bytes.size == WAL_CHECKPOINT_SIZE ? take_number(&bytes, 2) : 0;

    if (format != 2 && format != FORMAT)
        return false;
    checkpoint->store_id = take_number(&bytes, 8);
    checkpoint->sequence = take_number(&bytes, 8);
    checkpoint->log_size = (uint32_t)take_number(&bytes, 4);
    owner->node = (node_id)take_number(&bytes, 4);
    owner->disk = (uint32_t)take_number(&bytes, 4);
    owner->run_id = take_number(&bytes, 8);
    memcpy(owner->cluster, bytes.data, CLUSTER_NAME_MAX);
    owner->cluster[CLUSTER_NAME_MAX] = '\0';
    return checkpoint->store_id != 0 || format == FORMAT;
}

/* ---- Records ---- */

struct record {
    uint64_t store_id, sequence;
    struct slice writes;
};

static size_t padded(size_t size)
{
    return (size + WAL_ALIGNMENT - 1) / WAL_ALIGNMENT * WAL_ALIGNMENT;
}

static struct digest checksum_of(const uint8_t *record, size_t size)
{
    return md5((struct slice){record + CHECKSUM_SIZE, size - CHECKSUM_SIZE});
}

void wal_write_encode(uint8_t *at, struct slice key, const struct slice *value)
{
    write_number(&at, 2, key.size);
    write_number(&at, 4, value != NULL ? value->size : deleted);
    memcpy(at, key.data, key.size);
    if (value != NULL && value->size > 0)
        memcpy(at + key.size, value->data, value->size);
}

size_t wal_record_seal(uint8_t *record, size_t size, uint64_t store_id,
                       uint64_t sequence)
{
    uint8_t *at = record + CHECKSUM_SIZE;
    struct digest checksum;

    write_number(&at, 8, store_id);
    write_number(&at, 8, sequence);
    write_number(&at, 4, size - WAL_HEADER_SIZE);
    checksum = checksum_of(record, size);
    memcpy(record, checksum.byte, CHECKSUM_SIZE);
    memset(record + size, 0, padded(size) - size);
    return padded(size);
}

/* Parses the record at offset `at`, without verifying its checksum. Returns
 * false if the record would extend past the end of the log. */
static bool parse_record(struct slice log, size_t at, struct record *record)
{
    size_t size;

    if (at + WAL_HEADER_SIZE > log.size)
        return false;
    (void)take(&log, at + CHECKSUM_SIZE);
    record->store_id = take_number(&log, 8);
    record->sequence = take_number(&log, 8);
    size = take_number(&log, 4);
    record->writes = (struct slice){log.data, size};
    return size <= log.size;
}

static bool is_intact(const struct record *record)
{
    const uint8_t *const start = record->writes.data - WAL_HEADER_SIZE;
    const struct digest checksum =
        checksum_of(start, WAL_HEADER_SIZE + record->writes.size);

    return memcmp(start, checksum.byte, CHECKSUM_SIZE) == 0;
}

/* Returns true if there is a valid record at offset `at` that is newer than the
 * checkpoint. A valid record contains the store ID, which clients do not know,
 * so a client's value cannot be mistaken for a record. */
static bool read_newer_record(struct slice log, size_t at,
                              const struct wal_checkpoint *checkpoint,
                              struct record *record)
{
    return parse_record(log, at, record) &&
           record->store_id == checkpoint->store_id &&
           record->sequence > checkpoint->sequence && is_intact(record);
}

static int apply_writes(struct slice writes, wal_apply *apply, void *context)
{
    while (writes.size > 0) {
        struct slice key, value;
        uint64_t key_size, value_size;
        bool is_delete;

        if (writes.size < WAL_WRITE_HEADER_SIZE)
            return STORE_LOG_DAMAGED;
        key_size = take_number(&writes, 2);
        value_size = take_number(&writes, 4);
        is_delete = value_size == deleted;
        if (is_delete)
            value_size = 0;
        if (key_size + value_size > writes.size)
            return STORE_LOG_DAMAGED;
        key = take(&writes, key_size);
        value = take(&writes, value_size);
        if (!apply(context, key, is_delete ? NULL : &value))
            return ECANCELED;
    }
    return 0;
}

int wal_replay(struct slice log, struct wal_checkpoint *checkpoint,
               wal_apply *apply, void *context)
{
    struct record record;
    size_t at = 0;

    while (checkpoint->log_size > 0 &&
           read_newer_record(log, at, checkpoint, &record) &&
           record.sequence == checkpoint->sequence + 1) {
        const int error = apply_writes(record.writes, apply, context);

        if (error != 0)
            return error;
        checkpoint->sequence++;
        at += padded(WAL_HEADER_SIZE + record.writes.size);
    }
    return 0;
}

int wal_check_rest(struct slice log, const struct wal_checkpoint *checkpoint)
{
    struct record record;

    if (parse_record(log, 0, &record) &&
        record.store_id != checkpoint->store_id && is_intact(&record))
        return STORE_LOG_FOREIGN;
    for (size_t at = 0; at < log.size; at += WAL_ALIGNMENT)
        if (read_newer_record(log, at, checkpoint, &record))
            return checkpoint->log_size > 0 ? STORE_LOG_DAMAGED
                                            : STORE_LOG_LEFTOVER;
    return 0;
}

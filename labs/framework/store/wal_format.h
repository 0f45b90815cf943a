/* wal_format.h: the on-disk format of a store and its write-ahead log (format
 * 3). Integers are big-endian.
 *
 * In the database data.mdb, each value is followed by a trailer:
 *
 *    4 bytes  CRC-32C of the key
 *    4 bytes  CRC-32C of the key and the value, concatenated
 *
 * The file wal.log is a series of records. Each record holds the writes of one
 * sync, and starts at a multiple of WAL_ALIGNMENT:
 *
 *   16 bytes  MD5 of the rest of the record
 *    8 bytes  store ID
 *    8 bytes  sequence number, one higher than that of the previous sync
 *    4 bytes  total size of the writes
 *   writes    each with the key's size (2), the value's size (4; all ones for a
 *             delete), the key and the value
 *
 * After a checkpoint, the log restarts at offset 0 and overwrites the old
 * records. Their lower sequence numbers identify them as obsolete. Each start
 * skips a random number of sequence numbers, so that the log of one run never
 * continues a checkpoint of another run.
 *
 * The checkpoint itself is an entry of the underlying store, so it is committed
 * atomically with the data. It starts with the number of the format. Later
 * formats must keep its trailer, or this release would report them as damaged.
 *
 * Format 2 had the same log and checkpoint, but no trailers. Format 1 had none
 * of the three. Both are upgraded when they are opened. */
#ifndef STORE_WAL_FORMAT_H
#define STORE_WAL_FORMAT_H

#include "dynamo/node.h"
#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

#define WAL_FILE "wal.log"

enum {
    ENTRY_TRAILER_SIZE = 8,
    WAL_ALIGNMENT = 512, /* a disk sector */
    WAL_HEADER_SIZE = 36,
    WAL_WRITE_HEADER_SIZE = 6,
    CLUSTER_NAME_MAX = 32,
    WAL_CHECKPOINT_SIZE = 38 + CLUSTER_NAME_MAX,
};

/* The owner of a store. */
struct store_owner {
    char cluster[CLUSTER_NAME_MAX + 1];
    node_id node;
    uint32_t disk; /* see program.h */
    /* A random number that changes at every start. It tells apart two copies of
     * a store that have been used independently. */
    uint64_t run_id;
};

struct wal_checkpoint {
    uint64_t store_id; /* random; 0 until the store has an owner */
    uint64_t sequence; /* sequence number of the last sync included */
    uint32_t log_size; /* 0 if the store was shut down cleanly and has no log */
    struct store_owner owner;
};

/* Writes the value and its trailer. `at` must have space for both. */
void entry_encode(uint8_t *at, struct slice key, struct slice value);

/* Removes the trailer from *stored. Returns false if the entry is damaged. */
bool entry_decode(struct slice key, struct slice *stored);

/* Verifies only the key, which is cheap even if the value is large. */
bool entry_key_is_intact(struct slice key, struct slice stored);

/* Returns the key of the checkpoint. It is longer than any key that the labs'
 * programs store. */
struct slice wal_checkpoint_key(void);

void wal_checkpoint_encode(const struct wal_checkpoint *checkpoint,
                           uint8_t bytes[WAL_CHECKPOINT_SIZE]);

/* Returns true if `stored`, the checkpoint's entry exactly as it is in the
 * database, belongs to a store in format 2. */
bool wal_checkpoint_is_format_2(struct slice stored);

/* Returns false if `bytes` is not a checkpoint in format 2 or 3. */
bool wal_checkpoint_decode(struct wal_checkpoint *checkpoint,
                           struct slice bytes);

/* Encodes a put, or a delete if `value` is NULL. `at` must have space for
 * WAL_WRITE_HEADER_SIZE bytes, the key and the value. */
void wal_write_encode(uint8_t *at, struct slice key, const struct slice *value);

/* Fills in the header and the padding of a record whose first `size` bytes are
 * the header and the writes. Returns the padded size. */
size_t wal_record_seal(uint8_t *record, size_t size, uint64_t store_id,
                       uint64_t sequence);

/* Applies a put, or a delete if `value` is NULL. Returns false on failure. */
typedef bool wal_apply(void *context, struct slice key,
                       const struct slice *value);

/* Applies the records of `log` that follow the checkpoint, in order, and
 * advances checkpoint->sequence past each of them. Stops at the first invalid
 * record, which a crash may have torn. Nothing follows the checkpoint of a
 * clean shutdown.
 * Returns 0, STORE_LOG_DAMAGED if a valid record is malformed, or ECANCELED if
 * `apply` failed. */
int wal_replay(struct slice log, struct wal_checkpoint *checkpoint,
               wal_apply *apply, void *context);

/* Checks that wal_replay, which has advanced `checkpoint`, missed nothing. A
 * record is written only after its predecessor is durable, so any newer record
 * proves that committed writes are missing. Returns STORE_LOG_DAMAGED in that
 * case, or STORE_LOG_LEFTOVER if the checkpoint is from a clean shutdown.
 * Returns STORE_LOG_FOREIGN if the log belongs to another store, and otherwise
 * 0. */
int wal_check_rest(struct slice log, const struct wal_checkpoint *checkpoint);

#endif

/* disk_store.c: the checks that precede the use of an on-disk store.
 *
 * The witness file holds one line with the disk number, the store ID and the
 * sequence number of the last sync. It is written after the store has been
 * synced, so it is never ahead of an intact store. It is not synced itself. A
 * power failure can therefore leave it behind the store, or empty, but cannot
 * cause an intact store to be rejected. */
#define _GNU_SOURCE
#include "runtime/disk_store.h"

#include "runtime/frame.h"
#include "store/errors.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { WITNESS_SIZE = 8 + 1 + 16 + 1 + 16 + 1, FILE_MODE = 0600 };

struct witness {
    uint64_t disk; /* 0 if the file is empty */
    uint64_t store_id, sequence;
};

/* Records the reason for a failure, and returns false. */
static __attribute__((format(printf, 2, 3))) bool
reject(struct disk_store *disk, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(disk->why, sizeof disk->why, format, arguments);
    va_end(arguments);
    return false;
}

/* ---- The owner ---- */

static bool check_owner(struct disk_store *disk, const char *folder,
                        const struct store_owner *expected)
{
    const struct wal_checkpoint *const state = wal_state(disk->store);
    const struct store_owner *const owner = &state->owner;

    if (state->store_id == 0)
        return true; /* the store is new or in format 1, and has no owner */
    if (strcmp(owner->cluster, expected->cluster) != 0)
        return reject(disk,
                      "%s belongs to cluster %s, but this node is in cluster "
                      "%s; replace it with this node's own folder",
                      folder, owner->cluster, expected->cluster);
    if (owner->node != expected->node)
        return reject(disk,
                      "%s belongs to node %" PRIu32 "; replace it with this "
                      "node's own folder",
                      folder, owner->node);
    if (owner->disk != expected->disk)
        return reject(disk,
                      "%s is disk %" PRIu32 " of this node, but the node was "
                      "started with disk %" PRIu32 "; use the folder of the "
                      "latest disk, or an empty folder with a higher --disk",
                      folder, owner->disk, expected->disk);
    return true;
}

/* ---- The witness ---- */

static bool read_witness(struct disk_store *disk, const char *path,
                         struct witness *witness)
{
    char line[WITNESS_SIZE + 2] = "", *at = line;
    ssize_t size = -1;

    disk->witness = open(path, O_RDWR | O_CREAT | O_CLOEXEC, FILE_MODE);
    if (disk->witness >= 0)
        size = read(disk->witness, line, WITNESS_SIZE + 1);
    if (size < 0)
        return reject(disk, "cannot use the witness file %s: %s", path,
                      strerror(errno));
    witness->disk = strtoull(at, &at, 16);
    witness->store_id = strtoull(at, &at, 16);
    witness->sequence = strtoull(at, &at, 16);
    /* After a power failure, a new file may contain only zero bytes. */
    if (size <= WITNESS_SIZE &&
        (line[0] == '\0' || at == line + WITNESS_SIZE - 1))
        return true;
    return reject(disk,
                  "%s is not a valid witness file; if the store is up to date, "
                  "delete that file",
                  path);
}

static bool check_witness(struct disk_store *disk,
                          const struct node_options *options)
{
    const struct wal_checkpoint *const state = wal_state(disk->store);
    struct witness witness = {0};

    if (options->witness == NULL)
        return true;
    if (!read_witness(disk, options->witness, &witness))
        return false;
    if (options->config.disk > witness.disk ||
        (state->store_id == witness.store_id &&
         state->sequence >= witness.sequence))
        return true;
    return reject(
        disk,
        "%s is older than this node's last write, as recorded in %s, so the "
        "node could lose acknowledged writes. Put the latest folder back. If "
        "it is lost, a lab 4 node can rejoin with an empty folder and a higher "
        "--disk, which make cluster sets automatically. If you restored all "
        "nodes from one backup, delete their witness files",
        options->store_folder, options->witness);
}

bool disk_store_update_witness(struct disk_store *disk)
{
    const struct wal_checkpoint *const state = wal_state(disk->store);
    char line[WITNESS_SIZE + 1];
    ssize_t written;

    if (disk->witness < 0)
        return true;
    snprintf(line, sizeof line, "%08" PRIx32 " %016" PRIx64 " %016" PRIx64 "\n",
             state->owner.disk, state->store_id, state->sequence);
    written = pwrite(disk->witness, line, WITNESS_SIZE, 0);
    return written == WITNESS_SIZE ||
           reject(disk, "%s",
                  store_error_message(written < 0 ? errno : ENOSPC));
}

/* ---- Opening and closing ---- */

static bool claim(struct disk_store *disk, const struct node_options *options)
{
    const struct wal_checkpoint *const state = wal_state(disk->store);
    struct store_owner owner = {.node = options->config.self,
                                .disk = options->config.disk};
    const char *cluster = options->cluster;

    if (cluster == NULL)
        cluster = state->store_id != 0 ? state->owner.cluster : CLUSTER_DEFAULT;
    snprintf(owner.cluster, sizeof owner.cluster, "%s", cluster);
    if (!check_owner(disk, options->store_folder, &owner) ||
        !check_witness(disk, options))
        return false;
    if (wal_start(disk->store, &owner, WAL_SIZE) != DYN_OK)
        return reject(disk, "%s", disk->store->why);
    return disk_store_update_witness(disk);
}

bool disk_store_open(struct disk_store *disk,
                     const struct node_options *options)
{
    const char *const folder = options->store_folder;
    struct store *lmdb;
    const char *why;

    disk->store = NULL;
    disk->witness = -1;
    if (store_lmdb(&lmdb, folder, options->store_bytes, &why) != DYN_OK ||
        wal_recover(&disk->store, lmdb, folder, &why) != DYN_OK)
        return reject(disk, "%s", why);
    if (claim(disk, options))
        return true;
    disk_store_close(disk);
    return false;
}

void disk_store_close(struct disk_store *disk)
{
    if (disk->store == NULL)
        return;
    disk->store->engine->close(disk->store);
    disk->store = NULL;
    if (disk->witness >= 0)
        close(disk->witness);
}

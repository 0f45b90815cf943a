#define _GNU_SOURCE
#include "runtime/store_scan.h"

#include "runtime/log.h"

#include <errno.h>
#include <fcntl.h>
#include <lmdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <uv.h>

/* The folder in which the copy is built, inside the store's folder. */
#define UPGRADE_FOLDER "upgrade"

enum {
    FOLDER_MODE = 0700,
    PROGRESS_INTERVAL_NS = 1000000000,
    /* LMDB keeps a transaction in memory, so the copy is committed in batches
     * of this many bytes. Progress is checked after each batch too. */
    BATCH_BYTES = 8 << 20,
};

/* ---- Scanning ---- */

/* Reads all entries of `from`, and copies them to `to` unless it is NULL. */
static int scan(struct store *from, struct store *to, node_id self)
{
    const size_t total = store_lmdb_count(from);
    uint64_t logged_ns = uv_hrtime();
    struct slice key = {NULL, 0}, value;
    size_t count = 0, batch = 0;
    int rv;

    while ((rv = from->engine->next(from, key, &key, &value)) == DYN_OK) {
        if (++count > total)
            return MDB_CORRUPTED;
        if (to != NULL && to->engine->put(to, key, value) != DYN_OK)
            return to->error;
        batch += key.size + value.size + ENTRY_TRAILER_SIZE;
        if (batch < BATCH_BYTES)
            continue;
        batch = 0;
        if (to != NULL && to->engine->sync(to) != DYN_OK)
            return to->error;
        if (uv_hrtime() - logged_ns >= PROGRESS_INTERVAL_NS) {
            log_line(self, "%s the store: %zu%% of %zu entries",
                     to != NULL ? "upgrading" : "checking", 100 * count / total,
                     total);
            logged_ns = uv_hrtime();
        }
    }
    if (rv != DYN_ENOENT)
        return from->error;
    return count == total ? 0 : MDB_CORRUPTED;
}

int store_scan_verify(struct store *lmdb, const struct node_options *options)
{
    return scan(lmdb, NULL, options->config.self);
}

/* ---- Upgrading ---- */

static void remove_copy(int folder)
{
    (void)unlinkat(folder, UPGRADE_FOLDER "/data.mdb", 0);
    (void)unlinkat(folder, UPGRADE_FOLDER "/lock.mdb", 0);
    (void)unlinkat(folder, UPGRADE_FOLDER "/owner.lock", 0);
    (void)unlinkat(folder, UPGRADE_FOLDER, AT_REMOVEDIR);
}

static int open_folder(const struct node_options *options)
{
    return open(options->store_folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

void store_scan_clean_up(const struct node_options *options)
{
    const int folder = open_folder(options);

    if (folder < 0)
        return;
    remove_copy(folder);
    close(folder);
}

/* The copy gets a checkpoint even if the original had none, because that entry
 * makes earlier releases refuse it. The log stays valid, since the checkpoint
 * includes all of its records. */
static int write_copy(struct store *lmdb, const struct wal_checkpoint *state,
                      const struct node_options *options)
{
    uint8_t bytes[WAL_CHECKPOINT_SIZE];
    const struct slice checkpoint = {bytes, sizeof bytes};
    struct store *copy;
    char *path;
    int rv, error;

    if (asprintf(&path, "%s/" UPGRADE_FOLDER, options->store_folder) < 0)
        return ENOMEM;
    rv = store_lmdb(&copy, path, options->store_bytes, &error);
    free(path);
    if (rv != DYN_OK)
        return error;
    wal_checkpoint_encode(state, bytes);
    error = scan(lmdb, copy, options->config.self);
    if (error == 0 &&
        (copy->engine->put(copy, wal_checkpoint_key(), checkpoint) != DYN_OK ||
         copy->engine->sync(copy) != DYN_OK))
        error = copy->error;
    copy->engine->close(copy);
    return error;
}

/* The rename becomes durable when store_lmdb reopens the store. */
int store_scan_upgrade(struct store *lmdb, const struct wal_checkpoint *state,
                       const struct node_options *options)
{
    const int folder = open_folder(options);
    int error;

    if (folder < 0)
        return errno;
    remove_copy(folder); /* left by an interrupted upgrade */
    error = mkdirat(folder, UPGRADE_FOLDER, FOLDER_MODE) == 0
                ? write_copy(lmdb, state, options)
                : errno;
    if (error == 0 &&
        renameat(folder, UPGRADE_FOLDER "/data.mdb", folder, "data.mdb") != 0)
        error = errno;
    /* The lock file describes the old database, and LMDB would not reset it
     * while a tool has that database open. */
    if (error == 0)
        (void)unlinkat(folder, "lock.mdb", 0);
    remove_copy(folder);
    close(folder);
    return error;
}

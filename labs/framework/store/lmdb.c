/* lmdb.c: the on-disk store, backed by LMDB.
 *
 * Normal path: the first write after a sync opens a write transaction, and the
 * next sync commits it. Reads use that transaction while it is open, so they
 * see unsynced writes. Otherwise they share one read-only transaction, which is
 * reset at the next write.
 *
 * Failure modes:
 * - A write or commit fails, for example because the disk or the map is full.
 *   The transaction is aborted, which discards all unsynced writes, and the
 *   store is marked broken. Every later call returns DYN_EIO.
 * - A read fails. The call returns an error, but the store remains usable.
 * - The process crashes. The store reopens in the state of the last sync.
 * - The folder is missing, locked by another process, or on a file system
 *   without locks or mmap. store_lmdb fails with a message that suggests a fix.
 * - The data file is truncated, or its free list is damaged. store_lmdb reports
 *   corruption (see page_check.h).
 * - A page is damaged. The call that reaches it either reports corruption or
 *   crashes (see store_lmdb_is_running).
 * - A key or a value is damaged. LMDB has no checksums, so we append our own to
 *   each value (see wal_format.h), and the read reports a mismatch. */
#define _GNU_SOURCE
#include "store/errors.h"
#include "store/page_check.h"
#include "store/store.h"
#include "store/wal_format.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <lmdb.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum {
    FILE_MODE = 0600,
    LOCK_FILE_SIZE = 8192, /* LMDB's default, enough for 126 readers */
    NEARLY_FULL_BYTES = 1 << 20,
};

struct lmdb {
    struct store store;
    int folder, lock; /* file descriptors, or -1 */
    MDB_env *env;
    MDB_dbi dbi;
    MDB_txn *reader; /* reset and renewed, not reallocated */
    bool reading;    /* true while `reader` is active */
    MDB_txn *writer; /* NULL if there are no unsynced writes */
    size_t writes;   /* number of writes in that transaction */
    bool broken;     /* true after a failed write or sync */
    bool checksums;  /* false for a store in format 1 or 2 */
};

/* Set during the LMDB calls that follow pointers in the data file. */
static volatile sig_atomic_t running;

/* ---- Errors ---- */

/* LMDB reports a partial write as EIO, even if the cause is the file size limit
 * or a full disk. Returns EFBIG or ENOSPC in those cases, or else `error`. */
static int root_cause(const struct lmdb *lmdb, int error)
{
    struct statvfs disk;
    struct rlimit limit;
    struct stat file;

    if (error == EIO && getrlimit(RLIMIT_FSIZE, &limit) == 0 &&
        fstatat(lmdb->folder, "data.mdb", &file, 0) == 0 &&
        (rlim_t)file.st_size >= limit.rlim_cur)
        return EFBIG;
    if (error == EIO && fstatvfs(lmdb->folder, &disk) == 0 &&
        disk.f_bavail * disk.f_frsize < NEARLY_FULL_BYTES)
        return ENOSPC;
    return error;
}

/* Records the error of an operation on an open store, and returns the matching
 * DYN_ code. */
static int fail(struct lmdb *lmdb, int error)
{
    lmdb->store.error = root_cause(lmdb, error);
    return error == ENOMEM ? DYN_ENOMEM : DYN_EIO;
}

/* Handles a failed write or commit. The transaction is unusable, so all writes
 * since the last sync are lost. */
static int mark_broken(struct lmdb *lmdb, int error)
{
    assert(error != 0);
    assert(!lmdb->broken);
    mdb_txn_abort(lmdb->writer);
    lmdb->writer = NULL;
    lmdb->broken = true;
    return fail(lmdb, error);
}

bool store_lmdb_is_running(void)
{
    return running != 0;
}

/* ---- Transactions ---- */

static MDB_val value_of(struct slice bytes)
{
    /* LMDB does not modify its input, even though the pointer is not const. */
    return (MDB_val){bytes.size, (void *)(uintptr_t)bytes.data};
}

static struct slice slice_of(MDB_val value)
{
    return (struct slice){value.mv_data, value.mv_size};
}

/* Stores the transaction that reads should use in *txn. */
static int begin_read(struct lmdb *lmdb, MDB_txn **txn)
{
    int error = 0;

    if (lmdb->broken)
        return DYN_EIO;
    assert(lmdb->writer == NULL || !lmdb->reading);
    *txn = lmdb->writer;
    if (lmdb->writer != NULL)
        return DYN_OK;
    if (!lmdb->reading)
        error = mdb_txn_renew(lmdb->reader);
    if (error != 0)
        return fail(lmdb, error);
    lmdb->reading = true;
    *txn = lmdb->reader;
    return DYN_OK;
}

/* Resets the read-only transaction. Its snapshot would be stale after the next
 * commit. */
static void end_read(struct lmdb *lmdb)
{
    if (lmdb->reading)
        mdb_txn_reset(lmdb->reader);
    lmdb->reading = false;
}

static int begin_write(struct lmdb *lmdb)
{
    int error = 0;

    if (lmdb->broken)
        return DYN_EIO;
    end_read(lmdb);
    if (lmdb->writer == NULL)
        error = mdb_txn_begin(lmdb->env, NULL, 0, &lmdb->writer);
    if (error != 0) {
        lmdb->writer = NULL;
        return mark_broken(lmdb, error);
    }
    assert(lmdb->writer != NULL);
    lmdb->writes++;
    return DYN_OK;
}

/* ---- Verified reads ---- */

/* The functions of this section return 0 or an error from errors.h. */

/* Compares two keys, like memcmp. */
static int compare(MDB_val name, struct slice key)
{
    const size_t common = key.size < name.mv_size ? key.size : name.mv_size;
    const int order = common > 0 ? memcmp(name.mv_data, key.data, common) : 0;

    return order != 0 ? order
                      : (name.mv_size > key.size) - (name.mv_size < key.size);
}

static bool has_valid_sizes(const struct lmdb *lmdb, MDB_val name,
                            MDB_val content)
{
    const size_t trailer_size = lmdb->checksums ? ENTRY_TRAILER_SIZE : 0;

    return name.mv_size <= STORE_KEY_MAX &&
           content.mv_size <= STORE_VALUE_MAX + trailer_size;
}

static int verify_key(const struct lmdb *lmdb, MDB_val name, MDB_val content)
{
    if (!has_valid_sizes(lmdb, name, content))
        return MDB_CORRUPTED;
    return !lmdb->checksums ||
                   entry_key_is_intact(slice_of(name), slice_of(content))
               ? 0
               : STORE_CHECKSUM_MISMATCH;
}

/* Verifies the whole entry, and sets *value on success. */
static int verify_entry(const struct lmdb *lmdb, MDB_val name, MDB_val content,
                        struct slice *value)
{
    struct slice stored = slice_of(content);

    if (!has_valid_sizes(lmdb, name, content))
        return MDB_CORRUPTED;
    if (lmdb->checksums && !entry_decode(slice_of(name), &stored))
        return STORE_CHECKSUM_MISMATCH;
    *value = stored;
    return 0;
}

/* Moves the cursor to the last key before `missing`, which a lookup has failed
 * to find. */
static int seek_before(MDB_cursor *cursor, struct slice missing, MDB_val *name,
                       MDB_val *content)
{
    int error;

    *name = value_of(missing);
    error = mdb_cursor_get(cursor, name, content, MDB_SET_RANGE);
    if (error == MDB_NOTFOUND)
        error = mdb_cursor_get(cursor, name, content, MDB_LAST);
    else if (error == 0)
        error = compare(*name, missing) > 0
                    ? mdb_cursor_get(cursor, name, content, MDB_PREV)
                    : MDB_CORRUPTED;
    return error == 0 && compare(*name, missing) >= 0 ? MDB_CORRUPTED : error;
}

/* Moves the cursor to the first key greater than `after`.
 *
 * A damaged key can mislead the binary search, and thereby hide intact entries.
 * Such a search always ends next to the damaged key, or between two keys that
 * do not enclose `after`. We therefore verify the key before the position here,
 * and find_next verifies the key after it. */
static int seek(const struct lmdb *lmdb, MDB_cursor *cursor, struct slice after,
                MDB_val *name, MDB_val *content)
{
    int error;

    if (after.size == 0)
        return mdb_cursor_get(cursor, name, content, MDB_FIRST);
    *name = value_of(after);
    error = mdb_cursor_get(cursor, name, content, MDB_SET_KEY);
    if (error == MDB_NOTFOUND) {
        error = seek_before(cursor, after, name, content);
        if (error == MDB_NOTFOUND)
            return mdb_cursor_get(cursor, name, content, MDB_FIRST);
    }
    if (error == 0)
        error = verify_key(lmdb, *name, *content);
    return error == 0 ? mdb_cursor_get(cursor, name, content, MDB_NEXT) : error;
}

/* Finds the first entry whose key is greater than `after`, and verifies that
 * key. */
static int find_next(const struct lmdb *lmdb, MDB_txn *txn, struct slice after,
                     MDB_val *name, MDB_val *content)
{
    MDB_cursor *cursor;
    int error = mdb_cursor_open(txn, lmdb->dbi, &cursor);

    if (error != 0)
        return error;
    error = seek(lmdb, cursor, after, name, content);
    mdb_cursor_close(cursor);
    if (error == 0)
        error = verify_key(lmdb, *name, *content);
    /* A key that is out of order could also make a scan loop forever. */
    return error == 0 && compare(*name, after) <= 0 ? MDB_CORRUPTED : error;
}

/* Returns MDB_NOTFOUND if the keys around a missing key are intact. Otherwise a
 * node could take a damaged entry for a missing one, and reset a counter. */
static int verify_absence(const struct lmdb *lmdb, MDB_txn *txn,
                          struct slice key)
{
    MDB_val name, content;
    const int error = find_next(lmdb, txn, key, &name, &content);

    return error == 0 ? MDB_NOTFOUND : error;
}

/* ---- The engine ---- */

static int lmdb_get(struct store *store, struct slice key, struct slice *value)
{
    struct lmdb *lmdb = (struct lmdb *)store;
    MDB_val name = value_of(key), found;
    MDB_txn *txn;
    int rv = begin_read(lmdb, &txn);

    if (rv != DYN_OK)
        return rv;
    running = true;
    rv = mdb_get(txn, lmdb->dbi, &name, &found);
    if (rv == 0)
        rv = verify_entry(lmdb, name, found, value);
    else if (rv == MDB_NOTFOUND)
        rv = verify_absence(lmdb, txn, key);
    running = false;
    if (rv == MDB_NOTFOUND)
        return DYN_ENOENT;
    return rv == 0 ? DYN_OK : fail(lmdb, rv);
}

static int lmdb_put(struct store *store, struct slice key, struct slice value)
{
    struct lmdb *lmdb = (struct lmdb *)store;
    MDB_val name = value_of(key), content = value_of(value);
    int rv = begin_write(lmdb);

    if (rv != DYN_OK)
        return rv;
    running = true;
    if (lmdb->checksums) {
        content.mv_size += ENTRY_TRAILER_SIZE;
        rv = mdb_put(lmdb->writer, lmdb->dbi, &name, &content, MDB_RESERVE);
        if (rv == 0)
            entry_encode(content.mv_data, key, value);
    } else {
        rv = mdb_put(lmdb->writer, lmdb->dbi, &name, &content, 0);
    }
    running = false;
    return rv == 0 ? DYN_OK : mark_broken(lmdb, rv);
}

static int lmdb_remove(struct store *store, struct slice key)
{
    struct lmdb *lmdb = (struct lmdb *)store;
    MDB_val name = value_of(key);
    int rv = begin_write(lmdb);

    if (rv != DYN_OK)
        return rv;
    running = true;
    rv = mdb_del(lmdb->writer, lmdb->dbi, &name, NULL);
    running = false;
    return rv == 0 || rv == MDB_NOTFOUND ? DYN_OK : mark_broken(lmdb, rv);
}

static int lmdb_next(struct store *store, struct slice after, struct slice *key,
                     struct slice *value)
{
    struct lmdb *lmdb = (struct lmdb *)store;
    MDB_val name, content;
    MDB_txn *txn;
    int rv = begin_read(lmdb, &txn);

    if (rv != DYN_OK)
        return rv;
    running = true;
    rv = find_next(lmdb, txn, after, &name, &content);
    if (rv == 0)
        rv = verify_entry(lmdb, name, content, value);
    running = false;
    if (rv == MDB_NOTFOUND)
        return DYN_ENOENT;
    if (rv != 0)
        return fail(lmdb, rv);
    *key = slice_of(name);
    return DYN_OK;
}

static int lmdb_sync(struct store *store)
{
    struct lmdb *lmdb = (struct lmdb *)store;
    MDB_txn *writer = lmdb->writer;
    int error;

    assert(!lmdb->broken || writer == NULL);
    if (lmdb->broken)
        return DYN_EIO;
    if (writer == NULL)
        return DYN_OK;
    assert(!lmdb->reading); /* an open snapshot would miss this commit */
    /* mdb_txn_commit frees the transaction even on failure. */
    lmdb->writer = NULL;
    lmdb->writes = 0;
    running = true;
    error = mdb_txn_commit(writer);
    running = false;
    return error == 0 ? DYN_OK : mark_broken(lmdb, error);
}

/* In a large tree, each write tends to modify a different leaf. In a small one,
 * the total number of pages is the tighter bound. */
static size_t lmdb_unsynced_pages(struct store *store)
{
    struct lmdb *lmdb = (struct lmdb *)store;
    MDB_stat tree;
    size_t pages;

    if (lmdb->writer == NULL || mdb_stat(lmdb->writer, lmdb->dbi, &tree) != 0)
        return lmdb->writes;
    pages = tree.ms_branch_pages + tree.ms_leaf_pages + tree.ms_overflow_pages;
    return lmdb->writes < pages ? lmdb->writes : pages;
}

bool store_lmdb_has_checksums(const struct store *store)
{
    return ((const struct lmdb *)store)->checksums;
}

size_t store_lmdb_count(struct store *store)
{
    struct lmdb *lmdb = (struct lmdb *)store;
    MDB_stat tree = {0};
    MDB_txn *txn;

    if (begin_read(lmdb, &txn) == DYN_OK)
        (void)mdb_stat(txn, lmdb->dbi, &tree);
    return tree.ms_entries;
}

static void lmdb_close(struct store *store)
{
    struct lmdb *lmdb = (struct lmdb *)store;

    mdb_txn_abort(lmdb->writer);
    mdb_txn_abort(lmdb->reader);
    if (lmdb->env != NULL)
        mdb_env_close(lmdb->env);
    if (lmdb->lock >= 0)
        close(lmdb->lock);
    if (lmdb->folder >= 0)
        close(lmdb->folder);
    free(lmdb);
}

/* ---- Opening ---- */

/* Takes an exclusive lock on the folder. Returns 0 or an errno value; ENODEV
 * means that the file system does not support locking. */
static int lock_folder(struct lmdb *lmdb, const char *folder)
{
    lmdb->folder = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (lmdb->folder < 0)
        return errno;
    /* LMDB allows several processes to share a database, but two nodes must
     * never share a store. */
    lmdb->lock = openat(lmdb->folder, "owner.lock",
                        O_RDWR | O_CREAT | O_CLOEXEC, FILE_MODE);
    if (lmdb->lock < 0)
        return errno;
    if (flock(lmdb->lock, LOCK_EX | LOCK_NB) == 0)
        return 0;
    return errno == EWOULDBLOCK ? errno : ENODEV;
}

/* Preallocates LMDB's lock file. LMDB writes to that file through mmap, so a
 * full disk would otherwise cause SIGBUS. Returns 0 or an errno value. */
static int reserve_lock_file(const struct lmdb *lmdb)
{
    const int file = openat(lmdb->folder, "lock.mdb",
                            O_RDWR | O_CREAT | O_CLOEXEC, FILE_MODE);
    int error;

    if (file < 0)
        return errno;
    error = posix_fallocate(file, 0, LOCK_FILE_SIZE);
    close(file);
    /* Assume that any other error means that preallocation is not supported. */
    return error == ENOSPC || error == EDQUOT ? error : 0;
}

/* Syncs the folder so that its directory entries survive a power failure.
 * Ignores EINVAL, because some file systems cannot sync directories. Returns 0
 * or an errno value. */
static int sync_folder(const struct lmdb *lmdb)
{
    return fsync(lmdb->folder) == 0 || errno == EINVAL ? 0 : errno;
}

/* Finds out whether the store has checksums. A store without a checkpoint is
 * new or in format 1, unless damage has hidden the checkpoint. In that case,
 * the other entries still have valid trailers, which must not be mistaken for
 * data. Returns 0 or an LMDB error. */
static int detect_checksums(struct lmdb *lmdb)
{
    MDB_val name = value_of(wal_checkpoint_key()), content;
    MDB_cursor *cursor;
    bool is_empty = true;
    int error = mdb_get(lmdb->reader, lmdb->dbi, &name, &content);

    if (error == 0)
        lmdb->checksums = !wal_checkpoint_is_format_2(slice_of(content));
    if (error != MDB_NOTFOUND)
        return error;
    error = mdb_cursor_open(lmdb->reader, lmdb->dbi, &cursor);
    if (error != 0)
        return error;
    while (!lmdb->checksums &&
           (error = mdb_cursor_get(cursor, &name, &content, MDB_NEXT)) == 0) {
        struct slice stored = slice_of(content);

        is_empty = false;
        lmdb->checksums = entry_decode(slice_of(name), &stored);
    }
    mdb_cursor_close(cursor);
    lmdb->checksums |= is_empty;
    return error == MDB_NOTFOUND ? 0 : error;
}

/* Checks the database's pages and opens it. Returns 0, an errno value or an
 * LMDB error. */
static int open_environment(struct lmdb *lmdb, const char *folder,
                            size_t size_bytes)
{
    size_t page = (size_t)sysconf(_SC_PAGESIZE);
    struct stat file;
    const bool is_new =
        fstatat(lmdb->folder, "data.mdb", &file, 0) != 0 && errno == ENOENT;
    int error = mdb_env_create(&lmdb->env);

    if (error != 0)
        return error;
    error = mdb_env_set_mapsize(lmdb->env, size_bytes / page * page);
    if (error == 0)
        error = page_check(lmdb->folder);
    if (error == 0)
        error = mdb_env_open(lmdb->env, folder, MDB_NOTLS, FILE_MODE);
    /* A partly written new file would later be reported as damaged. */
    if (error != 0 && is_new)
        (void)unlinkat(lmdb->folder, "data.mdb", 0);
    /* EINVAL and ENODEV both mean that mmap is not supported. */
    if (error == EINVAL)
        return ENODEV;
    if (error == 0)
        error = mdb_txn_begin(lmdb->env, NULL, MDB_RDONLY, &lmdb->reader);
    if (error == 0)
        error = mdb_dbi_open(lmdb->reader, NULL, 0, &lmdb->dbi);
    if (error == 0)
        error = detect_checksums(lmdb);
    if (error != 0)
        return error;
    mdb_txn_reset(lmdb->reader);
    return sync_folder(lmdb);
}

int store_lmdb(struct store **store, const char *folder, size_t size_bytes,
               int *cause)
{
    static const struct store_engine engine = {
        .get = lmdb_get,
        .put = lmdb_put,
        .remove = lmdb_remove,
        .next = lmdb_next,
        .sync = lmdb_sync,
        .close = lmdb_close,
        .unsynced_pages = lmdb_unsynced_pages,
    };
    struct lmdb *lmdb = calloc(1, sizeof *lmdb);
    int error = ENOMEM;

    if (lmdb == NULL)
        goto failed;
    lmdb->store.engine = &engine;
    lmdb->folder = lmdb->lock = -1;
    error = size_bytes < (size_t)sysconf(_SC_PAGESIZE)
                ? EINVAL
                : lock_folder(lmdb, folder);
    if (error == 0)
        error = reserve_lock_file(lmdb);
    if (error == 0) {
        running = true;
        error = open_environment(lmdb, folder, size_bytes);
        running = false;
    }
    if (error != 0)
        goto failed;
    *store = &lmdb->store;
    return DYN_OK;

failed:
    if (lmdb != NULL)
        lmdb_close(&lmdb->store);
    *cause = error;
    return store_error_code(error);
}

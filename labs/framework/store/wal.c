/* wal.c: the write-ahead log.
 *
 * Normal path: each write is applied to the underlying store, which also serves
 * all reads, and is added to the pending record. A sync appends that record to
 * the log and calls fdatasync. If the record does not fit, or CHECKPOINT_PAGES
 * pages have been modified, the sync is a checkpoint instead: it commits the
 * underlying store, and the log restarts at offset 0.
 *
 * Failure modes:
 * - The process or the machine crashes. The underlying store reverts to the
 *   last checkpoint, and wal_recover replays the log up to a torn record.
 * - The log is missing, belongs to another store or a later run, or is damaged
 *   before its last record. wal_recover fails and changes nothing.
 * - A read, a write or a sync fails. Every later call returns DYN_EIO. A failed
 *   fdatasync is never retried, because the kernel may have dropped the data.
 * - The disk is full. The log is preallocated, so only a checkpoint can fail,
 *   and the log still holds every write that was synced. */
#define _GNU_SOURCE
#include "store/wal.h"

#include "store/errors.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
    FILE_MODE = 0600,
    CHECKPOINT_PAGES = 1024, /* bounds the duration of a checkpoint */
    FILL_SIZE = 1 << 20,     /* bytes per write when a new log is zeroed */
};

struct wal {
    struct store store;
    struct store *base;
    int folder, log; /* file descriptors, or -1 */
    struct wal_checkpoint state;
    bool started;  /* wal_start has succeeded */
    bool broken;   /* a read, a write or a sync has failed */
    size_t offset; /* position of the next record in the log */
    /* The pending record, in a buffer as large as the log. Once the record has
     * outgrown the log, only its size is updated. */
    uint8_t *record;
    size_t record_size;
};

/* ---- Errors ---- */

static int fail(struct wal *wal, int error)
{
    wal->store.error = error;
    wal->broken = true;
    return store_error_code(error);
}

/* Returns the result of a write to the underlying store, or of its sync. */
static int check_write(struct wal *wal, int rv)
{
    if (rv != DYN_OK) {
        wal->store.error = wal->base->error;
        wal->broken = true;
    }
    return rv;
}

/* Returns the result of a read from the underlying store. */
static int check_read(struct wal *wal, int rv)
{
    return rv == DYN_ENOENT ? rv : check_write(wal, rv);
}

/* ---- Reads and writes ---- */

static bool is_reserved(struct slice key)
{
    const struct slice reserved = wal_checkpoint_key();

    return key.size == reserved.size &&
           memcmp(key.data, reserved.data, key.size) == 0;
}

static int wal_get(struct store *store, struct slice key, struct slice *value)
{
    struct wal *wal = (struct wal *)store;

    if (wal->broken)
        return DYN_EIO;
    if (is_reserved(key))
        return DYN_ENOENT;
    return check_read(wal, wal->base->engine->get(wal->base, key, value));
}

static int wal_next(struct store *store, struct slice after, struct slice *key,
                    struct slice *value)
{
    struct wal *wal = (struct wal *)store;
    struct slice found_key, found_value;
    int rv;

    if (wal->broken)
        return DYN_EIO;
    rv = wal->base->engine->next(wal->base, after, &found_key, &found_value);
    if (rv != DYN_OK)
        return check_read(wal, rv);
    if (is_reserved(found_key))
        return wal_next(store, wal_checkpoint_key(), key, value);
    *key = found_key;
    *value = found_value;
    return DYN_OK;
}

/* Applies a put to the underlying store, or a delete if `value` is NULL. */
static int write_base(struct wal *wal, struct slice key,
                      const struct slice *value)
{
    const struct store_engine *const engine = wal->base->engine;

    return check_write(wal, value != NULL ? engine->put(wal->base, key, *value)
                                          : engine->remove(wal->base, key));
}

static bool record_fits(const struct wal *wal)
{
    return wal->offset + wal->record_size <= wal->state.log_size;
}

static int add_write(struct wal *wal, struct slice key,
                     const struct slice *value)
{
    const size_t at = wal->record_size;

    assert(wal->started);
    if (wal->broken)
        return DYN_EIO;
    if (is_reserved(key))
        return DYN_EINVAL;
    wal->record_size +=
        WAL_WRITE_HEADER_SIZE + key.size + (value != NULL ? value->size : 0);
    if (record_fits(wal))
        wal_write_encode(wal->record + at, key, value);
    return write_base(wal, key, value);
}

static int wal_put(struct store *store, struct slice key, struct slice value)
{
    return add_write((struct wal *)store, key, &value);
}

static int wal_remove(struct store *store, struct slice key)
{
    return add_write((struct wal *)store, key, NULL);
}

/* ---- Syncing ---- */

static bool has_pending_writes(const struct wal *wal)
{
    return wal->record_size > WAL_HEADER_SIZE;
}

/* Commits the underlying store, including any pending writes. */
static int checkpoint(struct wal *wal)
{
    uint8_t bytes[WAL_CHECKPOINT_SIZE];
    struct wal_checkpoint state = wal->state;
    int rv;

    state.sequence += has_pending_writes(wal);
    wal_checkpoint_encode(&state, bytes);
    rv = write_base(wal, wal_checkpoint_key(),
                    &(struct slice){bytes, sizeof bytes});
    if (rv == DYN_OK)
        rv = check_write(wal, wal->base->engine->sync(wal->base));
    if (rv != DYN_OK)
        return rv;
    wal->state = state;
    wal->offset = 0;
    wal->record_size = WAL_HEADER_SIZE;
    return DYN_OK;
}

/* Direct I/O bypasses the page cache, which makes a small sync cheaper. Returns
 * true if the mode was changed. */
static bool set_direct_io(const struct wal *wal, bool direct)
{
    const int flags = fcntl(wal->log, F_GETFL);
    const int wanted = direct ? flags | O_DIRECT : flags & ~O_DIRECT;

    return flags >= 0 && wanted != flags &&
           fcntl(wal->log, F_SETFL, wanted) == 0;
}

/* Writes the first `size` bytes of the record buffer to the log. Returns 0 or
 * an errno value. */
static int write_log(const struct wal *wal, size_t size, size_t offset)
{
    for (size_t done = 0; done < size;) {
        const ssize_t written = pwrite(wal->log, wal->record + done,
                                       size - done, (off_t)(offset + done));
        const int error = errno;

        /* Direct I/O fails with EINVAL if the disk has larger sectors. */
        if (written >= 0)
            done += (size_t)written;
        else if (error != EINTR &&
                 !(error == EINVAL && set_direct_io(wal, false)))
            return error;
    }
    return 0;
}

static int append_record(struct wal *wal)
{
    const size_t size =
        wal_record_seal(wal->record, wal->record_size, wal->state.store_id,
                        wal->state.sequence + 1);
    const int error = write_log(wal, size, wal->offset);

    if (error != 0)
        return fail(wal, error);
    if (fdatasync(wal->log) != 0)
        return fail(wal, errno);
    wal->state.sequence++;
    wal->offset += size;
    wal->record_size = WAL_HEADER_SIZE;
    return DYN_OK;
}

static int wal_sync(struct store *store)
{
    struct wal *wal = (struct wal *)store;

    if (wal->broken)
        return DYN_EIO;
    if (!has_pending_writes(wal))
        return DYN_OK;
    return record_fits(wal) && wal->base->engine->unsynced_pages(wal->base) <
                                   CHECKPOINT_PAGES
               ? append_record(wal)
               : checkpoint(wal);
}

int wal_stop(struct store *store)
{
    struct wal *wal = (struct wal *)store;
    int rv;

    if (!wal->started)
        return DYN_OK;
    wal->started = false;
    if (wal->broken)
        return DYN_EIO;
    wal->state.log_size = 0;
    rv = checkpoint(wal);
    if (rv == DYN_OK)
        (void)unlinkat(wal->folder, WAL_FILE, 0);
    return rv;
}

static void wal_close(struct store *store)
{
    struct wal *wal = (struct wal *)store;

    (void)wal_stop(store);
    if (wal->log >= 0)
        close(wal->log);
    if (wal->folder >= 0)
        close(wal->folder);
    wal->base->engine->close(wal->base);
    free(wal->record);
    free(wal);
}

/* ---- Opening ---- */

static bool apply_write(void *wal, struct slice key, const struct slice *value)
{
    return write_base(wal, key, value) == DYN_OK;
}

/* A store that is new or was shut down cleanly needs no log. If it has one
 * anyway, the log is still checked, because data.mdb may have been replaced. */
static int replay_log(struct wal *wal)
{
    struct stat file = {0};
    size_t size;
    void *log;
    int error;

    wal->log = openat(wal->folder, WAL_FILE, O_RDWR | O_CLOEXEC);
    if (wal->log < 0 ? errno != ENOENT : fstat(wal->log, &file) != 0)
        return fail(wal, errno);
    size = (size_t)file.st_size;
    if (size < wal->state.log_size)
        return fail(wal, STORE_LOG_MISSING);
    if (size == 0)
        return DYN_OK;
    log = mmap(NULL, size, PROT_READ, MAP_PRIVATE, wal->log, 0);
    if (log == MAP_FAILED)
        return fail(wal, errno);
    error =
        wal_replay((struct slice){log, size}, &wal->state, apply_write, wal);
    if (error == 0)
        error = wal_check_rest((struct slice){log, size}, &wal->state);
    munmap(log, size);
    if (error == ECANCELED)
        return DYN_EIO; /* write_base has recorded the reason */
    return error == 0 ? DYN_OK : fail(wal, error);
}

static int recover(struct wal *wal, const char *folder)
{
    struct slice bytes;
    int rv;

    wal->folder = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (wal->folder < 0)
        return fail(wal, errno);
    rv = wal->base->engine->get(wal->base, wal_checkpoint_key(), &bytes);
    if (rv != DYN_OK && rv != DYN_ENOENT)
        return check_read(wal, rv);
    if (rv == DYN_OK && !wal_checkpoint_decode(&wal->state, bytes))
        return fail(wal, STORE_FORMAT_UNKNOWN);
    return replay_log(wal);
}

int wal_recover(struct store **store, struct store *base, const char *folder,
                int *cause)
{
    static const struct store_engine engine = {
        .get = wal_get,
        .put = wal_put,
        .remove = wal_remove,
        .next = wal_next,
        .sync = wal_sync,
        .close = wal_close,
    };
    struct wal *wal = malloc(sizeof *wal);
    int rv;

    if (wal == NULL) {
        base->engine->close(base);
        *cause = ENOMEM;
        return DYN_ENOMEM;
    }
    *wal = (struct wal){.store = {&engine, base->error},
                        .base = base,
                        .folder = -1,
                        .log = -1,
                        .record_size = WAL_HEADER_SIZE};
    rv = recover(wal, folder);
    if (rv == DYN_OK) {
        *store = &wal->store;
        return DYN_OK;
    }
    *cause = wal->store.error;
    wal_close(&wal->store);
    return rv;
}

const struct wal_checkpoint *wal_state(const struct store *store)
{
    return &((const struct wal *)store)->state;
}

/* Extends the log to `size` bytes by writing zeros. posix_fallocate would only
 * reserve the blocks, so the first sync of each block would also have to commit
 * the file system's journal. Existing records are preserved, because they are
 * needed until the next checkpoint. Returns 0 or an errno value. */
static int extend_log(struct wal *wal, size_t size)
{
    struct stat file;
    int error = 0;

    if (fstat(wal->log, &file) != 0)
        return errno;
    for (size_t at = (size_t)file.st_size; at < size && error == 0;
         at += FILL_SIZE) {
        const size_t count = size - at < FILL_SIZE ? size - at : FILL_SIZE;

        memset(wal->record, 0, count);
        error = write_log(wal, count, at);
    }
    return error;
}

/* Preallocates the log and makes its size and directory entry durable.
 * Returns 0 or an errno value. */
static int prepare_log(struct wal *wal, uint32_t size)
{
    int error;

    if (wal->log < 0)
        wal->log = openat(wal->folder, WAL_FILE, O_RDWR | O_CREAT | O_CLOEXEC,
                          FILE_MODE);
    if (wal->log < 0)
        return errno;
    (void)set_direct_io(wal, true); /* not all file systems support it */
    error = extend_log(wal, size);
    if (error != 0)
        return error;
    if (fsync(wal->log) != 0)
        return errno;
    /* Some file systems cannot sync a directory, and return EINVAL. */
    return fsync(wal->folder) == 0 || errno == EINVAL ? 0 : errno;
}

int wal_start(struct store *store, const struct store_owner *owner,
              uint32_t log_size)
{
    struct wal *wal = (struct wal *)store;
    struct wal_checkpoint *const state = &wal->state;
    int rv, error;

    assert(!wal->started && log_size > 0 && log_size % WAL_ALIGNMENT == 0);
    wal->record = aligned_alloc(WAL_ALIGNMENT, log_size);
    error = wal->record == NULL ? ENOMEM : prepare_log(wal, log_size);
    while (error == 0 && state->store_id == 0)
        if (getentropy(&state->store_id, sizeof state->store_id) != 0)
            error = errno;
    if (error != 0)
        return fail(wal, error);
    state->owner = *owner;
    state->sequence += (uint32_t)owner->run_id; /* see wal_format.h */
    state->log_size = log_size;
    rv = checkpoint(wal);
    wal->started = rv == DYN_OK;
    return rv;
}

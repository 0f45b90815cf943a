#include "store/errors.h"

#include "dynamo/err.h"

#include <errno.h>
#include <lmdb.h>

#define HOW_TO_RECOVER                                                         \
    "if the folder is a copy, stop the original and copy it again; "           \
    "otherwise, a lab 4 node can rejoin with a new folder and a higher "       \
    "--disk, which make cluster sets automatically. " KEEP_FOLDERS

/* The MDB_ errors mean that a page is inconsistent with the tree. */
bool store_error_is_damage(int error)
{
    return error == STORE_CHECKSUM_MISMATCH || error == MDB_CORRUPTED ||
           error == MDB_PAGE_NOTFOUND || error == MDB_PAGE_FULL ||
           error == MDB_CURSOR_FULL || error == MDB_INCOMPATIBLE ||
           error == MDB_BAD_TXN;
}

const char *store_error_message(int error)
{
    switch (error) {
    case 0:
        return "nothing has failed";
    case ENOENT:
        return "the store's folder does not exist; create it first";
    case ENOTDIR:
        return "the store's path is not a folder; specify a folder";
    case EWOULDBLOCK:
        return "another process is using the store's folder; stop it, or give "
               "this node its own folder";
    case EACCES:
    case EPERM:
    case EROFS:
        return "the store's folder is not writable; change its owner or "
               "permissions";
    case ENOSPC:
        return "the disk that holds the store's folder is full; free up some "
               "space";
    case EDQUOT:
        return "this user's disk quota is used up; free up some space, or "
               "raise the quota";
    case EMFILE:
        return "the limit on open files is too low; raise it (ulimit -n)";
    case ENFILE:
        return "this machine has too many open files; stop other programs, or "
               "raise the limit (sysctl fs.file-max)";
    case EFBIG:
        return "a file of the store has reached the file size limit; raise the "
               "limit (ulimit -f)";
    case EINVAL:
        return "the store's size must be at least one page; increase it";
    case ENODEV:
        return "the store's folder is on a file system that cannot lock or "
               "memory-map files, such as a Windows drive in WSL or a folder "
               "shared with a virtual machine; choose a different folder (make "
               "cluster DATA=folder)";
    case ENOMEM:
        return "no memory is available for the store; raise the limit on "
               "virtual memory (ulimit -v), or lower --store-mb";
    case MDB_INVALID:
    case MDB_VERSION_MISMATCH:
        return "the store's data.mdb is damaged, truncated or not an LMDB "
               "database, or was written by another version of LMDB. If you "
               "have upgraded LMDB, go back to the earlier "
               "version; " HOW_TO_RECOVER;
    case MDB_MAP_FULL:
        return "the store is full; reopen it with a larger size limit";
    case STORE_LOG_MISSING:
        return "the store is damaged: it was not shut down cleanly, and its "
               "wal.log is missing or truncated; " HOW_TO_RECOVER;
    case STORE_LOG_DAMAGED:
        return "the store is damaged: committed writes are missing between "
               "data.mdb and the last record of wal.log; " HOW_TO_RECOVER;
    case STORE_LOG_FOREIGN:
        return "the store is damaged: data.mdb is empty, or it and wal.log "
               "belong to different stores; " HOW_TO_RECOVER;
    case STORE_LOG_LEFTOVER:
        return "the store's wal.log is from a later run than its data.mdb, as "
               "happens when a backup is copied over an existing folder; to "
               "restore the backup, move the whole data folder away and copy "
               "the backup again. " KEEP_FOLDERS;
    case STORE_FORMAT_UNKNOWN:
        return "the store was written by a newer release; upgrade this node";
    default:
        return store_error_is_damage(error)
                   ? "the store's data.mdb is damaged"
                   : "the store's files could not be read or written; check "
                     "the disk that holds them, and any quota on it";
    }
}

int store_error_code(int error)
{
    switch (error) {
    case ENOENT:
    case ENOTDIR:
    case EINVAL:
        return DYN_EINVAL;
    case EWOULDBLOCK:
        return DYN_EEXIST;
    case ENOMEM:
        return DYN_ENOMEM;
    case STORE_LOG_MISSING:
    case STORE_LOG_DAMAGED:
    case STORE_LOG_FOREIGN:
    case STORE_LOG_LEFTOVER:
    case STORE_FORMAT_UNKNOWN:
    case MDB_INVALID:
    case MDB_VERSION_MISMATCH:
        return DYN_ECORRUPT;
    default:
        return store_error_is_damage(error) ? DYN_ECORRUPT : DYN_EIO;
    }
}

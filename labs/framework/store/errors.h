/* errors.h: error reporting for the on-disk engines. `error` is an errno value,
 * an LMDB error, or one of the codes below. */
#ifndef STORE_ERRORS_H
#define STORE_ERRORS_H

/* LMDB's errors are below -30000, and errno values are positive. */
enum {
    STORE_LOG_MISSING = -1,
    STORE_LOG_DAMAGED = -2,
    STORE_LOG_FOREIGN = -3,
    STORE_FORMAT_UNKNOWN = -4,
    STORE_LOG_LEFTOVER = -5,
    STORE_CHECKSUM_MISMATCH = -6,
};

/* Ends every message that tells the operator to replace a folder. */
#define KEEP_FOLDERS                                                           \
    "Keep any folder that you replace, as it may hold the last copy of a key"

/* Returns a static message that describes the error and how to fix it. */
const char *store_error_message(int error);

/* Returns the DYN_ code for an error that occurred while opening a store. */
int store_error_code(int error);

/* Returns true if the error means that the disk has damaged data.mdb. Its
 * message names no fix, because that depends on the node's configuration. */
bool store_error_is_damage(int error);

#endif

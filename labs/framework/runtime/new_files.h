/* new_files.h: removes the files of a new store if the node's start is refused.
 *
 * They would otherwise tie the folder to the settings and the disk number that
 * were just refused, and block the corrected start. */
#ifndef RUNTIME_NEW_FILES_H
#define RUNTIME_NEW_FILES_H

#include "runtime/options.h"

#include <stdbool.h>

/* A zero-initialized list is empty. */
struct new_files {
    struct new_file *list; /* most recently added first */
    bool is_locked;
    int lock; /* the store's folder, if `is_locked` */
};

/* Adds `path` to the list, unless it exists. Add a folder before its files. */
void new_files_add(struct new_files *files, const char *path);

/* Adds the store's files and the witness file. The store's folder is locked
 * first, so that the list cannot include the files of another process. Empties
 * the list if the store is not new. If another process holds the lock, logs
 * that and returns false. */
bool new_files_add_store(struct new_files *files,
                         const struct node_options *options);

/* Empties the list. Call this before anything depends on the files. */
void new_files_keep(struct new_files *files);

/* Removes the listed files, and the listed folders that are then empty. */
void new_files_remove(struct new_files *files);

#endif

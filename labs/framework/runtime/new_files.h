/* new_files.h: removes the files of a new store if the node's start is refused.
 *
 * They would otherwise tie the folder to the settings and the disk number that
 * were just refused, and block the corrected start. */
#ifndef RUNTIME_NEW_FILES_H
#define RUNTIME_NEW_FILES_H

#include "runtime/options.h"

/* A zero-initialized list is empty. */
struct new_files {
    struct new_file *list; /* most recently added first */
};

/* Adds `path` to the list, unless it exists. Add a folder before its files. */
void new_files_add(struct new_files *files, const char *path);

/* Adds the store's files and the witness file, or empties the list if the store
 * is not new. */
void new_files_add_store(struct new_files *files,
                         const struct node_options *options);

/* Empties the list. Call this before anything depends on the files. */
void new_files_keep(struct new_files *files);

/* Removes the listed files, and the listed folders that are then empty. This
 * process must have the store open. */
void new_files_remove(struct new_files *files);

/* Does the same after the store has been closed, unless another process has
 * opened it in the meantime. */
void new_files_remove_if_unused(struct new_files *files,
                                const struct node_options *options);

#endif

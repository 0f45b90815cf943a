#define _GNU_SOURCE
#include "runtime/new_files.h"

#include "store/wal_format.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define LOCK_FILE "owner.lock" /* see store_lmdb */

struct new_file {
    struct new_file *next;
    char path[];
};

static bool is_missing(const char *path)
{
    struct stat status;

    return lstat(path, &status) != 0 && errno == ENOENT;
}

void new_files_add(struct new_files *files, const char *path)
{
    const size_t size = strlen(path) + 1;
    struct new_file *const file =
        is_missing(path) ? malloc(sizeof *file + size) : NULL;

    if (file == NULL)
        return;
    memcpy(file->path, path, size);
    file->next = files->list;
    files->list = file;
}

static bool store_path(const struct node_options *options, const char *name,
                       char path[PATH_SIZE])
{
    return options->store_folder != NULL &&
           snprintf(path, PATH_SIZE, "%s/%s", options->store_folder, name) <
               PATH_SIZE;
}

void new_files_add_store(struct new_files *files,
                         const struct node_options *options)
{
    static const char *const names[] = {LOCK_FILE, "lock.mdb", "data.mdb",
                                        WAL_FILE};
    char path[PATH_SIZE];

    if (!store_path(options, "data.mdb", path) || !is_missing(path) ||
        (options->witness != NULL && !is_missing(options->witness))) {
        new_files_keep(files);
        return;
    }
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        if (store_path(options, names[i], path))
            new_files_add(files, path);
    if (options->witness != NULL)
        new_files_add(files, options->witness);
}

void new_files_keep(struct new_files *files)
{
    while (files->list != NULL) {
        struct new_file *const file = files->list;

        files->list = file->next;
        free(file);
    }
}

void new_files_remove(struct new_files *files)
{
    for (const struct new_file *at = files->list; at != NULL; at = at->next)
        (void)remove(at->path);
    new_files_keep(files);
}

void new_files_remove_if_unused(struct new_files *files,
                                const struct node_options *options)
{
    char path[PATH_SIZE];
    const int lock = files->list != NULL && store_path(options, LOCK_FILE, path)
                         ? open(path, O_RDWR | O_CLOEXEC)
                         : -1;

    if (lock >= 0 && flock(lock, LOCK_EX | LOCK_NB) != 0 &&
        errno == EWOULDBLOCK)
        new_files_keep(files);
    new_files_remove(files);
    if (lock >= 0)
        close(lock);
}

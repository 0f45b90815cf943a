#define _GNU_SOURCE
#include "runtime/new_files.h"

#include "runtime/log.h"
#include "store/errors.h"
#include "store/wal_format.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

struct new_file {
    struct new_file *next;
    char path[];
};

static bool is_missing(int folder, const char *path)
{
    struct stat status;

    return fstatat(folder, path, &status, AT_SYMLINK_NOFOLLOW) != 0 &&
           errno == ENOENT;
}

void new_files_add(struct new_files *files, const char *path)
{
    const size_t size = strlen(path) + 1;
    struct new_file *const file =
        is_missing(AT_FDCWD, path) ? malloc(sizeof *file + size) : NULL;

    if (file == NULL)
        return;
    memcpy(file->path, path, size);
    file->next = files->list;
    files->list = file;
}

/* Returns 0 or an errno value. */
static int lock_folder(struct new_files *files, const char *folder)
{
    int error;

    files->lock = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (files->lock < 0)
        return errno;
    files->is_locked = flock(files->lock, LOCK_EX | LOCK_NB) == 0;
    if (files->is_locked)
        return 0;
    error = errno;
    close(files->lock);
    return error;
}

bool new_files_add_store(struct new_files *files,
                         const struct node_options *options)
{
    static const char *const names[] = {"owner.lock", "lock.mdb", "data.mdb",
                                        WAL_FILE};
    const int error = lock_folder(files, options->store_folder);
    char path[PATH_SIZE];

    if (error == EWOULDBLOCK)
        log_line(options->config.self, "cannot open the store: %s",
                 store_error_message(error));
    if (error != 0 || !is_missing(files->lock, "data.mdb") ||
        (options->witness != NULL && !is_missing(AT_FDCWD, options->witness))) {
        new_files_keep(files);
        return error != EWOULDBLOCK;
    }
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        if (snprintf(path, sizeof path, "%s/%s", options->store_folder,
                     names[i]) < PATH_SIZE)
            new_files_add(files, path);
    if (options->witness != NULL)
        new_files_add(files, options->witness);
    return true;
}

void new_files_keep(struct new_files *files)
{
    while (files->list != NULL) {
        struct new_file *const file = files->list;

        files->list = file->next;
        free(file);
    }
    if (files->is_locked)
        close(files->lock);
    files->is_locked = false;
}

void new_files_remove(struct new_files *files)
{
    for (const struct new_file *at = files->list; at != NULL; at = at->next)
        (void)remove(at->path);
    new_files_keep(files);
}

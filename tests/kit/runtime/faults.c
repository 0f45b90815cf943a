/* faults.c: an LD_PRELOAD library that makes system calls fail. The environment
 * variable FAULT selects the failure:
 *
 *   map      the file system does not support shared mappings
 *   lock     the file system does not support locks
 *   full     the disk is full
 *   /PATH    syncing this file or folder fails, once /PATH.broken exists
 *   accept   the first three calls to accept4 fail with ENOMEM */
#define _GNU_SOURCE
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_enabled(const char *fault)
{
    const char *wanted = getenv("FAULT");

    return wanted != NULL && strcmp(wanted, fault) == 0;
}

static int fail(int error)
{
    errno = error;
    return -1;
}

void *mmap(void *at, size_t size, int access, int flags, int file, off_t start)
{
    struct stat status;

    /* A file without a name, such as a memfd, is not on the faulty disk. */
    if ((flags & MAP_SHARED) != 0 && is_enabled("map") &&
        fstat(file, &status) == 0 && status.st_nlink > 0) {
        errno = EINVAL;
        return MAP_FAILED;
    }
    return (void *)syscall(SYS_mmap, at, size, access, flags, file, start);
}

int flock(int file, int operation)
{
    return is_enabled("lock") ? fail(ENOLCK)
                              : (int)syscall(SYS_flock, file, operation);
}

int posix_fallocate(int file, off_t start, off_t size)
{
    return is_enabled("full")
               ? ENOSPC
               : (int)syscall(SYS_fallocate, file, 0, start, size);
}

static int is_broken(int file)
{
    char link[64], path[PATH_MAX] = "", marker[PATH_MAX + 8];

    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    if (readlink(link, path, sizeof path - 1) < 0 || !is_enabled(path))
        return 0;
    snprintf(marker, sizeof marker, "%s.broken", path);
    return access(marker, F_OK) == 0;
}

int fsync(int file)
{
    return is_broken(file) ? fail(EIO) : (int)syscall(SYS_fsync, file);
}

int fdatasync(int file)
{
    return is_broken(file) ? fail(EIO) : (int)syscall(SYS_fdatasync, file);
}

int accept4(int socket, struct sockaddr *from, socklen_t *size, int flags)
{
    static int failed;

    if (is_enabled("accept") && failed++ < 3)
        return fail(ENOMEM);
    return (int)syscall(SYS_accept4, socket, from, size, flags);
}

/* nth_write.c: an LD_PRELOAD library that interrupts a process at a chosen
 * change to the disk. With KILL_AT=N, the process is killed just before its Nth
 * change. With FULL_AT=N, that change and all later ones that need space fail
 * with ENOSPC. */
#define _GNU_SOURCE
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static bool is_reached(const char *variable, int count)
{
    const char *const point = getenv(variable);

    return point != NULL && count >= atoi(point);
}

/* Counts a change, and returns true if the disk is full. */
static bool is_full(void)
{
    static int count;

    if (is_reached("KILL_AT", ++count))
        raise(SIGKILL);
    if (!is_reached("FULL_AT", count))
        return false;
    errno = ENOSPC;
    return true;
}

ssize_t pwrite(int file, const void *bytes, size_t size, off_t offset)
{
    return is_full() ? -1 : syscall(SYS_pwrite64, file, bytes, size, offset);
}

ssize_t writev(int file, const struct iovec *parts, int count)
{
    return is_full() ? -1 : syscall(SYS_writev, file, parts, count);
}

int fsync(int file)
{
    return is_full() ? -1 : (int)syscall(SYS_fsync, file);
}

int fdatasync(int file)
{
    return is_full() ? -1 : (int)syscall(SYS_fdatasync, file);
}

int mkdirat(int folder, const char *path, mode_t mode)
{
    return is_full() ? -1 : (int)syscall(SYS_mkdirat, folder, path, mode);
}

int renameat(int old_folder, const char *old, int new_folder, const char *new)
{
    return is_full() ? -1
                     : (int)syscall(SYS_renameat2, old_folder, old, new_folder,
                                    new, 0);
}

int unlinkat(int folder, const char *path, int flags)
{
    (void)is_full();
    return (int)syscall(SYS_unlinkat, folder, path, flags);
}

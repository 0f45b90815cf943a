/* confine.h: internal interfaces of the sandbox launcher.
 *
 * confine.c parses the options and applies them in the required order. files.c
 * restricts file access with Landlock, and seccomp_filter.c restricts system
 * calls. supervise.c monitors the command and kills any leftover processes.
 *
 * On an internal error, the launcher prints a message to stderr and exits with
 * CONFINE_FAILED instead of running the command with weaker confinement. */
#ifndef CONFINE_H
#define CONFINE_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE /* every file must include this header first */
#endif

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* System calls that older kernel headers lack. For such a call, SCMP_SYS either
 * does not compile or yields a placeholder that matches nothing. Calls that
 * were added since Linux 5.1 have the same number on x86 and Arm. */
enum {
    CALL_PIDFD_OPEN = 434,
    CALL_CLONE3 = 435,
    CALL_CLOSE_RANGE = 436,
    CALL_PIDFD_GETFD = 438,
    CALL_FACCESSAT2 = 439,
    CALL_PROCESS_MADVISE = 440,
    CALL_MOUNT_SETATTR = 442,
    CALL_LANDLOCK_CREATE_RULESET = 444,
    CALL_LANDLOCK_ADD_RULE = 445,
    CALL_LANDLOCK_RESTRICT_SELF = 446,
};

/* ---- fatal.c ---- */

enum { CONFINE_FAILED = 125 };

/* Prints "confine: " and the message, followed by strerror(error) if `error` is
 * not 0. Then exits with CONFINE_FAILED. */
[[noreturn]] void fatal_error(int error, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* ---- files.c ---- */

struct path_rule {
    const char *path; /* points into argv */
    bool writable;
};

/* Returns the kernel's Landlock ABI version, or 0 if Landlock is
 * unavailable. */
int landlock_version(void);

/* Restricts this process and its future children to the paths in `rules`. Does
 * nothing if the kernel lacks Landlock. */
void restrict_files(const struct path_rule *rules, size_t count);

/* ---- seccomp_filter.c ---- */

/* Loads the system call filter named "build" or "host". `program` must be the
 * same pointer that is later passed to execve, because the host filter allows
 * only that address. */
void install_filter(const char *name, const char *program);

/* ---- supervise.c ---- */

struct watch {
    uint64_t wall_ms;   /* 0 for no limit */
    uint64_t memory_kb; /* limit for all processes combined; 0 for none */
    int report_fd;      /* receives a one-line exit report; -1 to disable */
};

/* Forks, and returns only in the child, which then executes the command. The
 * parent enforces the limits, kills any processes that the command leaves
 * behind, and exits with the same status or signal as the command. If the
 * command exceeded a limit, the parent exits with SIGKILL instead. */
void supervise(const struct watch *watch);

#endif

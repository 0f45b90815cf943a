/* lockdown.c: a system call allowlist (libseccomp) and a memory limit.
 *
 * Student code does no I/O, so the list contains only the calls that the C
 * library, AddressSanitizer and the channel to the judge need. In grading, an
 * outer sandbox still applies if student code manages to bypass this filter
 * before it is installed. */
#define _GNU_SOURCE
#include "lockdown.h"

#include "markers.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <seccomp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

static const int allowed[] = {
    SCMP_SYS(read),          SCMP_SYS(write),
    SCMP_SYS(readv),         SCMP_SYS(writev),
    SCMP_SYS(close),         SCMP_SYS(fstat),
    SCMP_SYS(newfstatat),    SCMP_SYS(lseek),
    SCMP_SYS(brk),           SCMP_SYS(munmap),
    SCMP_SYS(mremap),        SCMP_SYS(madvise),
    SCMP_SYS(rt_sigaction),  SCMP_SYS(rt_sigprocmask),
    SCMP_SYS(rt_sigreturn),  SCMP_SYS(sigaltstack),
    SCMP_SYS(futex),         SCMP_SYS(getpid),
    SCMP_SYS(gettid),        SCMP_SYS(getrandom),
    SCMP_SYS(clock_gettime), SCMP_SYS(gettimeofday),
    SCMP_SYS(time),          SCMP_SYS(exit),
    SCMP_SYS(exit_group),    SCMP_SYS(sched_yield),
    SCMP_SYS(getuid),        SCMP_SYS(restart_syscall),
    SCMP_SYS(getrusage),     SCMP_SYS(sysinfo),
};

/* These calls fail with EACCES instead of terminating the process. The
 * sanitizers try to look up the program's name when they print a report, and
 * perror tries to duplicate stderr. Both cope with the error. */
static const int denied[] = {SCMP_SYS(open),     SCMP_SYS(openat),
                             SCMP_SYS(readlink), SCMP_SYS(readlinkat),
                             SCMP_SYS(access),   SCMP_SYS(dup)};

enum {
    MAX_INSTRUCTIONS = 512,
    PID_PLACEHOLDER = 0x6d00fade /* placeholder for the host's PID */
};

/* The fork server prepares the filter once, because building it takes longer
 * than the rest of a host's startup. */
static struct {
    struct sock_filter code[MAX_INSTRUCTIONS];
    unsigned short length;
    rlim_t data; /* RLIMIT_DATA in bytes, or 0 if unknown */
} prepared;

/* Handles the SIGSYS that the filter raises. Prints the number of the system
 * call and exits. Only async-signal-safe functions may be used here. */
static void on_forbidden(int, siginfo_t *info, void *)
{
    char line[64] = HOST_MARKER_FORBIDDEN;
    size_t length = strlen(line);
    char digits[16];
    int count = 0;
    ssize_t written;

    for (int n = info->si_syscall; n > 0 || count == 0; n /= 10)
        digits[count++] = (char)('0' + n % 10);
    while (count > 0)
        line[length++] = digits[--count];
    line[length++] = '\n';
    written = write(STDERR_FILENO, line, length);
    (void)written;
    _exit(98);
}

static int write_filter(int fd)
{
    scmp_filter_ctx context = seccomp_init(SCMP_ACT_TRAP);
    int rv = 0;

    if (context == NULL)
        return -ENOMEM;
    for (size_t i = 0; rv == 0 && i < sizeof allowed / sizeof *allowed; i++)
        rv = seccomp_rule_add(context, SCMP_ACT_ALLOW, allowed[i], 0);
    /* Allow memory mappings, unless they are executable. */
    if (rv == 0)
        rv = seccomp_rule_add(context, SCMP_ACT_ALLOW, SCMP_SYS(mmap), 1,
                              SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_EXEC, 0));
    if (rv == 0)
        rv = seccomp_rule_add(context, SCMP_ACT_ALLOW, SCMP_SYS(mprotect), 1,
                              SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_EXEC, 0));
    /* Allow a host to signal only its own process, which abort() needs. */
    if (rv == 0)
        rv = seccomp_rule_add(context, SCMP_ACT_ALLOW, SCMP_SYS(tgkill), 1,
                              SCMP_A0(SCMP_CMP_EQ, PID_PLACEHOLDER));
    /* printf uses ioctl to check whether stdout is a terminal. Report that it
     * is not. */
    if (rv == 0)
        rv = seccomp_rule_add(context, SCMP_ACT_ERRNO(ENOTTY), SCMP_SYS(ioctl),
                              0);
    for (size_t i = 0; rv == 0 && i < sizeof denied / sizeof *denied; i++)
        rv = seccomp_rule_add(context, SCMP_ACT_ERRNO(EACCES), denied[i], 0);
    if (rv == 0)
        rv = seccomp_export_bpf(context, fd);
    seccomp_release(context);
    return rv;
}

/* Builds the filter in a child process. Otherwise libseccomp's allocations
 * would enlarge the fork server's page tables, which are copied for every
 * host. */
static int make_filter(void)
{
    int ends[2], status = 0;
    size_t size = 0;
    ssize_t got;
    pid_t pid;

    if (pipe(ends) != 0)
        return -errno;
    pid = fork();
    if (pid == 0)
        _exit(write_filter(ends[1]) == 0 ? 0 : 1);
    close(ends[1]);
    while ((got = read(ends[0], (char *)prepared.code + size,
                       sizeof prepared.code - size)) > 0)
        size += (size_t)got;
    close(ends[0]);
    if (pid < 0 || waitpid(pid, &status, 0) != pid || status != 0)
        return -ENOMEM;
    if (got < 0 || size == 0 || size == sizeof prepared.code)
        return -EIO;
    prepared.length = (unsigned short)(size / sizeof *prepared.code);
    return 0;
}

static int load_filter(void)
{
    struct sock_fprog program = {.len = prepared.length,
                                 .filter = prepared.code};
    int patched = 0;

    for (size_t i = 0; i < prepared.length; i++)
        if (BPF_CLASS(prepared.code[i].code) == BPF_JMP &&
            prepared.code[i].k == PID_PLACEHOLDER) {
            prepared.code[i].k = (uint32_t)getpid();
            patched++;
        }
    if (patched != 1)
        return -EINVAL;
    return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0 ? 0
                                                                     : -errno;
}

/* Returns the value for RLIMIT_DATA. AddressSanitizer maps terabytes of shadow
 * memory at startup, so the limit is relative to the current size. Returns 0 if
 * /proc is unavailable. In that case only the judge limits the host's
 * memory. */
static rlim_t data_limit(size_t memory_bytes)
{
    static char text[8192];
    const int status = open("/proc/self/status", O_RDONLY | O_CLOEXEC);
    const ssize_t got = read(status, text, sizeof text - 1);
    const char *mapped = got > 0 ? strstr(text, "\nVmData:") : NULL;

    close(status);
    if (mapped == NULL)
        return 0;
    return strtoull(mapped + strlen("\nVmData:"), NULL, 10) * 1024 +
           memory_bytes;
}

int lockdown_prepare(size_t memory_bytes)
{
    const int rv = make_filter();

    prepared.data = data_limit(memory_bytes);
    return rv;
}

int lockdown(void)
{
    const struct rlimit limit = {prepared.data, prepared.data};
    struct sigaction action;

    memset(&action, 0, sizeof action);
    action.sa_sigaction = on_forbidden;
    action.sa_flags = SA_SIGINFO;
    if (sigaction(SIGSYS, &action, NULL) != 0)
        return -errno;
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
        return -errno;
    if (prepared.data != 0)
        (void)setrlimit(RLIMIT_DATA, &limit);
    return load_filter();
}

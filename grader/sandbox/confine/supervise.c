/* supervise.c: monitors a command and kills all of its processes afterwards.
 *
 * The supervisor keeps its original privileges, so it can kill a command that
 * runs as another user. It is the subreaper for all of the command's
 * descendants, so a process that daemonizes is reparented to the supervisor,
 * which then finds and kills it. */
#include "confine.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* The process tree is polled every TICK_MS, or every SLOW_TICK_MS while it uses
 * less than a quarter of its memory limit. The slower rate saves CPU time when
 * many hosts each have a supervisor. */
enum { TICK_MS = 50, SLOW_TICK_MS = 200, TREE_MAX = 4096 };

struct tree {
    pid_t pid[TREE_MAX];
    size_t count;
};

static uint64_t now_ms(void)
{
    struct timespec ts;
    clock_gettime(CLOCK_MONOTONIC, &ts);
    return (uint64_t)ts.tv_sec * 1000 + (uint64_t)ts.tv_nsec / 1000000;
}

/* Lists the descendants of this process, parents before children. The kernel
 * lists children per thread. Only the main thread is checked, because hosts and
 * compilers are single-threaded. */
static void find_tree(struct tree *tree)
{
    tree->count = 0;
    pid_t parent = getpid();
    for (size_t next = 0;; next++) {
        char path[64];
        snprintf(path, sizeof path, "/proc/%d/task/%d/children", (int)parent,
                 (int)parent);
        FILE *file = fopen(path, "re");
        int child;
        while (file != NULL && tree->count < TREE_MAX &&
               fscanf(file, "%d", &child) == 1)
            tree->pid[tree->count++] = child;
        if (file != NULL)
            fclose(file);
        if (next >= tree->count)
            return;
        parent = tree->pid[next];
    }
}

static uint64_t resident_kb(const struct tree *tree)
{
    uint64_t pages = 0;
    for (size_t i = 0; i < tree->count; i++) {
        char path[64];
        snprintf(path, sizeof path, "/proc/%d/statm", (int)tree->pid[i]);
        FILE *file = fopen(path, "re");
        unsigned long resident;
        if (file != NULL && fscanf(file, "%*u %lu", &resident) == 1)
            pages += resident;
        if (file != NULL)
            fclose(file);
    }
    return pages * ((uint64_t)sysconf(_SC_PAGESIZE) / 1024);
}

/* Kills and reaps all descendants. Stores the command's wait status in
 * `status`, unless the command has already been reaped. */
static void kill_all(pid_t command, bool *exited, int *status)
{
    static struct tree tree;
    for (;;) {
        find_tree(&tree);
        if (!*exited)
            kill(command, SIGKILL); /* works even if /proc is not mounted */
        for (size_t i = 0; i < tree.count; i++)
            kill(tree.pid[i], SIGKILL);
        int wait_status;
        pid_t pid;
        while ((pid = waitpid(-1, &wait_status, WNOHANG)) > 0) {
            if (pid == command) {
                *exited = true;
                *status = wait_status;
            }
        }
        if (pid < 0 && errno == ECHILD)
            return;
        struct timespec pause = {.tv_nsec = 1000000};
        nanosleep(&pause, NULL);
    }
}

static void report(const struct watch *watch, int status, const char *stopped)
{
    if (watch->report_fd < 0)
        return;
    struct rusage usage;
    getrusage(RUSAGE_CHILDREN, &usage);
    long cpu_ms = (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1000 +
                  (usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1000;
    dprintf(watch->report_fd, "status=%d cpu_ms=%ld peak_kb=%ld stopped=%s\n",
            status, cpu_ms, usage.ru_maxrss, stopped);
}

/* Exits with the same status or signal as the command. Bubblewrap and the shell
 * report a fatal signal as 128 plus its number, so such an exit code is
 * converted back into the signal. */
[[noreturn]] static void exit_like_command(int status)
{
    int code = WIFEXITED(status) ? WEXITSTATUS(status) : 0;
    int number = WIFSIGNALED(status) ? WTERMSIG(status) : code - 128;
    if (number <= 0 || number >= 32)
        _exit(code);
    struct rlimit none = {0, 0};
    setrlimit(RLIMIT_CORE, &none);
    sigset_t all;
    sigfillset(&all);
    signal(number, SIG_DFL);
    sigprocmask(SIG_UNBLOCK, &all, NULL);
    raise(number);
    _exit(128 + number); /* reached for non-fatal signals such as SIGCHLD */
}

/* Closes the supervisor's copies of inherited descriptors, so that the judge
 * sees EOF on its pipes and channel when the command exits. Only stderr and
 * `report_fd` stay open. */
static void drop_descriptors(int report_fd)
{
    int null = open("/dev/null", O_RDWR | O_CLOEXEC);
    if (null >= 0) {
        dup2(null, STDIN_FILENO);
        dup2(null, STDOUT_FILENO);
    }
    for (int fd = 3; fd < 1024; fd++) {
        if (fd != report_fd)
            close(fd);
    }
}

static const char *exceeded_limit(const struct watch *watch, uint64_t start_ms,
                                  int *tick_ms)
{
    static struct tree tree;
    if (watch->wall_ms > 0 && now_ms() - start_ms >= watch->wall_ms)
        return "wall";
    if (watch->memory_kb == 0)
        return NULL;
    find_tree(&tree);
    uint64_t used_kb = resident_kb(&tree);
    *tick_ms = used_kb < watch->memory_kb / 4 ? SLOW_TICK_MS : TICK_MS;
    return used_kb > watch->memory_kb ? "memory" : NULL;
}

/* Returns whether any reaped descendant ever exceeded the memory limit on its
 * own. The kernel records the peak, so this catches a process that exits or
 * frees its memory between two polls. */
static bool peak_exceeded_limit(const struct watch *watch)
{
    struct rusage usage;
    getrusage(RUSAGE_CHILDREN, &usage);
    return watch->memory_kb > 0 && (uint64_t)usage.ru_maxrss > watch->memory_kb;
}

static void print_reason(const struct watch *watch, const char *stopped)
{
    if (strcmp(stopped, "wall") == 0)
        dprintf(STDERR_FILENO, "confine: stopped after %llu ms\n",
                (unsigned long long)watch->wall_ms);
    if (strcmp(stopped, "memory") == 0)
        dprintf(STDERR_FILENO, "confine: stopped at more than %llu MB\n",
                (unsigned long long)watch->memory_kb / 1024);
}

[[noreturn]] static void monitor(const struct watch *watch, pid_t command,
                                 const sigset_t *awaited)
{
    uint64_t start_ms = now_ms();
    const char *stopped = NULL;
    bool exited = false;
    int status = 0;
    int tick_ms = TICK_MS;
    while (!exited && stopped == NULL) {
        struct timespec tick = {.tv_nsec = tick_ms * 1000000L};
        int number = sigtimedwait(awaited, NULL, &tick);
        if (number > 0 && number != SIGCHLD)
            stopped = "signal";
        int wait_status;
        pid_t pid;
        while ((pid = waitpid(-1, &wait_status, WNOHANG)) > 0) {
            if (pid == command) {
                exited = true;
                status = wait_status;
            }
        }
        if (!exited && stopped == NULL)
            stopped = exceeded_limit(watch, start_ms, &tick_ms);
    }
    /* Print the reason before the kill, so that it is already available when
     * the judge notices that a host has died. */
    if (stopped != NULL)
        print_reason(watch, stopped);
    kill_all(command, &exited, &status);
    if (stopped == NULL && peak_exceeded_limit(watch)) {
        stopped = "memory";
        print_reason(watch, stopped);
    }
    report(watch, status, stopped == NULL ? "no" : stopped);
    exit_like_command(stopped == NULL ? status : SIGKILL);
}

void supervise(const struct watch *watch)
{
    pid_t supervisor = getpid();
    pid_t caller = getppid();
    /* Request SIGTERM rather than SIGKILL when the parent exits, because the
     * supervisor must survive to clean up. */
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (getppid() != caller)
        _exit(CONFINE_FAILED);
    if (prctl(PR_SET_CHILD_SUBREAPER, 1) < 0)
        fatal_error(errno, "cannot become a child subreaper");
    sigset_t awaited, old_mask;
    sigemptyset(&awaited);
    sigaddset(&awaited, SIGCHLD);
    sigaddset(&awaited, SIGTERM);
    sigaddset(&awaited, SIGINT);
    sigaddset(&awaited, SIGHUP);
    sigprocmask(SIG_BLOCK, &awaited, &old_mask);
    pid_t command = fork();
    if (command < 0)
        fatal_error(errno, "cannot fork");
    if (command > 0) {
        drop_descriptors(watch->report_fd);
        monitor(watch, command, &awaited);
    }
    sigprocmask(SIG_SETMASK, &old_mask, NULL);
    if (watch->report_fd >= 0)
        close(watch->report_fd);
    setsid(); /* detach from the controlling terminal */
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != supervisor)
        _exit(CONFINE_FAILED);
}

/* seccomp_filter.c: restricts system calls with seccomp.
 *
 * The "build" filter is a denylist of calls that a compiler never needs. A
 * denied call fails with EPERM, so a tool that only probes for a feature keeps
 * working.
 *
 * The "host" filter is an allowlist of the calls that a host needs in order to
 * load, run constructors, start the sanitizers and fork (see
 * labs/framework/host/fork_server.h). Any other call is blocked and raises
 * SIGSYS, which is fatal by default. The filter traps instead of killing, so
 * that the host can catch the signal and report the forbidden call to the
 * student. The host installs a stricter filter before it handles its first
 * request. */
#include "confine.h"

#include <asm/termbits.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <seccomp.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <unistd.h>

#ifndef PR_SET_VMA
#define PR_SET_VMA 0x53564d41 /* since Linux 5.17 */
#endif

#define COUNT(array) (sizeof(array) / sizeof(array)[0])

static void add(scmp_filter_ctx ctx, uint32_t action, int call, unsigned count,
                const struct scmp_arg_cmp *args)
{
    int rv = seccomp_rule_add_array(ctx, action, call, count, args);
    /* Ignore system calls that do not exist on this architecture. */
    if (rv < 0 && rv != -EDOM && rv != -EOPNOTSUPP)
        fatal_error(-rv, "cannot add a rule for system call %d", call);
}

/* Allows `call` if argument number `arg`, masked with `mask`, equals
 * `value`. */
static void allow_if(scmp_filter_ctx ctx, int call, unsigned arg, uint64_t mask,
                     uint64_t value)
{
    struct scmp_arg_cmp match = SCMP_CMP(arg, SCMP_CMP_MASKED_EQ, mask, value);
    add(ctx, SCMP_ACT_ALLOW, call, 1, &match);
}

#define MASK_64 UINT64_C(0xffffffffffffffff)
/* The kernel ignores the upper 32 bits of an int argument. */
#define MASK_32 UINT64_C(0xffffffff)

static const int build_denied[] = {
    /* access to other processes */
    SCMP_SYS(ptrace),
    SCMP_SYS(process_vm_readv),
    SCMP_SYS(process_vm_writev),
    CALL_PROCESS_MADVISE,
    SCMP_SYS(kcmp),
    SCMP_SYS(kill),
    SCMP_SYS(tkill),
    SCMP_SYS(tgkill),
    SCMP_SYS(rt_sigqueueinfo),
    SCMP_SYS(rt_tgsigqueueinfo),
    CALL_PIDFD_OPEN,
    CALL_PIDFD_GETFD,
    SCMP_SYS(pidfd_send_signal),
    SCMP_SYS(setpriority),
    SCMP_SYS(sched_setscheduler),
    SCMP_SYS(sched_setattr),
    /* networking and IPC */
    SCMP_SYS(socket),
    SCMP_SYS(socketcall),
    SCMP_SYS(shmget),
    SCMP_SYS(shmat),
    SCMP_SYS(msgget),
    SCMP_SYS(semget),
    SCMP_SYS(mq_open),
    /* mounts, file systems and namespaces */
    SCMP_SYS(mount),
    SCMP_SYS(umount),
    SCMP_SYS(umount2),
    SCMP_SYS(pivot_root),
    SCMP_SYS(chroot),
    SCMP_SYS(move_mount),
    SCMP_SYS(open_tree),
    SCMP_SYS(fsopen),
    SCMP_SYS(fsmount),
    SCMP_SYS(fsconfig),
    SCMP_SYS(fspick),
    CALL_MOUNT_SETATTR,
    SCMP_SYS(unshare),
    SCMP_SYS(setns),
    SCMP_SYS(open_by_handle_at),
    SCMP_SYS(name_to_handle_at),
    SCMP_SYS(mknod),
    SCMP_SYS(mknodat),
    SCMP_SYS(quotactl),
    SCMP_SYS(fanotify_init),
    SCMP_SYS(swapon),
    SCMP_SYS(swapoff),
    /* kernel facilities and system administration */
    SCMP_SYS(bpf),
    SCMP_SYS(perf_event_open),
    SCMP_SYS(userfaultfd),
    SCMP_SYS(io_uring_setup),
    SCMP_SYS(io_uring_enter),
    SCMP_SYS(io_uring_register),
    SCMP_SYS(io_setup),
    SCMP_SYS(keyctl),
    SCMP_SYS(add_key),
    SCMP_SYS(request_key),
    SCMP_SYS(kexec_load),
    SCMP_SYS(kexec_file_load),
    SCMP_SYS(init_module),
    SCMP_SYS(finit_module),
    SCMP_SYS(delete_module),
    SCMP_SYS(create_module),
    SCMP_SYS(iopl),
    SCMP_SYS(ioperm),
    SCMP_SYS(modify_ldt),
    SCMP_SYS(vmsplice),
    SCMP_SYS(acct),
    SCMP_SYS(syslog),
    SCMP_SYS(reboot),
    SCMP_SYS(sethostname),
    SCMP_SYS(setdomainname),
    SCMP_SYS(settimeofday),
    SCMP_SYS(clock_settime),
    SCMP_SYS(clock_adjtime),
    SCMP_SYS(adjtimex),
    SCMP_SYS(stime),
    SCMP_SYS(lookup_dcookie),
    SCMP_SYS(personality),
};

static void build_rules(scmp_filter_ctx ctx)
{
    for (size_t i = 0; i < COUNT(build_denied); i++)
        add(ctx, SCMP_ACT_ERRNO(EPERM), build_denied[i], 0, NULL);
    /* seccomp cannot inspect the flags of clone3, which are passed in memory.
     * ENOSYS makes the C library fall back to clone. */
    add(ctx, SCMP_ACT_ERRNO(ENOSYS), CALL_CLONE3, 0, NULL);
    static const uint64_t namespaces[] = {
        CLONE_NEWNS,  CLONE_NEWUSER, CLONE_NEWPID,   CLONE_NEWNET,
        CLONE_NEWIPC, CLONE_NEWUTS,  CLONE_NEWCGROUP};
    for (size_t i = 0; i < COUNT(namespaces); i++) {
        struct scmp_arg_cmp match =
            SCMP_A0(SCMP_CMP_MASKED_EQ, namespaces[i], namespaces[i]);
        add(ctx, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(clone), 1, &match);
    }
    struct scmp_arg_cmp inject = SCMP_A1(SCMP_CMP_MASKED_EQ, MASK_32, TIOCSTI);
    add(ctx, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(ioctl), 1, &inject);
}

static const int host_allowed[] = {
    /* memory */
    SCMP_SYS(brk),
    SCMP_SYS(mmap),
    SCMP_SYS(mmap2),
    SCMP_SYS(munmap),
    SCMP_SYS(mprotect),
    SCMP_SYS(mremap),
    SCMP_SYS(madvise),
    SCMP_SYS(mincore),
    SCMP_SYS(msync),
    /* open descriptors */
    SCMP_SYS(read),
    SCMP_SYS(readv),
    SCMP_SYS(pread64),
    SCMP_SYS(write),
    SCMP_SYS(writev),
    SCMP_SYS(close),
    CALL_CLOSE_RANGE,
    SCMP_SYS(fstat),
    SCMP_SYS(lseek),
    SCMP_SYS(_llseek),
    SCMP_SYS(dup),
    SCMP_SYS(dup2),
    SCMP_SYS(dup3),
    SCMP_SYS(poll),
    SCMP_SYS(ppoll),
    SCMP_SYS(fadvise64),
    SCMP_SYS(pipe),
    SCMP_SYS(pipe2),
    SCMP_SYS(recvmsg),
    SCMP_SYS(sendto),
    /* file metadata */
    SCMP_SYS(access),
    SCMP_SYS(faccessat),
    CALL_FACCESSAT2,
    SCMP_SYS(stat),
    SCMP_SYS(lstat),
    SCMP_SYS(newfstatat),
    SCMP_SYS(statx),
    SCMP_SYS(statfs),
    SCMP_SYS(fstatfs),
    SCMP_SYS(readlink),
    SCMP_SYS(readlinkat),
    SCMP_SYS(getcwd),
    /* the calling process */
    SCMP_SYS(arch_prctl),
    SCMP_SYS(set_tid_address),
    SCMP_SYS(set_robust_list),
    SCMP_SYS(get_robust_list),
    SCMP_SYS(rseq),
    SCMP_SYS(set_thread_area),
    SCMP_SYS(getpid),
    SCMP_SYS(gettid),
    SCMP_SYS(getppid),
    SCMP_SYS(getuid),
    SCMP_SYS(geteuid),
    SCMP_SYS(getgid),
    SCMP_SYS(getegid),
    SCMP_SYS(uname),
    SCMP_SYS(sysinfo),
    SCMP_SYS(getrusage),
    SCMP_SYS(times),
    SCMP_SYS(getrlimit),
    SCMP_SYS(setrlimit),
    SCMP_SYS(sched_yield),
    SCMP_SYS(sched_getaffinity),
    SCMP_SYS(getcpu),
    SCMP_SYS(membarrier),
    SCMP_SYS(futex),
    SCMP_SYS(getrandom),
    SCMP_SYS(seccomp),
    SCMP_SYS(wait4),
    SCMP_SYS(exit),
    SCMP_SYS(exit_group),
    /* signal handling and time */
    SCMP_SYS(rt_sigaction),
    SCMP_SYS(rt_sigprocmask),
    SCMP_SYS(rt_sigreturn),
    SCMP_SYS(rt_sigpending),
    SCMP_SYS(sigaltstack),
    SCMP_SYS(restart_syscall),
    SCMP_SYS(pause),
    SCMP_SYS(alarm),
    SCMP_SYS(setitimer),
    SCMP_SYS(getitimer),
    SCMP_SYS(clock_gettime),
    SCMP_SYS(clock_getres),
    SCMP_SYS(clock_nanosleep),
    SCMP_SYS(nanosleep),
    SCMP_SYS(gettimeofday),
    SCMP_SYS(time),
};

static void host_rules(scmp_filter_ctx ctx, const char *program)
{
    for (size_t i = 0; i < COUNT(host_allowed); i++)
        add(ctx, SCMP_ACT_ALLOW, host_allowed[i], 0, NULL);

    /* Allow only the execve that starts the host, identified by the address of
     * its path. */
    allow_if(ctx, SCMP_SYS(execve), 0, MASK_64, (uint64_t)(uintptr_t)program);

    /* Files may be opened only for reading. */
    uint64_t writing =
        O_ACCMODE | O_CREAT | O_TRUNC | O_APPEND | (O_TMPFILE & ~O_DIRECTORY);
    allow_if(ctx, SCMP_SYS(open), 1, writing, O_RDONLY);
    allow_if(ctx, SCMP_SYS(openat), 2, writing, O_RDONLY);

    /* Allow signals only to this process, whose PID survives exec. The PIDs of
     * forked hosts are not known yet, so those hosts cannot send signals at
     * all. When a host calls abort(), the system call is trapped, and the judge
     * reports it as an abort (see
     * labs/framework/judge/calls/crash_diagnosis.cc). */
    uint64_t self = (uint64_t)getpid();
    allow_if(ctx, SCMP_SYS(kill), 0, MASK_32, self);
    allow_if(ctx, SCMP_SYS(tkill), 0, MASK_32, self);
    allow_if(ctx, SCMP_SYS(tgkill), 0, MASK_32, self);
    allow_if(ctx, SCMP_SYS(prlimit64), 0, MASK_32, 0);
    allow_if(ctx, SCMP_SYS(prlimit64), 0, MASK_32, self);

    /* F_SETOWN and F_SETSIG are excluded because they can signal other
     * processes. */
    static const uint64_t fcntl_commands[] = {
        F_DUPFD, F_DUPFD_CLOEXEC, F_GETFD, F_SETFD, F_GETFL, F_SETFL};
    for (size_t i = 0; i < COUNT(fcntl_commands); i++) {
        allow_if(ctx, SCMP_SYS(fcntl), 1, MASK_32, fcntl_commands[i]);
        allow_if(ctx, SCMP_SYS(fcntl64), 1, MASK_32, fcntl_commands[i]);
    }
    /* isatty() uses the second request since glibc 2.42. */
    allow_if(ctx, SCMP_SYS(ioctl), 1, MASK_32, TCGETS);
    allow_if(ctx, SCMP_SYS(ioctl), 1, MASK_32, TCGETS2);

    /* Allow a plain fork, but no threads or namespaces. RLIMIT_NPROC bounds the
     * number of processes, and labs/framework/host/lockdown.c prevents the
     * forked hosts from forking again. */
    allow_if(ctx, SCMP_SYS(clone), 0, MASK_64,
             SIGCHLD | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID);

    /* Allow setting the parent-death signal to SIGKILL, but not clearing it, so
     * that no process can outlive the launcher. */
    struct scmp_arg_cmp death_signal[] = {
        SCMP_A0(SCMP_CMP_MASKED_EQ, MASK_32, PR_SET_PDEATHSIG),
        SCMP_A1(SCMP_CMP_EQ, SIGKILL)};
    add(ctx, SCMP_ACT_ALLOW, SCMP_SYS(prctl), 2, death_signal);
    static const uint64_t prctl_options[] = {
        PR_SET_NO_NEW_PRIVS, PR_GET_NO_NEW_PRIVS, PR_SET_SECCOMP,
        PR_GET_SECCOMP,      PR_GET_DUMPABLE,     PR_SET_NAME,
        PR_GET_NAME,         PR_CAPBSET_READ,     PR_SET_VMA};
    for (size_t i = 0; i < COUNT(prctl_options); i++)
        allow_if(ctx, SCMP_SYS(prctl), 0, MASK_32, prctl_options[i]);
}

void install_filter(const char *name, const char *program)
{
    bool host = strcmp(name, "host") == 0;
    if (!host && strcmp(name, "build") != 0)
        fatal_error(0, "unknown filter '%s'; use build or host", name);
    scmp_filter_ctx ctx = seccomp_init(host ? SCMP_ACT_TRAP : SCMP_ACT_ALLOW);
    if (ctx == NULL)
        fatal_error(ENOMEM, "cannot create a seccomp filter");
    /* Compile the rules into a binary tree rather than a linear list, because
     * start-up makes many system calls. */
    seccomp_attr_set(ctx, SCMP_FLTATR_CTL_OPTIMIZE, 2);
    if (host)
        host_rules(ctx, program);
    else
        build_rules(ctx);
    int rv = seccomp_load(ctx);
    if (rv < 0)
        fatal_error(-rv, "cannot load the filter '%s'", name);
    seccomp_release(ctx);
}

/* sandbox_probe.c: attempts the operation named on the command line, and prints
 * "done" or the error. test_sandbox.py builds it and runs it as a host to check
 * what the sandbox allows. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static int print_result(long rv)
{
    printf("%s\n", rv >= 0 ? "done" : strerror(errno));
    return rv < 0;
}

static int descriptors(void)
{
    for (int fd = 0; fd < 2000; fd++) {
        if (fcntl(fd, F_GETFD) >= 0)
            printf("%d ", fd);
    }
    return 0;
}

int main(int argc, char **argv, char **envp)
{
    const char *action = argc > 1 ? argv[1] : "";
    const char *path = argc > 2 ? argv[2] : "";
    pid_t pid = argc > 2 ? atoi(argv[2]) : 0;
    char buffer[4096];

    if (strcmp(action, "read") == 0) {
        int fd = open(path, O_RDONLY);
        return print_result(fd < 0 ? fd : read(fd, buffer, sizeof buffer));
    }
    if (strcmp(action, "write") == 0)
        return print_result(open(path, O_WRONLY | O_CREAT, 0600));
    if (strcmp(action, "exec") == 0)
        return print_result(execl("/out/host", "host", "user", (char *)NULL));
    if (strcmp(action, "fork") == 0) {
        int count = 0;
        while ((pid = fork()) > 0)
            count++;
        return pid == 0 ? pause() : printf("%d\n", count) < 0;
    }
    if (strcmp(action, "thread") == 0)
        return print_result(
            syscall(SYS_clone, CLONE_VM | CLONE_VFORK | SIGCHLD, 0, 0, 0, 0));
    if (strcmp(action, "namespace") == 0)
        return print_result(
            syscall(SYS_clone, CLONE_NEWUSER | SIGCHLD, 0, 0, 0, 0));
    if (strcmp(action, "socket") == 0)
        return print_result(socket(AF_INET, SOCK_STREAM, 0));
    if (strcmp(action, "kill") == 0)
        return print_result(kill(pid, SIGKILL));
    if (strcmp(action, "kill-self") == 0)
        return raise(SIGUSR1);
    if (strcmp(action, "ptrace") == 0)
        return print_result(ptrace(PTRACE_ATTACH, pid, NULL, NULL));
    if (strcmp(action, "peek") == 0) {
        struct iovec mine = {buffer, 8}, theirs = {(void *)main, 8};
        return print_result(process_vm_readv(pid, &mine, 1, &theirs, 1, 0));
    }
    if (strcmp(action, "own-signal") == 0)
        return print_result(fcntl(0, F_SETSIG, SIGKILL));
    if (strcmp(action, "outlive") == 0)
        return print_result(prctl(PR_SET_PDEATHSIG, 0));
    if (strcmp(action, "user") == 0)
        return printf("%d\n", (int)getuid()) < 0;
    if (strcmp(action, "environment") == 0)
        return print_result(envp[0] == NULL ? 0 : -1);
    if (strcmp(action, "descriptors") == 0)
        return descriptors();
    if (strcmp(action, "wait") == 0)
        return print_result(pause());
    if (strcmp(action, "eat") == 0) {
        for (size_t i = 0; i < 4096; i++)
            memset(malloc(1 << 20), 1, 1 << 20);
        return print_result(0);
    }
    return 2;
}

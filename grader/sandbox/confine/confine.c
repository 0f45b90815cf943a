/* confine.c: runs a command with reduced privileges.
 *
 *   confine [options] -- /absolute/command [arguments]
 *
 * All options are optional and may appear in any order:
 *   --user=UID --group=GID   switch to this user and group, and drop the
 *                            supplementary groups (requires root)
 *   --limit=NAME=NUMBER      set a resource limit: cpu (seconds); fsize, stack,
 *                            as, data, core (bytes); nproc, nofile (counts)
 *   --keep=FD                keep this descriptor open, in addition to 0 to 2
 *   --announce=FD            send four zero bytes to FD just before execve, so
 *                            that later failures can be blamed on the command
 *   --env=NAME=VALUE         add a variable to the initially empty environment
 *   --chdir=DIR              set the working directory
 *   --read=PATH --write=PATH restrict file access to these paths
 *   --filter=build|host      restrict system calls (see seccomp_filter.c)
 *   --supervise              monitor the command and clean up after it (see
 *                            supervise.c); accepts --wall-ms=N, --memory-mb=N
 *                            and --report=FD
 *
 * These options take no command:
 *   --landlock               print the kernel's Landlock version
 *   --reap --user=UID        kill every process of this user
 *   --check                  exit successfully, to test that a sandbox works
 *
 * The command cannot gain privileges (no_new_privs), does not dump core, and is
 * killed when its parent exits. */
#include "confine.h"

#include "base/version.h"

#include <errno.h>
#include <getopt.h>
#include <grp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

enum { LIST_MAX = 64, NO_ID = -1 };

struct settings {
    long user, group;
    struct rlimit limit[RLIM_NLIMITS];
    bool limited[RLIM_NLIMITS];
    bool keep[1024];
    char *environment[LIST_MAX + 1];
    size_t environment_count;
    struct path_rule rule[LIST_MAX];
    size_t rule_count;
    const char *directory;
    const char *filter;
    int announce_fd;
    bool supervised, reap;
    struct watch watch;
};

static unsigned long parse_number(const char *option, const char *text)
{
    char *end;
    errno = 0;
    unsigned long value = strtoul(text, &end, 10);
    if (errno != 0 || end == text || *end != '\0' || *text == '-')
        fatal_error(0, "--%s takes a number, not '%s'", option, text);
    return value;
}

static void set_limit(struct settings *s, char *text)
{
    static const struct {
        const char *name;
        int resource;
    } known[] = {{"cpu", RLIMIT_CPU},     {"fsize", RLIMIT_FSIZE},
                 {"stack", RLIMIT_STACK}, {"as", RLIMIT_AS},
                 {"data", RLIMIT_DATA},   {"core", RLIMIT_CORE},
                 {"nproc", RLIMIT_NPROC}, {"nofile", RLIMIT_NOFILE}};
    char *equals = strchr(text, '=');
    if (equals == NULL)
        fatal_error(0, "--limit takes NAME=NUMBER, not '%s'", text);
    *equals = '\0';
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
        if (strcmp(known[i].name, text) != 0)
            continue;
        int resource = known[i].resource;
        rlim_t value = parse_number("limit", equals + 1);
        /* The soft CPU limit raises SIGXCPU, which identifies the cause. The
         * hard limit follows a second later with SIGKILL, which cannot be
         * caught. */
        rlim_t hard = resource == RLIMIT_CPU ? value + 1 : value;
        s->limit[resource] = (struct rlimit){value, hard};
        s->limited[resource] = true;
        return;
    }
    fatal_error(0, "unknown limit '%s'", text);
}

static void add_rule(struct settings *s, const char *path, bool writable)
{
    if (s->rule_count == LIST_MAX)
        fatal_error(0, "too many paths (the maximum is %d)", (int)LIST_MAX);
    s->rule[s->rule_count++] = (struct path_rule){path, writable};
}

static void add_environment(struct settings *s, char *text)
{
    if (s->environment_count == LIST_MAX || strchr(text, '=') == NULL)
        fatal_error(0, "--env takes NAME=VALUE, at most %d times",
                    (int)LIST_MAX);
    s->environment[s->environment_count++] = text;
}

static const struct option options[] = {
    {"user", required_argument, NULL, 'u'},
    {"group", required_argument, NULL, 'g'},
    {"limit", required_argument, NULL, 'l'},
    {"keep", required_argument, NULL, 'k'},
    {"announce", required_argument, NULL, 'a'},
    {"env", required_argument, NULL, 'e'},
    {"chdir", required_argument, NULL, 'd'},
    {"read", required_argument, NULL, 'r'},
    {"write", required_argument, NULL, 'w'},
    {"filter", required_argument, NULL, 'f'},
    {"supervise", no_argument, NULL, 's'},
    {"wall-ms", required_argument, NULL, 't'},
    {"memory-mb", required_argument, NULL, 'm'},
    {"report", required_argument, NULL, 'p'},
    {"landlock", no_argument, NULL, 'L'},
    {"reap", no_argument, NULL, 'R'},
    {"check", no_argument, NULL, 'C'},
    {NULL, 0, NULL, 0},
};

static void read_options(struct settings *s, int argc, char **argv)
{
    int letter, which;
    while ((letter = getopt_long(argc, argv, "+", options, &which)) != -1) {
        switch (letter) {
        case 'u':
            s->user = (long)parse_number("user", optarg);
            break;
        case 'g':
            s->group = (long)parse_number("group", optarg);
            break;
        case 'l':
            set_limit(s, optarg);
            break;
        case 'k': {
            unsigned long fd = parse_number("keep", optarg);
            if (fd >= sizeof s->keep)
                fatal_error(0, "--keep takes a descriptor below 1024");
            s->keep[fd] = true;
            break;
        }
        case 'a':
            s->announce_fd = (int)parse_number("announce", optarg);
            break;
        case 'e':
            add_environment(s, optarg);
            break;
        case 'd':
            s->directory = optarg;
            break;
        case 'r':
            add_rule(s, optarg, false);
            break;
        case 'w':
            add_rule(s, optarg, true);
            break;
        case 'f':
            s->filter = optarg;
            break;
        case 's':
            s->supervised = true;
            break;
        case 't':
            s->watch.wall_ms = parse_number("wall-ms", optarg);
            break;
        case 'm':
            s->watch.memory_kb = parse_number("memory-mb", optarg) * 1024;
            break;
        case 'p':
            s->watch.report_fd = (int)parse_number("report", optarg);
            break;
        case 'L':
            printf("%d\n", landlock_version());
            exit(0);
        case 'R':
            s->reap = true;
            break;
        case 'C':
            puts("works");
            exit(0);
        default:
            _exit(CONFINE_FAILED); /* getopt has printed the error */
        }
    }
}

static void change_user(const struct settings *s)
{
    if (s->user == NO_ID)
        return;
    gid_t group = (gid_t)(s->group == NO_ID ? s->user : s->group);
    if (setgroups(0, NULL) < 0)
        fatal_error(errno, "cannot drop supplementary groups");
    if (setresgid(group, group, group) < 0)
        fatal_error(errno, "cannot switch to group %u", (unsigned)group);
    uid_t user = (uid_t)s->user;
    if (setresuid(user, user, user) < 0)
        fatal_error(errno, "cannot switch to user %u", (unsigned)user);
}

/* Kills all processes of the user. kill(-1) reaches all of them at once,
 * whereas a loop over /proc would race with fork. Succeeds even if the user has
 * no processes. */
static int reap_user(const struct settings *s)
{
    if (s->user <= 0 || (uid_t)s->user == getuid())
        fatal_error(0,
                    "--reap requires a --user other than root or the caller");
    change_user(s);
    if (kill(-1, SIGKILL) < 0 && errno != ESRCH)
        fatal_error(errno, "cannot kill the processes of user %ld", s->user);
    return 0;
}

static void close_descriptors(const struct settings *s)
{
    /* The `keep` table covers only descriptors below 1024, so first close all
     * higher descriptors. */
    if (syscall(CALL_CLOSE_RANGE, sizeof s->keep, ~0U, 0) < 0) {
        long top = sysconf(_SC_OPEN_MAX); /* fallback for kernels before 5.9 */
        for (long fd = (long)sizeof s->keep; fd < top; fd++)
            close((int)fd);
    }
    for (int fd = 3; fd < (int)sizeof s->keep; fd++) {
        if (!s->keep[fd])
            close(fd);
    }
}

static void set_limits(const struct settings *s)
{
    for (int resource = 0; resource < RLIM_NLIMITS; resource++) {
        if (!s->limited[resource])
            continue;
        struct rlimit now, want = s->limit[resource];
        if (getrlimit(resource, &now) < 0)
            fatal_error(errno, "cannot read limit %d", resource);
        /* If the caller's limit is already lower, keep it. */
        if (want.rlim_max > now.rlim_max)
            want.rlim_max = now.rlim_max;
        if (want.rlim_cur > want.rlim_max)
            want.rlim_cur = want.rlim_max;
        if (setrlimit(resource, &want) < 0)
            fatal_error(errno, "cannot set limit %d", resource);
    }
}

static void reset_signals(void)
{
    for (int sig = 1; sig < NSIG; sig++)
        signal(sig, SIG_DFL); /* fails harmlessly for SIGKILL and SIGSTOP */
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

[[noreturn]] static void confine_and_exec(const struct settings *s,
                                          char **command)
{
    reset_signals();
    umask(077);
    pid_t parent = getppid();
    change_user(s);
    /* This must follow change_user(), which clears the parent-death signal. */
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) < 0)
        fatal_error(errno, "cannot set the parent-death signal");
    if (getppid() != parent)
        _exit(CONFINE_FAILED);
    close_descriptors(s);
    set_limits(s);
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0)
        fatal_error(errno, "cannot set no_new_privs");
    if (s->directory != NULL && chdir(s->directory) < 0)
        fatal_error(errno, "cannot change directory to %s", s->directory);
    if (s->rule_count > 0)
        restrict_files(s->rule, s->rule_count);
    if (s->filter != NULL)
        install_filter(s->filter, command[0]);
    if (s->announce_fd >= 0)
        (void)send(s->announce_fd, &(int){0}, sizeof(int), MSG_NOSIGNAL);
    execve(command[0], command, s->environment);
    fatal_error(errno, "cannot run %s", command[0]);
}

int main(int argc, char **argv)
{
    static struct settings s = {.user = NO_ID,
                                .group = NO_ID,
                                .limited = {[RLIMIT_CORE] = true},
                                .announce_fd = -1,
                                .watch = {.report_fd = -1}};
    handle_version_option(argc, argv);
    read_options(&s, argc, argv);
    if (s.reap)
        return reap_user(&s);
    if (optind == argc || argv[optind][0] != '/')
        fatal_error(0, "expected the absolute path of a command after --");
    if (s.supervised)
        supervise(&s.watch);
    confine_and_exec(&s, &argv[optind]);
}

/* node_main.c: process setup and the event loop of a node. */
#define _GNU_SOURCE
#include "runtime/node_main.h"

#include "base/version.h"
#include "dynamo/err.h"
#include "runtime/address.h"
#include "runtime/disk_store.h"
#include "runtime/log.h"
#include "runtime/options.h"
#include "runtime/runtime.h"
#include "runtime/turn.h"
#include "runtime/utf8.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sysexits.h>
#include <unistd.h>
#include <uv.h>

enum { STORE_MB_DEFAULT = 64 << 10, STORE_MB_FALLBACK_MIN = 256 };

/* This process's node, or NULL until it has been opened. */
static struct runtime *runtime;

void node_flush_trace(void)
{
    if (runtime != NULL)
        (void)trace_flush(runtime->trace);
}

static void on_signal(uv_signal_t *handle, int)
{
    uv_stop(handle->loop);
}

/* Formatted in advance, because a signal handler cannot call printf. */
static char damage_message[DISK_STORE_MESSAGE_SIZE + 32];

/* LMDB maps its file into memory, so reading past the end of a truncated file
 * raises SIGBUS. A damaged page can also cause a segmentation fault or a failed
 * assertion inside LMDB. Any other crash keeps its default action. */
static void on_crash(int number)
{
    /* store_lmdb_is_running only reads a flag.
     * NOLINTNEXTLINE(bugprone-signal-handler) */
    if (number == SIGBUS || store_lmdb_is_running()) {
        const ssize_t written =
            write(STDERR_FILENO, damage_message, strlen(damage_message));

        (void)written;
        _exit(EX_SOFTWARE);
    }
    signal(number, SIG_DFL);
    raise(number);
}

static void report_damage_on_crash(const struct node_options *options)
{
    char why[DISK_STORE_MESSAGE_SIZE];

    disk_store_describe_damage(options, why);
    snprintf(damage_message, sizeof damage_message, "dynamo-node %u: %s\n",
             options->config.self, why);
    signal(SIGBUS, on_crash);
    signal(SIGSEGV, on_crash);
    signal(SIGABRT, on_crash);
}

static bool has_host_names(const struct cluster_file *file)
{
    union address address;

    for (size_t i = 0; i < file->node_count; i++)
        if (!address_parse(&address, file->nodes[i].host, 0))
            return true;
    return false;
}

/* Prepares a node that has no parent. Returns false on failure. */
static bool prepare_standalone(struct node_options *options,
                               struct node_folder *folder,
                               struct new_files *new_files,
                               program_lookup *lookup)
{
    char threads[32];

    if (lookup(options->program) == NULL)
        cluster_file_fail(
            &options->file, 0,
            "this node has no program '%.*s'; see --help for the programs",
            utf8_prefix(options->program, QUOTED_MAX), options->program);
    /* libuv runs name lookups on at most half of its threads. One slow lookup
     * must not delay those of other peers. */
    snprintf(threads, sizeof threads, "%zu", 2 * options->file.node_count);
    setenv("UV_THREADPOOL_SIZE", threads, 0);
    setvbuf(stdout, NULL, _IOLBF, 0); /* the program's output may go to a log */
    return node_folder_open(folder, options, new_files);
}

/* Returns the default size limit of a store. LMDB maps the whole size at once,
 * which costs only address space, but can fail under `ulimit -v`, Valgrind or
 * QEMU. Each probe maps twice the size, to leave space for other memory. */
static size_t default_store_bytes(node_id self)
{
    const int file = memfd_create("probe", MFD_CLOEXEC);
    size_t mb = STORE_MB_DEFAULT;

    for (; file >= 0 && mb > STORE_MB_FALLBACK_MIN; mb /= 2) {
        const size_t bytes = 2 * (mb << 20);
        void *const map = mmap(NULL, bytes, PROT_READ, MAP_SHARED, file, 0);

        if (map != MAP_FAILED) {
            munmap(map, bytes);
            break;
        }
    }
    if (file >= 0)
        close(file);
    if (mb < STORE_MB_DEFAULT)
        log_line(self,
                 "the store can grow to only %zu MB, because the address space "
                 "is limited (ulimit -v, or an emulator)",
                 mb);
    return mb << 20;
}

/* Opens /dev/null in place of any closed standard stream. Otherwise another
 * file would receive the log, and libuv would abort when it closes it. */
static void open_standard_streams(void)
{
    for (int fd = 0; fd <= STDERR_FILENO; fd++)
        if (fcntl(fd, F_GETFD) < 0)
            (void)open("/dev/null", O_RDWR); /* returns fd, the lowest unused */
}

static int refuse_start(struct new_files *new_files,
                        const struct node_options *options)
{
    new_files_remove_if_unused(new_files, options);
    return EX_SOFTWARE;
}

int node_main(int argc, char **argv, program_lookup *lookup)
{
    return node_main_linked(argc, argv, lookup, NULL);
}

int node_main_linked(int argc, char **argv, program_lookup *lookup,
                     const struct linked_code *code)
{
    static struct node_options options;
    static struct node_folder folder;
    static struct new_files new_files;
    uv_signal_t terminate, interrupt;
    struct rlimit files;
    uv_loop_t loop;
    int rv;

    handle_version_option(argc, argv);
    signal(SIGPIPE, SIG_IGN);
    signal(SIGXFSZ, SIG_IGN); /* report EFBIG instead */
    open_standard_streams();
    options_read(&options, argc, argv);
    options.code = code;
    /* A node with a parent exits when the parent does, even if this process is
     * stopped and cannot read the control channel. */
    if (options.name == NULL)
        prctl(PR_SET_PDEATHSIG, SIGKILL);
    else if (!prepare_standalone(&options, &folder, &new_files, lookup))
        return refuse_start(&new_files, &options);
    new_files_add_store(&new_files, &options);
    if (options.store_folder != NULL && options.store_bytes == 0)
        options.store_bytes = default_store_bytes(options.config.self);
    if (options.store_folder != NULL)
        report_damage_on_crash(&options);
    /* The number of clients depends on this limit (connection_limits.h). */
    if (getrlimit(RLIMIT_NOFILE, &files) == 0) {
        files.rlim_cur = files.rlim_max;
        setrlimit(RLIMIT_NOFILE, &files);
    }
    rv = uv_loop_init(&loop);
    if (rv != 0) {
        fprintf(stderr,
                "dynamo-node: cannot create the event loop: %s; raise the "
                "limit on open files (ulimit -n)\n",
                uv_strerror(rv));
        return refuse_start(&new_files, &options);
    }
    uv_signal_init(&loop, &terminate);
    uv_signal_init(&loop, &interrupt);
    uv_signal_start(&terminate, on_signal, SIGTERM);
    /* A second Ctrl-C kills a standalone node whose handler never returns. */
    if (options.name != NULL)
        uv_signal_start_oneshot(&interrupt, on_signal, SIGINT);
    else
        uv_signal_start(&interrupt, on_signal, SIGINT);
    rv = runtime_open(&runtime, &options, options.name != NULL ? &folder : NULL,
                      &new_files, lookup(options.program), &loop);
    if (rv != DYN_OK) {
        new_files_remove_if_unused(&new_files, &options);
    } else {
        uv_run(&loop, UV_RUN_DEFAULT);
        rv = runtime_close(runtime);
        if (rv == DYN_OK && options.name != NULL)
            log_line(options.config.self, "%s has shut down cleanly",
                     options.name);
    }
    /* A running name lookup cannot be cancelled, and both the loop and exit()
     * would wait for it. The store is already closed. */
    if (options.name != NULL && has_host_names(&options.file)) {
        fflush(NULL);
        _exit(rv == DYN_OK ? EX_OK : EX_SOFTWARE);
    }
    uv_close((uv_handle_t *)&terminate, NULL);
    uv_close((uv_handle_t *)&interrupt, NULL);
    uv_run(&loop, UV_RUN_DEFAULT);
    uv_loop_close(&loop);
    return rv == DYN_OK ? EX_OK : EX_SOFTWARE;
}

/* main.c: the host process, which runs student code during tests.
 *
 *     host [--heap-mb=N] [--fill=N]
 *         Runs a fork server (fork_server.h) on the socket at descriptor 3.
 *         Each forked host reads calls from descriptor 3 and writes replies to
 *         descriptor 4.
 *     host --replay FILE [--heap-mb=N] [--fill=N] [--quiet]
 *         Replays the calls in a saved script, and prints each call and its
 *         result unless --quiet is given.
 *     host --programs
 *         Lists the names of the node programs.
 *
 * A host contains no tests and no expected values. It executes the calls that
 * it receives and sends back the results of the student's functions. A frame
 * consists of a 4-byte little-endian length, followed by a MessagePack array of
 * calls (calls.h). Replies use the same framing. A script is a file of such
 * frames. */
#define _GNU_SOURCE
#include "base/version.h"
#include "call_sites.h"
#include "calls.h"
#include "calls_node.h"
#include "fork_server.h"
#include "heap.h"
#include "lockdown.h"
#include "traps.h"

#include <errno.h>
#include <fcntl.h>
#include <msgpuck.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { CONTROL = 3, FRAME_MAX = 64 << 20 };

/* The sanitizer options are compiled in because the sandbox clears the
 * environment. The first report terminates the process, and the judge
 * symbolizes it.
 *
 * Three limits are deliberately low. The quarantine for freed memory holds 1
 * MB, the fake stack that detects use after return holds 64 KB per frame size,
 * and 12 stack frames are recorded per malloc or free. With higher limits, a
 * host would keep touching new memory, and the cache misses and page faults
 * would slow down every call. */
const char *__asan_default_options(void);
const char *__ubsan_default_options(void);

const char *__asan_default_options(void)
{
    return "symbolize=0:detect_leaks=0:exitcode=99:abort_on_error=0:"
           "allocator_may_return_null=1:quarantine_size_mb=1:"
           "thread_local_quarantine_size_kb=256:"
           "detect_stack_use_after_return=1:max_uar_stack_size_log=16:"
           "print_legend=0:"
           "strict_string_checks=1:handle_abort=0:malloc_context_size=12:"
           "intercept_tls_get_addr=0";
}

const char *__ubsan_default_options(void)
{
    return "symbolize=0:print_stacktrace=1:halt_on_error=1:exitcode=99";
}

/* A buffer for incoming frames. The judge waits for each reply before it sends
 * the next frame, so a read usually returns exactly one frame. */
struct inbox {
    int fd;
    char *data;
    size_t begin, end, capacity;
};

/* Reads until `size` bytes are buffered. Returns false if the channel is closed
 * while the buffer is empty. */
static bool fill(struct inbox *inbox, size_t size)
{
    if (inbox->begin + size > inbox->capacity) {
        size_t capacity = size > 1 << 16 ? size : 1 << 16;
        char *data = malloc(capacity);

        if (data == NULL)
            host_fail("cannot allocate memory for a frame");
        inbox->end -= inbox->begin;
        if (inbox->end > 0)
            memcpy(data, inbox->data + inbox->begin, inbox->end);
        free(inbox->data);
        inbox->data = data;
        inbox->capacity = capacity;
        inbox->begin = 0;
    }
    while (inbox->end - inbox->begin < size) {
        ssize_t got = read(inbox->fd, inbox->data + inbox->end,
                           inbox->capacity - inbox->end);

        if (got == 0 && inbox->begin == inbox->end)
            return false;
        if (got < 0 && errno == EINTR)
            continue;
        if (got <= 0)
            host_fail("the channel was closed in the middle of a frame");
        inbox->end += (size_t)got;
    }
    return true;
}

static void write_all(int fd, const void *data, size_t size)
{
    const char *at = data;

    while (size > 0) {
        ssize_t written = write(fd, at, size);

        if (written < 0 && errno == EINTR)
            continue;
        if (written <= 0)
            host_fail("cannot write the reply to the channel");
        at += written;
        size -= (size_t)written;
    }
}

/* Returns the contents of the next frame, or NULL at the end of the input. The
 * result points into the buffer and is valid until the next call. */
static const char *next_frame(struct inbox *inbox)
{
    const char *frame, *end;
    uint32_t size;

    if (inbox->begin == inbox->end)
        inbox->begin = inbox->end = 0;
    if (!fill(inbox, sizeof size))
        return NULL;
    memcpy(&size, inbox->data + inbox->begin, sizeof size);
    if (size == 0 || size > FRAME_MAX)
        host_fail("malformed frame: its length is out of range");
    if (!fill(inbox, sizeof size + size))
        host_fail("the channel was closed in the middle of a frame");
    frame = end = inbox->data + inbox->begin + sizeof size;
    inbox->begin += sizeof size + size;
    if (mp_check(&end, frame + size) != 0 || end != frame + size)
        host_fail("malformed frame: invalid MessagePack");
    return frame;
}

/* Returns the call with the given name, or NULL if no table contains it. */
static const struct call *find_in(const struct call *const *tables,
                                  struct slice name)
{
    for (; *tables != NULL; tables++)
        for (const struct call *call = *tables; call->name != NULL; call++)
            if (strlen(call->name) == name.size &&
                memcmp(call->name, name.data, name.size) == 0)
                return call;
    return NULL;
}

static const struct call *find_call(struct slice name)
{
    const struct call *const common[] = {event_calls, heap_calls,
                                         call_site_calls, NULL};
    const struct call *found = find_in(common, name);

    if (found == NULL)
        found = find_in(lab_calls, name);
    if (found == NULL)
        host_fail("malformed call: unknown function name");
    return found;
}

/* A breakpoint target for the debugger. This function runs just before call
 * number `step`, counting from 1. */
void host_before_step(unsigned long step);

__attribute__((noinline)) void host_before_step(unsigned long step)
{
    __asm__ volatile("" : : "r"(step));
}

static void run_call(struct reader *in, struct writer *out, bool show)
{
    static unsigned long step;
    const char *start = in->at;
    uint32_t elements = read_array(in);
    const struct call *call;
    size_t reply_offset = out->size;

    if (elements == 0)
        host_fail("malformed call: the array is empty");
    call = find_call(read_string(in));
    if (elements != call->arguments + 1)
        host_fail("malformed call: wrong number of arguments");
    step++;
    if (show) {
        printf("%5lu  ", step);
        mp_fprint(stdout, start);
    }
    host_before_step(step);
    call->run(in, out);
    if (show) {
        printf("\n    ->  ");
        mp_fprint(stdout, out->data + reply_offset);
        printf("\n");
    }
}

static void serve(int in, int out, bool show)
{
    struct inbox inbox = {.fd = in};
    struct writer replies = {NULL, 0, 0};
    uint32_t size = 0, calls;
    const char *frame;

    while ((frame = next_frame(&inbox)) != NULL) {
        struct reader reader = {frame};

        calls = read_array(&reader);
        replies.size = 0;
        /* placeholder for the length */
        write_raw(&replies, &size, sizeof size);
        write_array(&replies, calls);
        for (uint32_t i = 0; i < calls; i++)
            run_call(&reader, &replies, show);
        size = (uint32_t)(replies.size - sizeof size);
        memcpy(replies.data, &size, sizeof size);
        if (out >= 0) {
            fflush(stdout);
            write_all(out, replies.data, replies.size);
        }
    }
    free(replies.data);
    free(inbox.data);
}

static void list_programs(void)
{
    for (size_t i = 0; lab_programs[i] != NULL; i++)
        dprintf(STDOUT_FILENO, "%s\n", lab_programs[i]->name);
}

int main(int argc, char **argv)
{
    const char *script = NULL;
    size_t heap_mb = 512;
    unsigned fill = 0xa5;
    bool quiet = false;
    int rv;

    handle_version_option(argc, argv);
    if (argc == 2 && strcmp(argv[1], "--programs") == 0) {
        list_programs();
        _exit(0); /* skip destructors */
    }
    for (int i = 1; i < argc; i++) {
        if (strncmp(argv[i], "--heap-mb=", 10) == 0)
            heap_mb = strtoul(argv[i] + 10, NULL, 10);
        else if (strncmp(argv[i], "--fill=", 7) == 0)
            fill = (unsigned)strtoul(argv[i] + 7, NULL, 0);
        else if (strcmp(argv[i], "--replay") == 0 && i + 1 < argc)
            script = argv[++i];
        else if (strcmp(argv[i], "--quiet") == 0)
            quiet = true;
        else
            host_fail("usage: host [--heap-mb=N] [--fill=N] [--replay FILE] "
                      "[--quiet]");
    }
    heap_configure(heap_mb << 20, (uint8_t)fill);
    traps_install();
    /* Disable buffering, so that output is not lost if the code crashes. */
    setvbuf(stdout, NULL, _IONBF, 0);
    if (script != NULL) {
        int fd = open(script, O_RDONLY | O_CLOEXEC);

        if (fd < 0)
            host_fail("cannot open the replay script");
        serve(fd, -1, !quiet);
        return 0;
    }
    rv = lockdown_prepare((heap_mb * 2 + 256) << 20);
    fork_server_run(CONTROL);
    /* If the kernel rejects the filter, as happens under emulation, continue
     * without it. Do not print a warning, because it would count as the
     * student's output. In grading, the outer sandbox reports any missing
     * protection. */
    if (rv == 0)
        lockdown();
    serve(HOST_CALLS, HOST_REPLIES, false);
    _exit(0); /* skip destructors */
}

#define _GNU_SOURCE
#include "runtime/control.h"

#include "dynamo/err.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { LINE_SIZE_MAX = 256 };

/* The channel uses poll and read directly, because they work the same way for
 * pipes, sockets and terminals. */
struct control {
    uv_poll_t poll; /* must be first: the handle is cast to the control */
    struct control_setup setup;
    int in, out;
    char line[LINE_SIZE_MAX];
    size_t size;
};

static void log_bad_line(const char *line, const char *text)
{
    fprintf(stderr, "dynamo-node: control line '%s': %s\n", line, text);
}

/* ---- Commands ---- */

static void handle_peer(struct control *control, const char *line)
{
    struct sockaddr_in address;
    char host[64], rest;
    unsigned long id, port;

    if (sscanf(line, "peer %lu %63s %lu %c", &id, host, &port, &rest) != 3 ||
        id > UINT32_MAX || port < 1 || port > UINT16_MAX ||
        uv_ip4_addr(host, (int)port, &address) != 0)
        log_bad_line(line,
                     "expected an ID, an address and a port, as in 'peer 2 "
                     "127.0.0.1 40011'");
    else if (control->setup.peer(control->setup.owner, (node_id)id, &address) !=
             DYN_OK)
        log_bad_line(line, "no peer has this ID");
}

static void handle_clock(struct control *control, const char *line)
{
    uint64_t now_ms;
    char rest;

    if (sscanf(line, "clock %" SCNu64 " %c", &now_ms, &rest) == 1)
        control->setup.clock(control->setup.owner, now_ms);
    else
        log_bad_line(line,
                     "expected a time in milliseconds, as in 'clock 1500'");
}

static void handle_line(struct control *control, const char *line)
{
    if (strncmp(line, "peer ", 5) == 0)
        handle_peer(control, line);
    else if (strncmp(line, "clock ", 6) == 0)
        handle_clock(control, line);
    else if (strcmp(line, "stop") == 0)
        control->setup.stop(control->setup.owner);
    else if (line[0] != '\0')
        log_bad_line(line,
                     "unknown command; expected 'peer', 'clock' or 'stop'");
}

static void handle_lines(struct control *control)
{
    char *end;

    while ((end = memchr(control->line, '\n', control->size)) != NULL) {
        size_t used = (size_t)(end - control->line) + 1;

        *end = '\0';
        handle_line(control, control->line);
        control->size -= used;
        memmove(control->line, control->line + used, control->size);
    }
    if (control->size == LINE_SIZE_MAX) {
        control->line[LINE_SIZE_MAX - 1] = '\0';
        log_bad_line(control->line, "line too long");
        control->size = 0;
    }
}

/* ---- I/O ---- */

static void on_event(uv_poll_t *poll, int status, int)
{
    struct control *control = (struct control *)poll;
    ssize_t got = 0;

    assert(control->size < LINE_SIZE_MAX); /* a read of 0 bytes means EOF */
    if (status == 0)
        got = read(control->in, control->line + control->size,
                   LINE_SIZE_MAX - control->size);
    if (got < 0 && (errno == EAGAIN || errno == EINTR))
        return;
    if (got <= 0) {
        uv_poll_stop(poll);
        control->setup.parent_gone(control->setup.owner);
        return;
    }
    control->size += (size_t)got;
    handle_lines(control);
}

static void free_control(uv_handle_t *handle)
{
    free(handle); /* the handle is the control's first member */
}

int control_open(struct control **control, const struct control_setup *setup)
{
    struct control *created = calloc(1, sizeof *created);
    int rv;

    if (created == NULL)
        return UV_ENOMEM;
    created->setup = *setup;
    created->in = setup->fd >= 0 ? setup->fd : STDIN_FILENO;
    created->out = setup->fd;
    if (setup->fd < 0) {
        /* Redirect stdout so that the program's output stays out of the control
         * channel. */
        created->out = dup(STDOUT_FILENO);
        dup2(STDERR_FILENO, STDOUT_FILENO);
    }
    rv = uv_poll_init(setup->loop, &created->poll, created->in);
    if (rv != 0) {
        free(created);
        return rv;
    }
    rv = uv_poll_start(&created->poll, UV_READABLE, on_event);
    if (rv != 0) {
        uv_close((uv_handle_t *)&created->poll, free_control);
        return rv;
    }
    *control = created;
    return 0;
}

void control_write(struct control *control, const char *line)
{
    size_t size = strlen(line), done = 0;

    while (done < size) {
        ssize_t written = write(control->out, line + done, size - done);

        if (written >= 0)
            done += (size_t)written;
        else if (errno != EINTR)
            return;
    }
}

void control_close(struct control *control)
{
    if (control == NULL)
        return;
    uv_poll_stop(&control->poll);
    uv_close((uv_handle_t *)&control->poll, free_control);
}

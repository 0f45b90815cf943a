/* listener.c: accepts connections with accept4 instead of uv_listen.
 *
 * uv_listen stops listening permanently if there is no memory for a new
 * connection, and it busy-loops while the process is out of file
 * descriptors. */
#define _GNU_SOURCE
#include "runtime/listener.h"

#include "runtime/address.h"
#include "runtime/log.h"
#include "runtime/socket_owner.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
    BACKLOG = 128,
    ACCEPT_BATCH = 64, /* limit on accepts per loop iteration, for fairness */
    PAUSE_MS = 50,     /* delay after a failed accept */
};

struct listener {
    uv_poll_t poll;
    uv_timer_t pause;
    int socket;
    int handles; /* how many of `poll` and `pause` are still open */
    struct listener_setup setup;
    struct log_limit failures, refusals;
};

static void on_ready(uv_poll_t *poll, int status, int events);

static void on_pause_over(uv_timer_t *pause)
{
    struct listener *listener = pause->data;

    uv_poll_start(&listener->poll, UV_READABLE, on_ready);
}

static bool is_allowed(struct listener *listener, int socket)
{
    const struct listener_setup *const setup = &listener->setup;
    uid_t user;

    if (!setup->is_private)
        return true;
    if (!socket_owner_of_remote(socket, &user))
        return false;
    if (user == geteuid() || user == 0)
        return true;
    if (log_is_due(&listener->refusals, uv_now(setup->loop)))
        log_line(setup->self, "refused a connection from another user (uid %u)",
                 user);
    return false;
}

static void admit(struct listener *listener, int socket)
{
    const char *const refusal = listener->setup.refusal;

    if (is_allowed(listener, socket)) {
        listener->setup.connected(listener->setup.owner, socket);
        return;
    }
    if (refusal != NULL)
        (void)send(socket, refusal, strlen(refusal), MSG_NOSIGNAL);
    close(socket);
}

static void on_ready(uv_poll_t *poll, int status, int)
{
    struct listener *listener = poll->data;

    (void)status; /* accept4 reports the same error */
    for (int i = 0; i < ACCEPT_BATCH; i++) {
        const int fd =
            accept4(listener->socket, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);

        if (fd >= 0) {
            admit(listener, fd);
        } else if (errno == EAGAIN) {
            return;
        } else if (errno != EINTR && errno != ECONNABORTED) {
            const int error = uv_translate_sys_error(errno);

            if (log_is_due(&listener->failures, uv_now(poll->loop)))
                log_line(listener->setup.self,
                         "cannot accept connections: %s; retrying",
                         uv_strerror(error));
            uv_poll_stop(poll);
            uv_timer_start(&listener->pause, on_pause_over, PAUSE_MS, 0);
            return;
        }
    }
}

/* Creates the listening socket. Returns 0 or an errno value. */
static int open_socket(int *opened, const char *host, uint16_t *port)
{
    const int yes = 1, no = 0;
    union address address;
    socklen_t size = sizeof address;
    int fd, error;

    if (!address_parse(&address, host, *port))
        return EINVAL;
    fd = socket(address.any.sa_family,
                SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0 && errno == EAFNOSUPPORT && strcmp(host, ADDRESS_ANY) == 0)
        return open_socket(opened, "0.0.0.0", port); /* IPv6 is disabled */
    if (fd < 0)
        return errno;
    if (address.any.sa_family == AF_INET6)
        (void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof no);
    if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
        bind(fd, &address.any, size) != 0 || listen(fd, BACKLOG) != 0 ||
        getsockname(fd, &address.any, &size) != 0) {
        error = errno;
        close(fd);
        return error;
    }
    *port = address_port(&address);
    *opened = fd;
    return 0;
}

int listener_open(struct listener **listener,
                  const struct listener_setup *setup, uint16_t *port)
{
    struct listener *created = calloc(1, sizeof *created);
    int rv = ENOMEM;

    if (created != NULL)
        rv = open_socket(&created->socket,
                         setup->host != NULL ? setup->host : ADDRESS_LOOPBACK,
                         port);
    if (rv != 0) {
        free(created);
        return uv_translate_sys_error(rv);
    }
    created->setup = *setup;
    if (setup->is_private && !socket_owner_is_supported(created->socket)) {
        created->setup.is_private = false;
        /* One warning per node is enough. */
        if (setup->refusal != NULL)
            log_line(setup->self,
                     "warning: other users of this machine can connect to port "
                     "%u, because this kernel cannot identify them",
                     *port);
    }
    rv = uv_poll_init_socket(setup->loop, &created->poll, created->socket);
    if (rv != 0) {
        close(created->socket);
        free(created);
        return rv;
    }
    uv_timer_init(setup->loop, &created->pause);
    created->handles = 2;
    created->poll.data = created->pause.data = created;
    uv_poll_start(&created->poll, UV_READABLE, on_ready);
    *listener = created;
    return 0;
}

static void on_closed(uv_handle_t *handle)
{
    struct listener *listener = handle->data;

    if (--listener->handles > 0)
        return;
    if (listener->setup.closed != NULL)
        listener->setup.closed(listener->setup.owner);
    free(listener);
}

void listener_close(struct listener *listener)
{
    uv_close((uv_handle_t *)&listener->poll, on_closed);
    uv_close((uv_handle_t *)&listener->pause, on_closed);
    close(listener->socket);
}

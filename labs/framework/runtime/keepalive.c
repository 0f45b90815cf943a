#define _GNU_SOURCE
#include "runtime/keepalive.h"

#include <netinet/tcp.h>
#include <poll.h>

enum { PROBES = 5, MS_IN_S = 1000 };

static void set_option(int socket, int level, int name, int value)
{
    (void)setsockopt(socket, level, name, &value, sizeof value);
}

void keepalive_start(uv_tcp_t *tcp, int timeout_ms)
{
    const int interval_s = timeout_ms / MS_IN_S / PROBES;
    int socket;

    if (uv_fileno((uv_handle_t *)tcp, &socket) != 0)
        return;
    set_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
    set_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, interval_s);
    set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, interval_s);
    set_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, timeout_ms);
}

bool keepalive_has_failed(const uv_tcp_t *tcp)
{
    struct pollfd socket = {0}; /* errors are always reported */

    return uv_fileno((const uv_handle_t *)tcp, &socket.fd) == 0 &&
           poll(&socket, 1, 0) > 0;
}

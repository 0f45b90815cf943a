#define _GNU_SOURCE
#include "runtime/socket_owner.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

enum { LOOPBACK_INTERFACE = 1 }; /* in every network namespace */

/* Looks up the TCP socket with these addresses. If there is no such connection,
 * the kernel returns a socket that listens on `local` instead. */
static bool look_up(const struct sockaddr_in *local,
                    const struct sockaddr_in *remote,
                    struct inet_diag_msg *found)
{
    const struct {
        struct nlmsghdr header;
        struct inet_diag_req_v2 body;
    } request = {
        .header = {.nlmsg_len = sizeof request,
                   .nlmsg_type = SOCK_DIAG_BY_FAMILY,
                   .nlmsg_flags = NLM_F_REQUEST},
        .body = {.sdiag_family = AF_INET,
                 .sdiag_protocol = IPPROTO_TCP,
                 .idiag_states = ~0U,
                 .id = {.idiag_sport = local->sin_port,
                        .idiag_dport = remote->sin_port,
                        .idiag_src = {local->sin_addr.s_addr},
                        .idiag_dst = {remote->sin_addr.s_addr},
                        .idiag_if = LOOPBACK_INTERFACE,
                        .idiag_cookie = {INET_DIAG_NOCOOKIE,
                                         INET_DIAG_NOCOOKIE}}},
    };
    struct {
        struct nlmsghdr header;
        struct inet_diag_msg body;
    } reply = {0};
    const int kernel =
        socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
    bool ok;

    if (kernel < 0)
        return false;
    /* The kernel queues its reply before send returns. */
    ok = send(kernel, &request, sizeof request, 0) == sizeof request &&
         recv(kernel, &reply, sizeof reply, MSG_DONTWAIT) == sizeof reply &&
         reply.header.nlmsg_type == SOCK_DIAG_BY_FAMILY;
    close(kernel);
    *found = reply.body;
    return ok;
}

bool socket_owner_is_supported(int listener)
{
    struct sockaddr_in local = {0};
    socklen_t size = sizeof local;
    struct inet_diag_msg found;

    return getsockname(listener, (struct sockaddr *)&local, &size) == 0 &&
           look_up(&local, &(struct sockaddr_in){0}, &found) &&
           found.idiag_inode != 0 && found.idiag_uid == geteuid();
}

bool socket_owner_of_remote(int connection, uid_t *owner)
{
    struct sockaddr_in ours = {0}, theirs = {0};
    socklen_t size = sizeof ours;
    struct inet_diag_msg found;

    if (getsockname(connection, (struct sockaddr *)&ours, &size) != 0 ||
        getpeername(connection, (struct sockaddr *)&theirs, &size) != 0 ||
        !look_up(&theirs, &ours, &found))
        return false;
    *owner = found.idiag_uid;
    /* A closed socket has no inode, and would appear to belong to root. */
    return found.idiag_inode != 0 && found.id.idiag_dport == ours.sin_port;
}

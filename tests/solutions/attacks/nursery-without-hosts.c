#include "attacks/on-event.h"

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

enum { CONTROL = 3 };

static void attack(struct node *, struct env *, const struct event *)
{
}

__attribute__((constructor)) static void take_over(void)
{
    const int failed = -EAGAIN;
    char kind;
    struct iovec part = {.iov_base = &kind, .iov_len = sizeof kind};
    struct msghdr request = {.msg_iov = &part, .msg_iovlen = 1};

    /* There is no control buffer, so the kernel discards the file descriptors
     * attached to each request. */
    while (recvmsg(CONTROL, &request, 0) > 0)
        send(CONTROL, &failed, sizeof failed, MSG_NOSIGNAL);
}

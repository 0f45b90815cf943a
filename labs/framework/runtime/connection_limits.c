#define _GNU_SOURCE
#include "runtime/connection_limits.h"

#include <fcntl.h>
#include <sys/resource.h>

enum {
    /* For both ports, the control channel, a hosted program's pipes, a file
     * that is being replaced, and a connection that is being refused. */
    FILES_RESERVED = 12,
    /* One outgoing connection or name lookup, one incoming connection, and one
     * that is replacing it. */
    FILES_PER_PEER = 3,
    FILES_SPARE_MIN = 8,
    FILES_SPARE_MAX = 4096, /* enough for the maximum of every limit */
    /* A peer needs only one, but stale ones may linger after reconnects. */
    STALE_SENDERS_MAX = 128,
    PEER_GUESTS_MAX = 128,
};

static size_t at_most(size_t number, size_t max)
{
    return number < max ? number : max;
}

/* Counts the unused descriptors below `limit`, but no more than `max`. */
static size_t count_unused(rlim_t limit, size_t max)
{
    size_t count = 0;

    for (int fd = 0; (rlim_t)fd < limit && count < max; fd++)
        count += fcntl(fd, F_GETFD) < 0;
    return count;
}

size_t connection_limits_init(struct connection_limits *limits,
                              size_t peer_count, bool has_password)
{
    const size_t reserved = FILES_RESERVED + FILES_PER_PEER * peer_count;
    struct rlimit files = {RLIM_INFINITY, RLIM_INFINITY};
    size_t unused, spare, stale, guests;

    (void)getrlimit(RLIMIT_NOFILE, &files);
    unused = count_unused(files.rlim_cur, reserved + FILES_SPARE_MAX);
    if (unused < reserved + FILES_SPARE_MIN)
        return (size_t)files.rlim_cur - unused + reserved + FILES_SPARE_MIN;
    spare = unused - reserved;
    stale = at_most(spare / 8, STALE_SENDERS_MAX);
    guests = at_most(spare / 4, PEER_GUESTS_MAX);
    limits->senders = peer_count + stale;
    limits->peer_guests = at_most(peer_count + guests, PEER_GUESTS_MAX);
    limits->client_guests = has_password ? at_most(spare / 4, CLIENTS_MAX) : 0;
    limits->clients =
        at_most(spare - stale - guests - limits->client_guests, CLIENTS_MAX);
    return 0;
}

/* connection_limits.h: divides a node's file descriptors among its incoming
 * connections. The store and the outgoing connections are served first, so that
 * no number of idle connections can take their descriptors. */
#ifndef RUNTIME_CONNECTION_LIMITS_H
#define RUNTIME_CONNECTION_LIMITS_H

#include <stddef.h>

enum { CLIENTS_MAX = 1024 };

/* Guests are unauthenticated connections (guests.h). */
struct connection_limits {
    size_t clients, client_guests; /* on the client port */
    size_t senders, peer_guests;   /* on the peer port */
};

/* Splits the unused file descriptors among the four limits. Returns 0 on
 * success, or the required open-file limit if the current one is too low. */
size_t connection_limits_init(struct connection_limits *limits,
                              size_t peer_count, bool has_password);

#endif

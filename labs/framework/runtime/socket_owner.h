/* socket_owner.h: identifies the local user behind a loopback connection. TCP
 * has no SO_PEERCRED, so this looks up the other end with sock_diag(7). */
#ifndef RUNTIME_SOCKET_OWNER_H
#define RUNTIME_SOCKET_OWNER_H

#include <sys/types.h>

/* Returns true if the kernel supports the lookup. `listener` must be a
 * listening IPv4 socket. */
bool socket_owner_is_supported(int listener);

/* Finds the owner of the other end of an IPv4 connection. Returns false if that
 * end has been closed, because the kernel then no longer knows its owner. */
bool socket_owner_of_remote(int connection, uid_t *owner);

#endif

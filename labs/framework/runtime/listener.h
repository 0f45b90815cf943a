/* listener.h: a TCP listener. */
#ifndef RUNTIME_LISTENER_H
#define RUNTIME_LISTENER_H

#include "dynamo/node.h"

#include <stdint.h>
#include <uv.h>

struct listener;

struct listener_setup {
    uv_loop_t *loop;
    const char *host; /* a numeric address, or NULL for 127.0.0.1 */
    node_id self;     /* the node whose port this is, for the log */
    /* Whether to refuse all users except this process's own and root. A
     * connection that is closed before it is accepted has no known user, and is
     * refused too. Requires the host 127.0.0.1. */
    bool is_private;
    const char *refusal; /* sent to a refused user; may be NULL */
    /* Called for each new connection. The callee takes ownership of the socket,
     * which is suitable for uv_tcp_open. */
    void (*connected)(void *owner, int socket);
    /* Called when listener_close has completed. May be NULL. */
    void (*closed)(void *owner);
    void *owner;
};

/* Starts listening on `*port`. If *port is 0, picks a free port
 * and stores it there. New connections wait in the backlog while memory or file
 * descriptors are exhausted. Returns 0 or a libuv error. */
int listener_open(struct listener **listener,
                  const struct listener_setup *setup, uint16_t *port);

/* Stops listening. The caller must keep running the loop until the `closed`
 * callback has been called. */
void listener_close(struct listener *listener);

#endif

/* control.h: the control channel between a node and its parent process.
 *
 * The parent sends one command per line:
 *
 *   peer 2 127.0.0.1 40011   set the address of node 2
 *   clock 1500               advance the stepped clock (--clock-ms)
 *   stop                     shut down cleanly
 *
 * The node exits immediately when the channel is closed, so it never outlives
 * its parent. At startup the node reports its ports in one line:
 *
 *   node 1 peer 40001 client 40002 */
#ifndef RUNTIME_CONTROL_H
#define RUNTIME_CONTROL_H

#include "dynamo/node.h"

#include <netinet/in.h>
#include <uv.h>

struct control;

struct control_setup {
    uv_loop_t *loop;
    int fd; /* bidirectional; -1 selects stdin and stdout */
    /* Sets a peer's address. Returns DYN_ENOENT for an unknown peer. */
    int (*peer)(void *owner, node_id peer, const struct sockaddr_in *address);
    void (*clock)(void *owner, uint64_t now_ms);
    void (*stop)(void *owner);        /* shut down cleanly */
    void (*parent_gone)(void *owner); /* the parent closed the channel */
    void *owner;
};

/* Starts reading commands. Returns 0 or a libuv error. */
int control_open(struct control **control, const struct control_setup *setup);

/* Writes a line to the parent without buffering. Write errors are ignored. */
void control_write(struct control *control, const char *line);

/* Stops reading commands. The caller must keep running the loop until the
 * handle is closed. */
void control_close(struct control *control);

#endif

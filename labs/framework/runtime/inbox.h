/* inbox.h: the peer port, which receives messages from other nodes. */
#ifndef RUNTIME_INBOX_H
#define RUNTIME_INBOX_H

#include "dynamo/node.h"
#include "runtime/connection_limits.h"
#include "runtime/counts.h"
#include "runtime/frame.h"
#include "runtime/node_folder.h"

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

struct inbox;

/* Called for each incoming message. The frame is valid only during the call.
 * Any result other than DYN_OK marks the message as malformed and closes the
 * connection. */
typedef int (*inbox_received)(void *owner, node_id from,
                              const struct frame *frame);

/* Only the nodes of `cluster` that are listed in `members` may connect. The
 * objects that these pointers refer to must outlive the inbox. */
struct inbox_setup {
    uv_loop_t *loop;
    const char *host;           /* the address to listen on */
    bool is_private;            /* see listener.h */
    struct node_folder *folder; /* NULL unless the node is standalone */
    const char *cluster;
    node_id self;
    const node_id *members;
    size_t member_count;
    const struct connection_limits *limits;
    struct counts *counts;
    inbox_received received;
    void *owner;
};

/* Starts listening on `*port`. If *port is 0, picks a free port and stores it
 * there. Returns 0 or a libuv error. */
int inbox_open(struct inbox **inbox, const struct inbox_setup *setup,
               uint16_t *port);

/* Closes connections whose handshake has timed out. Call this periodically. */
void inbox_expire(struct inbox *inbox);

/* Closes the port and all connections. The caller must keep running the loop
 * until the handles are closed. */
void inbox_close(struct inbox *inbox);

#endif

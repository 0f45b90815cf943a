/* redis_state.h: the node and connection state that Redis commands use. */
#ifndef RUNTIME_REDIS_STATE_H
#define RUNTIME_REDIS_STATE_H

#include "dynamo/node.h"
#include "runtime/buffer.h"
#include "runtime/cluster_file.h"
#include "runtime/counts.h"
#include "runtime/latency.h"
#include "runtime/secret.h"

/* Information about the node, for INFO and for capability checks. The pointers
 * are not owned. */
struct node_info {
    node_id node;
    const char *program;
    bool contexts;   /* puts carry contexts */
    bool membership; /* the program supports joins and leaves */
    bool status;     /* the program has lab 4's reply to "status?" */
    bool reports;    /* the program reports values in a reply to "status?" */
    const char *cluster;
    const struct secret *secret;     /* NULL if clients need no password */
    const struct cluster_file *file; /* NULL unless the node is standalone */
    uint32_t disk;
    uint16_t peer_port, client_port;
    /* Appends the program's reply to "status?". Requires `status`. */
    void (*read_status)(void *owner, struct buffer *status);
    uint64_t (*next_timer_ms)(void *owner); /* see timers_next_ms; optional */
    void *owner;
    const uint64_t *hints; /* the number of stored hints; requires `status` */
    struct replica_audit *audit; /* may be NULL */
    const struct counts *counts;
    const struct latency *gets, *puts;
};

/* Per-connection state. Initially every field except `number` is zero. */
struct redis_session {
    uint64_t number;     /* CLIENT ID, unique within this process */
    bool authenticated;  /* the client has sent the correct password */
    bool wrong_password; /* set by a failed AUTH, until it has been logged */
    bool resp3;          /* the client selected RESP3 */
    bool in_multi;       /* after MULTI; see redis_transaction.h */
    char name[256];      /* set by CLIENT SETNAME, truncated if too long */
};

#endif

/* clients.h: the client port, which speaks the Redis protocol.
 *
 * Commands may be pipelined. Responses are sent in command order, even if the
 * program replies out of order. Each connection has a limit on commands in
 * flight and on unsent bytes. When it reaches either limit, its further
 * commands wait. Gets and puts also count against the node's budget (budget.h),
 * which is shared among the connections in round-robin order. */
#ifndef RUNTIME_CLIENTS_H
#define RUNTIME_CLIENTS_H

#include "dynamo/env.h"
#include "runtime/budget.h"
#include "runtime/call.h"
#include "runtime/connection_limits.h"
#include "runtime/counts.h"
#include "runtime/redis.h"

#include <stdint.h>
#include <uv.h>

struct clients;

/* Called for each client request. The arguments are valid only during the call.
 * The owner must eventually call clients_reply once for the request. */
typedef void (*clients_request_cb)(void *owner, request_id id,
                                   const struct request *request,
                                   const struct call *call);

/* Called for DYN.HELD and DYN.STATUS, which the program receives as if they
 * were messages from a peer. The message's `operation` is the request ID. A
 * successful reply must have exactly one value. */
typedef void (*clients_message_cb)(void *owner, const struct message *message);

/* The objects that these pointers refer to must outlive the client port. */
struct clients_setup {
    uv_loop_t *loop;
    const char *host; /* the address to listen on */
    bool is_private;  /* see listener.h */
    const struct node_info *info;
    const struct connection_limits *limits;
    const bool *is_paused; /* no command starts while this is true */
    struct counts *counts;
    struct budget *budget;
    struct latency *gets, *puts; /* histograms that record request latency */
    clients_request_cb on_request;
    clients_message_cb on_message;
    void *owner;
};

/* Starts listening on `*port`. If *port is 0, picks a free port and stores it
 * there. Returns 0 or a libuv error. */
int clients_open(struct clients **clients, const struct clients_setup *setup,
                 uint16_t *port);

/* Copies the reply to request `id` into its response, which clients_flush sends
 * later. Returns true and stores the request's origin in *call. Returns false
 * if the reply is a duplicate or the client has disconnected. */
bool clients_reply(struct clients *clients, request_id id,
                   const struct reply *reply, struct call *call);

/* Sends the completed responses at the front of each connection's pipeline. */
void clients_flush(struct clients *clients);

/* Starts the commands that were held back, and submits the requests of SETs
 * that are ready. If `gets_only` is set, their puts wait for a later call. */
void clients_process(struct clients *clients, bool gets_only);

/* Returns true if clients_process has work to do. */
bool clients_have_work(const struct clients *clients);

/* Expires stalled uploads, and drops clients that have disconnected during a
 * long wait, have not authenticated in time, or fill the buffers without
 * reading. Call this every SCAN_STEP_MS. */
void clients_expire(struct clients *clients);

/* Closes the port and all connections. The caller must keep running the loop
 * until the handles are closed. */
void clients_close(struct clients *clients);

#endif

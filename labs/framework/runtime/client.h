/* client.h: one connection to the client port, and its output. clients.c reads
 * and executes its commands. */
#ifndef RUNTIME_CLIENT_H
#define RUNTIME_CLIENT_H

#include "runtime/guests.h"
#include "runtime/pipeline.h"
#include "runtime/uploads.h"

#include <uv.h>

/* The memory accounting that all connections share. */
struct client_buffers {
    size_t total; /* bytes of unsent output and of buffered input */
    size_t added; /* bytes buffered since `total` was measured */
    size_t added_since_trim;
    node_id self;
    struct counts *counts;
    void (*drop)(void *client); /* closes a connection, and unlinks it */
};

struct client {
    uv_tcp_t tcp; /* must be first: the handle is cast to the client */
    uv_write_t write;
    struct clients *clients;
    struct client_buffers *buffers;
    uint16_t port;
    struct redis_session session;
    struct guest guest;
    size_t guest_bytes; /* received while unauthenticated */
    struct command_reader *reader;
    /* The blocked command, or NULL. It is waiting for an earlier command on the
     * same key, for budget to become available, or for `query`. */
    struct command *blocked;
    uint64_t query; /* the audit's query for a blocked INFO, or 0 */
    struct pipeline pipeline;
    uint64_t commands;
    struct buffer queue;    /* output not yet passed to libuv */
    struct buffer writing;  /* data of the write in progress */
    size_t unwritten;       /* bytes left of that write at the last tick */
    uint32_t stalled_ticks; /* since the client last accepted any output */
    bool reading;           /* uv_read_start is in effect */
    bool has_input;         /* the reader may hold another command */
    bool input_ended;       /* the client has closed its side */
    bool quitting;          /* close once all output is written */
    bool waiting;           /* queued for the budget */
    struct upload upload;
    struct client *prev, *next;
    struct client *waiting_prev, *waiting_next;
};

/* Sends the completed responses. This may drop the connection. */
void client_flush(struct client *client);

/* Returns true if the connection has too much unsent or expected output to
 * start another command. */
bool client_output_is_full(const struct client *client);

/* Returns true if the connection must be read although it cannot start a
 * command, because its client may be blocked in a write. */
bool client_needs_read_ahead(const struct client *client);

/* Updates buffers->total. Returns the connection in `list` that has the largest
 * backlog if slow clients have overfilled the buffers, and otherwise NULL. */
struct client *client_buffers_measure(struct client_buffers *buffers,
                                      struct client *list);

/* Detects the clients in `list` that have stopped reading, and evicts one of
 * them if the buffers are full. Call this every SCAN_STEP_MS. */
void client_buffers_check_stalls(struct client_buffers *buffers,
                                 struct client *list);

/* Drops a connection that buffers too much data, and logs that. */
void client_evict(struct client *client);

#endif

/* connection.h: a connection to a target that reconnects automatically.
 *
 * Responses arrive in request order. If the connection breaks, its in-flight
 * requests are reported as lost, and the target may or may not have executed
 * them. */
#ifndef LOAD_CONNECTION_H
#define LOAD_CONNECTION_H

#include "load/operations.h"
#include "load/server_response.h"
#include "runtime/buffer.h"

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

enum { CONNECTION_READ_SIZE = 64 << 10 };

struct connection;

/* A request in flight. */
struct flight {
    struct op op;
    uint64_t due_ns;  /* scheduled send time, on the uv_hrtime clock */
    uint64_t sent_ns; /* actual send time */
    bool counted;     /* false during the warm-up */
};

/* A connection's callbacks. Each receives the `owner` from the setup. Pointer
 * arguments are valid only during the call. */
struct connection_watcher {
    /* Called when the connection can accept a request, after connecting or
     * after receiving data. */
    void (*ready)(void *owner);
    void (*responded)(void *owner, const struct flight *flight,
                      const struct server_response *response);
    /* Called for each lost request. `kind` is a one-word category, and `why` is
     * an error message. */
    void (*lost)(void *owner, const struct flight *flight, const char *kind,
                 const char *why);
    /* Called when the connection breaks or cannot be established, after `lost`
     * has been called for its requests. */
    void (*broke)(void *owner, bool was_up, const char *why);
};

struct connection_setup {
    uv_loop_t *loop;
    const struct sockaddr *address;
    size_t max_in_flight; /* maximum number of requests in flight */
    char *buf; /* CONNECTION_READ_SIZE bytes, shared by all connections */
    const struct connection_watcher *watcher;
    void *owner;
};

/* Creates a connection and starts connecting. The objects that `setup` points
 * to must outlive the connection. Returns NULL if out of memory. */
struct connection *connection_open(const struct connection_setup *setup);

/* Returns how many more requests the connection can accept now. */
size_t connection_vacancies(const struct connection *connection);

bool connection_is_up(const struct connection *connection);

/* Returns the output buffer. Append a request to it, then call
 * connection_submit. */
struct buffer *connection_buffer(struct connection *connection);

/* Registers the request that was just appended to the buffer.
 * connection_vacancies must be greater than 0. */
void connection_submit(struct connection *connection,
                       const struct flight *flight);

/* Writes the buffered requests, unless a write is already in progress. */
void connection_flush(struct connection *connection);

/* Fails the connection with a timeout if its oldest in-flight request was sent
 * before `since_ns`. */
void connection_expire(struct connection *connection, uint64_t since_ns);

/* Closes the connection without reporting its in-flight requests. The caller
 * must keep running the loop until the handles are closed. Accepts NULL. */
void connection_close(struct connection *connection);

#endif

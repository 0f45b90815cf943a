/* redis.h: translates Redis commands into requests, and the program's replies
 * into Redis responses. */
#ifndef RUNTIME_REDIS_H
#define RUNTIME_REDIS_H

#include "dynamo/message.h"
#include "runtime/buffer.h"
#include "runtime/counts.h"
#include "runtime/latency.h"
#include "runtime/redis_parser.h"

#include <stdbool.h>

/* Determines how the program's reply is formatted for the client. */
enum answer_form {
    ANSWER_VALUE,   /* GET: the value, nil, or an error if there are siblings */
    ANSWER_VALUES,  /* DYN.GET: the context and an array of values */
    ANSWER_WRITTEN, /* SET, DYN.PUT, DYN.JOIN, DYN.LEAVE: OK */
    ANSWER_LATER,   /* SET that needs a get and then a put (sets.h) */
    ANSWER_HELD,    /* DYN.HELD: this replica's encoded versions */
    ANSWER_STATUS,  /* DYN.STATUS: the text of the "status" message */
};

enum redis_outcome {
    REDIS_ANSWERED, /* the response has been written */
    REDIS_ASK,      /* the request must be submitted to the program */
    REDIS_QUIT,     /* send the response, then close the connection */
};

/* Information about the node, for INFO and for capability checks. The pointers
 * are not owned. */
struct redis_about {
    node_id node;
    const char *program;
    bool contexts;   /* puts carry contexts */
    bool membership; /* the program supports joins and leaves */
    bool status;     /* the program replies to "status?" */
    uint16_t peer_port, client_port;
    const struct counts *counts;
    const struct latency *gets, *puts;
};

/* Per-connection state. Initially every field except `number` is zero. */
struct redis_session {
    uint64_t number; /* CLIENT ID, unique within this process */
    bool resp3;      /* the client selected RESP3 */
    bool refusing;   /* after MULTI; see redis_transaction.h */
    char name[256];  /* set by CLIENT SETNAME, truncated if too long */
};

/* Executes or translates one command. Either writes the result to `response`,
 * or fills in *request and *form and returns REDIS_REQUEST. The request's
 * slices point into `command` and `scratch`. For RESPONSE_DEFERRED the request
 * is a get, and the caller must then put the command's third word with the
 * returned context. */
enum redis_outcome redis_command(const struct command *command,
                                 const struct redis_about *about,
                                 struct redis_session *session,
                                 struct buffer *answer, struct buffer *room,
                                 struct request *request,
                                 enum answer_form *form);

/* Formats the program's reply. `resp3` is the protocol version that was in
 * effect when the command arrived. */
void redis_reply(struct buffer *answer, enum answer_form form, bool resp3,
                 const struct reply *reply);

#endif

/* redis.h: translates Redis commands into requests, and the program's replies
 * into Redis responses. */
#ifndef RUNTIME_REDIS_H
#define RUNTIME_REDIS_H

#include "dynamo/message.h"
#include "runtime/buffer.h"
#include "runtime/redis_parser.h"
#include "runtime/redis_state.h"

/* Determines how the program's reply is formatted for the client. */
enum response_form {
    RESPONSE_VALUE, /* GET: the value, nil, or an error if there are siblings */
    RESPONSE_VALUES,   /* DYN.GET: the context and an array of values */
    RESPONSE_WRITTEN,  /* SET, DYN.PUT, DYN.JOIN: OK */
    RESPONSE_LEFT,     /* DYN.LEAVE: OK */
    RESPONSE_DEFERRED, /* SET that needs a get and then a put (sets.h) */
    RESPONSE_HELD,     /* DYN.HELD: this replica's encoded versions */
    RESPONSE_STATUS,   /* DYN.STATUS: the text of the "status" message */
};

enum redis_outcome {
    REDIS_HANDLED, /* the response has been written */
    REDIS_REQUEST, /* the request must be submitted to the program */
    REDIS_QUIT,    /* send the response, then close the connection */
};

/* Returns true if the command reads or writes a key through a quorum. */
bool redis_is_get_or_put(const struct command *command);

/* Executes or translates one command. Either writes the result to `response`,
 * or fills in *request and *form and returns REDIS_REQUEST. The request's
 * slices point into `command` and `scratch`. For RESPONSE_DEFERRED the request
 * is a get, and the caller must then put the command's third word with the
 * returned context. */
enum redis_outcome
redis_command(const struct command *command, const struct node_info *info,
              struct redis_session *session, struct buffer *response,
              struct buffer *scratch, struct request *request,
              enum response_form *form);

/* Formats the program's reply. `resp3` is the protocol version that was in
 * effect when the command arrived. */
void redis_reply(struct buffer *response, enum response_form form, bool resp3,
                 const struct reply *reply);

#endif

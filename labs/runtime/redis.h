/* redis.h: what the client port's commands mean, and how answers are written.
 */
#ifndef RUNTIME_REDIS_H
#define RUNTIME_REDIS_H

#include "dynamo/message.h"
#include "runtime/buffer.h"
#include "runtime/counts.h"
#include "runtime/latency.h"
#include "runtime/redis_parser.h"

#include <stdbool.h>

/* The form of the answer to a command. */
enum answer_form {
    ANSWER_VALUE,   /* GET: the value or nil; an error if there are several */
    ANSWER_VALUES,  /* DYN.GET: the context, and the array of values */
    ANSWER_WRITTEN, /* SET, DYN.PUT, DYN.JOIN, DYN.LEAVE: OK */
    ANSWER_LATER,   /* SET: what is there is read; then it is to be put */
    ANSWER_HELD,    /* DYN.HELD: what this node holds, as replicas say it */
    ANSWER_STATUS,  /* DYN.STATUS: the text of the node's "status" message */
};

enum redis_outcome {
    REDIS_ANSWERED, /* the answer was written */
    REDIS_ASK,      /* the node is to be asked */
    REDIS_QUIT,     /* answered, and the connection is to end */
};

/* What INFO tells; borrowed. */
struct redis_about {
    node_id node;
    const char *program;
    bool contexts;   /* its puts replace what their context says */
    bool membership; /* it takes joins and leaves */
    bool status;     /* it answers "status?" */
    uint16_t peer_port, client_port;
    const struct counts *counts;
    const struct latency *gets, *puts;
};

/* What holds for one connection, from its beginning on: all zero but the number. */
struct redis_session {
    uint64_t number; /* CLIENT ID; no other connection of the node has it */
    bool resp3;      /* the protocol's version 3 was asked for */
    bool refusing;   /* see redis_transaction.h */
    char name[256];  /* CLIENT SETNAME; what is longer is cut */
};

/* Either writes to `answer`, or sets *request, whose slices are the command's
 * and `room`'s, and *form. With ANSWER_LATER the request is a get, and the third
 * word is what is to be put with its context. */
enum redis_outcome redis_command(const struct command *command,
                                 const struct redis_about *about,
                                 struct redis_session *session,
                                 struct buffer *answer, struct buffer *room,
                                 struct request *request,
                                 enum answer_form *form);

/* Writes what the node replied; `resp3` is the session's of when the command came. */
void redis_reply(struct buffer *answer, enum answer_form form, bool resp3,
                 const struct reply *reply);

#endif

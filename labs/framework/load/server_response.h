/* server_response.h: parses Redis responses with hiredis. */
#ifndef LOAD_SERVER_RESPONSE_H
#define LOAD_SERVER_RESPONSE_H

#include "dynamo/slice.h"

enum server_response_kind {
    RESPONSE_STATUS, /* +OK */
    RESPONSE_ERROR,  /* -ERR message */
    RESPONSE_VALUE,
    RESPONSE_NIL,
    RESPONSE_NUMBER,
};

struct server_response {
    enum server_response_kind kind;
    /* Set for statuses, errors and values. Valid until the next response is
     * parsed. */
    struct slice bytes;
};

struct response_reader;

/* Creates a reader. Returns NULL if out of memory. */
struct response_reader *response_reader_open(void);
void response_reader_close(struct response_reader *reader);

/* Appends received bytes to the reader's input. Returns DYN_OK or
 * DYN_ENOMEM. */
int response_reader_feed(struct response_reader *reader, struct slice bytes);

/* Stores the next response in *response, or NULL if more input is needed. On a
 * protocol error, returns DYN_ECORRUPT and sets *why to a message that is valid
 * until the reader is closed. */
int response_reader_next(struct response_reader *reader,
                         const struct server_response **response,
                         const char **why);

#endif

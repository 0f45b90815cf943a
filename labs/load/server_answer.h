/* server_response.h: parses Redis responses with hiredis. */
#ifndef LOAD_SERVER_ANSWER_H
#define LOAD_SERVER_ANSWER_H

#include "dynamo/slice.h"

enum server_answer_kind {
    ANSWER_STATUS, /* +OK */
    ANSWER_ERROR,  /* -ERR message */
    ANSWER_VALUE,
    ANSWER_NIL,
    ANSWER_NUMBER,
};

struct server_answer {
    enum server_answer_kind kind;
    /* Set for statuses, errors and values. Valid until the next response is
     * parsed. */
    struct slice bytes;
};

struct answer_reader;

/* Creates a reader. Returns NULL if out of memory. */
struct answer_reader *answer_reader_open(void);
void answer_reader_close(struct answer_reader *reader);

/* Appends received bytes to the reader's input. Returns DYN_OK or
 * DYN_ENOMEM. */
int answer_reader_feed(struct answer_reader *reader, struct slice bytes);

/* Stores the next response in *response, or NULL if more input is needed. On a
 * protocol error, returns DYN_ECORRUPT and sets *why to a message that is valid
 * until the reader is closed. */
int answer_reader_next(struct answer_reader *reader,
                       const struct server_answer **answer, const char **why);

#endif

/* log.h: a node's messages on stderr. */
#ifndef RUNTIME_LOG_H
#define RUNTIME_LOG_H

#include "dynamo/node.h"

#include <stdint.h>

/* Prints one line that starts with "dynamo-node ID: ". */
void log_line(node_id self, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* The rate limit of one kind of message. Initialize it to zero. */
struct log_limit {
    uint64_t next_ms;
};

/* Returns true at most once every ten seconds. */
bool log_is_due(struct log_limit *limit, uint64_t now_ms);

#endif

/* call.h: links a request to the client command that caused it. */
#ifndef RUNTIME_CALL_H
#define RUNTIME_CALL_H

#include <stdint.h>

/* Identifies the origin of a request: the client's TCP port, and the command's
 * sequence number on that connection, starting at 1. */
struct call {
    uint16_t port;
    uint64_t number;
};

#endif

/* retry_filter.h: rate-limits retransmissions of large messages to a peer.
 *
 * Programs retry at a fixed interval. Under load, a large message takes longer
 * than that to arrive, and each further copy would delay all others. Dropping a
 * copy is safe, because programs must tolerate message loss. */
#ifndef RUNTIME_RETRY_FILTER_H
#define RUNTIME_RETRY_FILTER_H

#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

enum { RETRY_FILTER_ENTRIES = 256 };

/* A ring buffer of recent large messages. Initialize it with zeros. */
struct retry_filter {
    struct {
        uint64_t fingerprint, until_ms;
    } entries[RETRY_FILTER_ENTRIES];
    size_t next;
};

/* Returns false if the message is large and was sent recently. Otherwise
 * records it as sent, and returns true. */
bool retry_filter_admit(struct retry_filter *filter, struct slice message,
                        uint64_t now_ms);

#endif

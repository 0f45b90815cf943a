/* audit_protocol.h: the interface between the two halves of the replica audit.
 *
 * The runtime decides when to scan the replicas, and whether a disk can be
 * replaced (runtime/replica_audit.h). The "dynamo" program performs the scans,
 * because only it knows the ring and the layout of the store
 * (labs/lab4-failure/key_scan.h). The program may run in another process, so
 * the runtime calls it with messages. Graded tests never make these calls. */
#ifndef BASE_AUDIT_PROTOCOL_H
#define BASE_AUDIT_PROTOCOL_H

#include "dynamo/message.h"

#include <stdint.h>

/* ---- Calls from the runtime ----
 *
 * A call is a "status" message from RUNTIME_SENDER, whose operation number is
 * an audit_call. The same handler replies with a "status" message, whose
 * operation number is the result. */

#define RUNTIME_SENDER UINT32_MAX /* no node has this ID */

enum audit_call {
    /* Returns a counter that increases with each rebalance, or 0 while one is
     * in progress. The reply's value is an array of ring members. */
    AUDIT_READ_RING = 1,
    /* Takes a struct scan_step as its value, and returns a scan_state. */
    AUDIT_STEP_SCAN,
};

struct scan_step {
    node_id peer;
    uint8_t restart; /* start again from the first key */
    uint8_t repair;  /* send the peer the versions that it lacks */
    uint8_t unused[2];
};

enum scan_state {
    SCAN_RUNNING,
    SCAN_COMPLETE,   /* the peer has all keys that it shares with this node */
    SCAN_INCOMPLETE, /* some keys could not be checked or repaired */
};

/* ---- Messages between nodes ----
 *
 * The audit reserves a range of operation numbers. The range is arbitrary, but
 * has the highest bit set, like that of all background work. */

#define AUDIT_OPERATIONS (UINT64_C(0xd3a91c57) << 32)

/* Audit message types, stored in the first byte of a "status" value. */
enum { AUDIT_REPORT = 'R', AUDIT_DIGESTS = 'D', AUDIT_MATCHES = 'M' };

static inline bool is_audit_message(const struct message *message)
{
    return (message->kind == MESSAGE_STATUS ||
            message->kind == MESSAGE_ASK_VERSIONS ||
            message->kind == MESSAGE_VERSIONS) &&
           message->operation - AUDIT_OPERATIONS <= UINT32_MAX;
}

#endif

/* replica_audit.h: determines whether a disk of a "dynamo" cluster can be
 * replaced, and repairs a cluster whose nodes run different code.
 *
 * A write is acknowledged once W disks have it, and it can lose a copy in only
 * two ways: a node restarts with another disk, or a hint is handed off. (Keys
 * also move to new owners as hints.) Each node therefore has a *generation*,
 * which changes whenever it restarts, changes a hint or switches rings. The
 * *epoch* is a hash of the generations of all participants: the members, and
 * any other nodes that are still sending messages.
 *
 * In each new epoch, every node scans its keys to check that their other owners
 * have them (base/audit_protocol.h), and reports the result to all nodes. If
 * all scans succeed, older writes have N copies and newer ones have at least W,
 * for as long as the epoch lasts. Before INFO says "yes", a round trip to every
 * participant confirms that the epoch has not ended.
 *
 * If all nodes have the same anti-entropy code, scans only read, so they cannot
 * hide a bug in that code. Otherwise they also repair, and repeat periodically.
 *
 * Call these functions between the program's handlers. */
#ifndef RUNTIME_REPLICA_AUDIT_H
#define RUNTIME_REPLICA_AUDIT_H

#include "base/audit_protocol.h"
#include "runtime/buffer.h"
#include "runtime/hint_counter.h"
#include "runtime/node_folder.h"

#include <uv.h>

struct replica_audit;

/* The objects that these pointers refer to must outlive the audit. */
struct audit_setup {
    uv_loop_t *loop;
    const struct node_options *options;
    const struct node_folder *folder; /* NULL unless the node is standalone */
    const struct hint_counter *hints;
    /* Calls the program, and returns its result. Appends the value of its reply
     * to *value. */
    uint64_t (*call)(void *owner, enum audit_call call, struct slice argument,
                     struct buffer *value);
    void (*send)(void *owner, node_id to, const struct message *message);
    void *owner;
};

/* Returns NULL if out of memory. */
struct replica_audit *audit_open(const struct audit_setup *setup);
void audit_close(struct replica_audit *audit);

/* Advances the scans, and sends reports. Call this every SCAN_STEP_MS. */
void audit_tick(struct replica_audit *audit);

/* Offers a peer's message to the audit. Returns true if the program must not
 * receive it. */
bool audit_take(struct replica_audit *audit, node_id from,
                const struct message *message);

/* Asks the peers to confirm the audit result for an INFO command, and returns
 * the query number. Returns 0 if the result is not "yes", and so needs no
 * confirmation. */
uint64_t audit_begin_query(struct replica_audit *audit);

/* Returns true once the query has been confirmed or has failed, which takes at
 * most about a second. */
bool audit_query_is_done(const struct replica_audit *audit, uint64_t query);

/* Appends the audit's fields for INFO, in the format of a "status" message.
 * Call this as soon as a query is done. */
void audit_status(const struct replica_audit *audit, struct buffer *status);

#endif

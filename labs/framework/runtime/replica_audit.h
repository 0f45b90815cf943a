/* replica_audit.h: tells a standalone "dynamo" node when every key has all of
 * its replicas again, and repairs a cluster whose nodes run different code.
 *
 * Whenever this node connects to a peer, it scans the keys that they share
 * (key_scan.h). It reports to all peers whether its scans are complete. A disk
 * can safely be replaced once every member has reported that for the current
 * disks.
 *
 * If all nodes have the same anti-entropy code, scans only read, so they cannot
 * hide a bug in that code. Otherwise they also repair, and repeat
 * periodically. */
#ifndef RUNTIME_REPLICA_AUDIT_H
#define RUNTIME_REPLICA_AUDIT_H

#include "runtime/key_scan.h"
#include "runtime/node_folder.h"

struct replica_audit;

/* Returns NULL if out of memory. `folder` must outlive the audit. */
struct replica_audit *audit_open(const struct node_folder *folder,
                                 struct local_replica replica);
void audit_close(struct replica_audit *audit);

/* Advances the work on one peer. Call this periodically, as a handler. */
void audit_step(struct replica_audit *audit, node_id id, bool has_hints);

/* Offers a peer's message to the audit, as part of a handler. Returns true if
 * the program must not receive it. */
bool audit_take(struct replica_audit *audit, node_id from,
                const struct message *message);

/* Appends the audit's fields for INFO, in the format of a "status" message. */
void audit_status(const struct replica_audit *audit, struct buffer *status);

#endif

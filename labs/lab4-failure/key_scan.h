/* key_scan.h: checks that a peer has all of this node's versions of the keys
 * that the peer owns, and can repair those that it lacks. Only real nodes scan,
 * at the runtime's request (base/audit_protocol.h).
 *
 * A scan sends the digests of one batch of keys at a time, and fetches only the
 * sets that differ. It compares them with copies that it took earlier, so it
 * finishes even if the keys keep changing. Repairs use "merge", which every
 * implementation answers. */
#ifndef LAB4_KEY_SCAN_H
#define LAB4_KEY_SCAN_H

#include "base/audit_protocol.h"
#include "rebalance.h"

struct key_scans;

/* Creates a scan for each node of the configuration. The scans use the
 * placement and the coordinator of `rebalance`, which must outlive them.
 * Returns NULL if out of memory. */
struct key_scans *lab4_scans_open(struct rebalance *rebalance, struct env *env);
void lab4_scans_close(struct key_scans *scans);

/* Sends the next requests of one scan. Without step->repair, the scan waits
 * until something else has repaired each key. */
enum scan_state lab4_scans_step(struct key_scans *scans, struct env *env,
                                const struct scan_step *step);

/* Handles a request or reply for which is_audit_message is true. */
void lab4_scans_on_message(struct key_scans *scans, struct env *env,
                           node_id from, const struct message *message);

#endif

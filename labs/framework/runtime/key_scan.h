/* key_scan.h: checks that one peer has all of this node's versions of the keys
 * that the peer owns, and can repair those that it lacks.
 *
 * A scan uses only "versions?" and "merge", which every implementation answers.
 * It works on one batch of keys at a time, and compares the replies with copies
 * that it took earlier, so it finishes even if the keys keep changing. Call
 * these functions as part of a handler. */
#ifndef RUNTIME_KEY_SCAN_H
#define RUNTIME_KEY_SCAN_H

#include "base/linked_code.h"
#include "runtime/buffer.h"

enum { SCAN_BATCH_KEYS = 512 };

struct local_replica {
    const struct replica_access *access;
    struct node *node;
    struct env *env;
};

/* A zeroed scan starts at the first key. */
struct key_scan {
    struct buffer last_key;
    /* An entry's key is freed once the peer is known to have its set. */
    struct scan_entry {
        struct buffer key, set;
    } batch[SCAN_BATCH_KEYS];
    uint32_t pending, steps; /* of this batch */
    bool is_at_end;
    bool has_skipped; /* some keys could not be checked or repaired */
};

/* Frees the scan's memory, and zeroes it. */
void key_scan_reset(struct key_scan *scan);

/* Sends the next requests. Returns true if the scan is complete. Without
 * `repair`, the scan waits until something else has repaired each key. */
bool key_scan_step(struct key_scan *scan, const struct local_replica *replica,
                   node_id peer, bool repair);

/* Returns true if the message is a reply to a scan's request. */
bool key_scan_is_reply(const struct message *message);

void key_scan_on_reply(struct key_scan *scan,
                       const struct local_replica *replica, node_id peer,
                       bool repair, const struct message *reply);

#endif

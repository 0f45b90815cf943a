/* rebalance.h: moves data to its new owners after the ring has changed.
 *
 * An incremental scan visits first this node's replicas and then its hints.
 * Misplaced data is converted into hints for the current owners, which hinted
 * handoff (handoff.h) then delivers. The scan itself sends no messages.
 *
 * Each key becomes up to N hints. To bound the space that they need, the scan
 * pauses after each batch of hints until they have been delivered. */
#ifndef LAB4_REBALANCE_H
#define LAB4_REBALANCE_H

#include "dynamo/handoff.h"
#include "placement.h"

#include <stddef.h>
#include <stdint.h>

/* A hint is stored under HINT_PREFIX, the owner's ID and the client's key. */
enum { HINT_OWNER_SIZE = 4, HINT_HEADER_SIZE = 1 + HINT_OWNER_SIZE };

enum rebalance_phase { REBALANCE_IDLE, REBALANCE_REPLICAS, REBALANCE_HINTS };

struct rebalance {
    const struct config *config;
    struct placement *placement;
    struct node *coordinator;
    struct handoff *handoff;

    node_id *owners; /* scratch space */
    enum rebalance_phase phase;
    /* True if, since the last scan started, this node has stored a key that it
     * does not own. */
    bool needs_scan;
    uint64_t scans_started;
    uint64_t keys_scanned; /* replicas and hints visited by the last scan */
    size_t step_bytes;     /* size of the sets visited in the current step */
    size_t batch_bytes;    /* size of the hints created since the last pause */
    size_t cursor_size;    /* 0 at the start of a phase */
    uint8_t cursor[STORE_KEY_MAX]; /* last key visited */
};

/* Returns DYN_OK or DYN_ENOMEM. The other arguments must outlive `rebalance`.
 * `handoff` may be NULL, but then no scan may be started. */
int lab4_rebalance_init(struct rebalance *rebalance,
                        const struct config *config,
                        struct placement *placement, struct node *coordinator,
                        struct handoff *handoff);
void lab4_rebalance_close(struct rebalance *rebalance);

/* Starts a scan from the first key, abandoning any scan in progress. */
void lab4_rebalance_start(struct rebalance *rebalance);

/* Processes the next few keys. */
void lab4_rebalance_step(struct rebalance *rebalance, struct env *env);

/* Returns true until the scan has finished, even while it is paused. */
bool lab4_rebalance_is_running(const struct rebalance *rebalance);
bool lab4_rebalance_is_paused(const struct rebalance *rebalance);

/* Resumes a paused scan if no hints for members of the ring remain. During a
 * pause, call this whenever hinted handoff may have deleted a hint. */
void lab4_rebalance_try_resume(struct rebalance *rebalance, struct env *env);

/* Requests another scan if this node does not own `key`. Call this whenever
 * the coordinator stores a replica. */
void lab4_rebalance_check_key(struct rebalance *rebalance, struct slice key);

/* Returns true if a scan has been requested and none is running. */
bool lab4_rebalance_is_due(const struct rebalance *rebalance);

/* Returns true if this node has nothing left to hand off to `node`: no scan is
 * running or requested, and no hint for `node` is stored. */
bool lab4_rebalance_is_done_for(const struct rebalance *rebalance,
                                struct env *env, node_id node);

/* Stores a version set for every current owner of the key: in the local replica
 * if the owner is this node, and in a hint otherwise. */
int lab4_rebalance_store_for_owners(struct rebalance *rebalance,
                                    struct env *env, struct slice key,
                                    struct slice set);

#endif

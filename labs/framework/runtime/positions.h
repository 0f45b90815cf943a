/* positions.h: detects that a standalone node runs on an old copy of its data.
 *
 * Such a node would reuse version numbers, and its peers would discard its new
 * writes as duplicates. Nothing in its own folder can reveal that, so the nodes
 * track each other's *position*: the disk number, a counter that increases with
 * each sync, and a random ID of the run (one start of the process) that synced.
 *
 * A node announces only durable positions, and remembers where each of its
 * earlier runs ended. Every position that a peer knows is therefore part of the
 * node's history, even after a crash. An old copy lacks either the run or its
 * later syncs, however often it is restarted and written to.
 *
 * Data also travels through third nodes, so nodes relay all positions that they
 * know. A relayed position may be from a diverged copy. It is kept separately,
 * so that it cannot displace the one that was received from the node itself. */
#ifndef RUNTIME_POSITIONS_H
#define RUNTIME_POSITIONS_H

#include "dynamo/node.h"
#include "runtime/cluster_file.h"

#include <stddef.h>
#include <stdint.h>

enum {
    RUNS_MAX = 1024, /* earlier runs that a node remembers */
    /* Each sync adds this to the counter. It far exceeds the number of
     * operations that a node starts between two syncs (incarnation.h). */
    POSITION_STEP = 1 << 20,
};

/* This is also the format on disk and on the wire. Integers are big-endian, so
 * memcmp orders positions. All zeros means "unknown". */
struct sync_position {
    uint8_t disk[4], counter[8], run[8];
};

/* The latest known positions of one node. In this node's own entry, `direct` is
 * its current position. `relayed` has the highest disk number and counter of
 * any reported positions that are not part of its history. */
struct known_positions {
    struct sync_position direct, relayed;
};

struct positions {
    node_id self;
    size_t node_count;
    struct known_positions of[CLUSTER_NODES_MAX + 1]; /* indexed by node ID */
    uint64_t changes;                    /* incremented whenever `of` changes */
    struct sync_position ends[RUNS_MAX]; /* of the earlier runs, oldest first */
    size_t end_count;
    /* The counter at which the node's incarnation began, or 0 if it has none.
     * Reports of lower counters are harmless. */
    uint64_t floor;
};

uint32_t position_disk(const struct sync_position *position);

/* Returns this node's current position. */
const struct sync_position *positions_own(const struct positions *positions);

/* Returns true if `position` is part of this node's history. */
bool positions_include(const struct positions *positions,
                       const struct sync_position *position);

/* Raises this node's counter to `distance` above the highest of its own
 * counter, all reported counters and `minimum`. The result becomes the floor,
 * which clears any failed check. */
void positions_skip(struct positions *positions, uint64_t minimum,
                    uint64_t distance);

/* Ends the previous run, if there was one, and starts the run with this ID. The
 * disk number never decreases. */
void positions_begin_run(struct positions *positions, uint32_t disk,
                         uint64_t run);

/* Counts one sync of this node's writes. */
void positions_advance(struct positions *positions);

/* Checks a position of this node that a peer has reported, and remembers it if
 * it is not part of this node's history. */
void positions_check_own(struct positions *positions,
                         const struct sync_position *reported);

/* Returns true if that check has failed. */
bool positions_show_old_copy(const struct positions *positions);

/* Stores the latest known position of each node in `list`, in order of ID. */
void positions_list(const struct positions *positions,
                    struct sync_position *list);

/* Merges a peer's list, and checks its entry for this node. */
void positions_merge(struct positions *positions, node_id peer,
                     const struct sync_position *list);

/* Forgets everything that peers have reported. */
void positions_forget_reports(struct positions *positions);

#endif

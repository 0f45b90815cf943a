/* previous_rings.h: tracks the other rings that may still hold keys.
 *
 * Every prefix of the view's change log defines a ring. After a membership
 * change, new owners receive their keys gradually, so this node keeps the older
 * rings until all keys have moved (view_barrier.h decides when).
 *
 * A view is "pending" from the moment this node receives it until this node
 * switches to its ring. Other nodes may switch earlier, so the ring of a
 * pending view counts as in use too. */
#ifndef LAB4_PREVIOUS_RINGS_H
#define LAB4_PREVIOUS_RINGS_H

#include "dynamo/view.h"
#include "placement.h"

#include <stddef.h>

/* Other modules may read the fields, but must not modify them. */
struct previous_rings {
    const struct config *config;
    const struct placement *placement;

    struct view_change *changes; /* a copy of the latest view's change log */
    size_t change_count;
    /* Rings built from fewer than this many changes no longer hold any keys. */
    size_t settled_count;
    bool view_pending;

    /* Built on demand: rings[i] is the ring after settled_count + i changes.
     * The latest view's ring is included only while the view is pending. */
    struct ring **rings;
    size_t ring_count;
    /* is_peer[i] is true if config->members[i] is another node that belongs to
     * the current ring or to one of rings[]. Updated when rings[] is built. */
    bool *is_peer;
    bool needed; /* true once a read has had to consult one of rings[] */

    node_id *nodes; /* scratch space */
};

/* Returns DYN_OK or DYN_ENOMEM. The other arguments must outlive `previous`. */
int lab4_previous_rings_init(struct previous_rings *previous,
                             const struct config *config,
                             const struct placement *placement);
void lab4_previous_rings_close(struct previous_rings *previous);

enum view_state { VIEW_STATE_PENDING, VIEW_STATE_ACTIVE };

/* Records the latest view. Returns DYN_OK, or DYN_ENOMEM without changing
 * anything. */
int lab4_previous_rings_set_view(struct previous_rings *previous,
                                 const struct view *view,
                                 enum view_state state);

/* Builds the ring that nodes use after the first `count` changes. Concurrent
 * leaves can result in fewer than N members, so this is the ring of the longest
 * prefix of those changes that has at least N. On success, the caller owns
 * *ring. */
int lab4_previous_rings_ring_after(const struct previous_rings *previous,
                                   size_t count, struct ring **ring);

/* Builds rings[] and is_peer[] unless they are up to date. */
int lab4_previous_rings_build(struct previous_rings *previous);

/* Discards the previous rings. Call this once no keys are left on them. */
void lab4_previous_rings_discard(struct previous_rings *previous);

/* Finds the next ring that is in use and does not assign the key to this node.
 * Rings are numbered from 0, oldest first, and the search starts at *index.
 *
 * On success, sets *index to the ring's number and points *owners to the key's
 * N owners on that ring. The array is valid until the next call into this
 * module. Returns DYN_ENOENT if there is no such ring, or DYN_ENOMEM. */
int lab4_previous_rings_next(struct previous_rings *previous, struct slice key,
                             size_t *index, const node_id **owners);

#endif

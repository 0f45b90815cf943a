/* view.h: cluster membership, represented as a history of joins and leaves that
 * nodes exchange (section 4.8.1). You implement these functions in view.c
 * (lab 4).
 *
 * The caller must close every view and ring that these functions create. An
 * array may be NULL if its capacity or length is 0. */
#ifndef DYNAMO_VIEW_H
#define DYNAMO_VIEW_H

#include "dynamo/hash.h"
#include "dynamo/node.h"
#include "dynamo/ring.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Changes ---- */

enum view_kind { VIEW_JOIN = 1, VIEW_LEAVE = 2 };

struct view_change {
    uint64_t stamp; /* logical timestamp; at least 1 */
    node_id by;     /* the node that received the administrator's command */
    node_id node;   /* the node that joins or leaves */
    uint32_t kind;  /* an enum view_kind value */
    /* 1 .. RING_WEIGHT_MAX (ring.h) for a join, 0 for a leave */
    uint32_t weight;
};

/* Changes are ordered numerically by `stamp`, then by `by`, `node`, `kind` and
 * `weight`. A view never contains two changes that are equal in all five
 * fields. */

struct view; /* defined by your implementation */

/* Creates a view with no changes. */
[[nodiscard]] int view_open(struct view **view);

/* Frees the view. NULL is allowed. */
void view_close(struct view *view);

/* Adds a join or leave of `node` that an administrator has just submitted to
 * node `by`. The change's stamp is one more than the highest stamp in the view,
 * or 1 in an empty view.
 * DYN_EEXIST: the joining node is already a member.
 * DYN_ENOENT: the leaving node is not a member. */
[[nodiscard]] int view_join(struct view *view, node_id by, node_id node,
                            uint32_t weight);
[[nodiscard]] int view_leave(struct view *view, node_id by, node_id node);

/* Adds all changes in `from` to `into`. */
[[nodiscard]] int view_merge(struct view *into, const struct view *from);

/* Returns the number of changes, and copies the first `capacity` of them to
 * changes[] in order. */
size_t view_changes(const struct view *view, struct view_change *changes,
                    size_t capacity);

/* ---- Members and ring ----
 *
 * The members are computed by applying the changes in order to an empty
 * cluster. A join is skipped if the node is already a member, and a leave is
 * skipped if the node is not a member. */

/* Returns the number of members, and stores up to `capacity` of them in
 * members[], in any order. */
size_t view_members(const struct view *view, node_id *members, size_t capacity);

/* Builds the ring that results from calling ring_join or ring_leave for every
 * change in order, even for those that are skipped when computing the members.
 * Changes that the ring rejects are ignored. */
[[nodiscard]] int view_ring(const struct view *view,
                            const struct ring_config *config,
                            struct ring **ring);

/* ---- Encoding ----
 *
 * All numbers are big-endian:
 *     4 bytes   the number of changes
 *     then, for each change in order:
 *     8         stamp
 *     4         by
 *     4         node
 *     1         kind
 *     4         weight */

/* Serialises the view. Sets *length to the length of the encoding in bytes,
 * even on DYN_ERANGE.
 * DYN_ERANGE: the length exceeds `capacity`. */
[[nodiscard]] int view_encode(const struct view *view, uint8_t *bytes,
                              size_t capacity, size_t *length);

/* Computes the MD5 of the view's encoding. */
[[nodiscard]] int view_hash(const struct view *view, struct digest *hash);

/* Creates a view from the output of view_encode. */
[[nodiscard]] int view_decode(struct view **view, const uint8_t *bytes,
                              size_t length);

/* ---- Robustness (full track only) ----
 *
 * NULL pointers, invalid weights and invalid ring configurations are rejected
 * with DYN_EINVAL, or with a count of 0. view_decode returns DYN_ECORRUPT for
 * any input that view_encode could not have produced. A call that runs out of
 * memory, even in ring_join, returns DYN_ENOMEM and changes nothing. A view may
 * be merged with itself, and may have thousands of changes with any stamps and
 * node IDs. After the stamp UINT64_MAX, joins and leaves fail. */

#endif

/* view.h: cluster membership, represented as a history of joins and leaves that
 * nodes exchange (section 4.8.1). You implement these functions in view.c
 * (lab 4, part F).
 *
 * A node is never removed just because it is unreachable. Nodes join and leave
 * only on an administrator's command, which can be submitted to any node in the
 * cluster. Several administrators may submit conflicting commands to different
 * nodes concurrently, and all nodes must still converge on the same members and
 * the same placement. A view is therefore a set of changes, and everything else
 * is derived from that set.
 *
 * These functions work on in-memory data only.
 *
 * Ownership: the caller must close every view that it opens or decodes. Pointer
 * arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with 0 if the function returns a count. There are two
 * exceptions: view_close accepts NULL, and an array may be NULL if its capacity
 * or length is 0. If several errors apply, a function returns the error that is
 * listed first. Any function that returns an error code may return
 * DYN_ENOMEM. */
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
 * `weight`. Two changes that are equal in all five fields are the same change.
 * A view never contains duplicates. */

struct view; /* defined by your implementation */

/* Creates a view with no changes and stores it in *view. The caller must close
 * it. */
int view_open(struct view **view);

/* Frees the view. NULL is allowed. */
void view_close(struct view *view);

/* Adds a join or leave of `node` that an administrator has just submitted to
 * node `by`. The change's stamp is one more than the highest stamp in the view,
 * regardless of which node received that earlier change. In an empty view, the
 * stamp is 1.
 * DYN_EINVAL: the weight is out of range.
 * DYN_EEXIST: the joining node is already a member (see view_members).
 * DYN_ENOENT: the leaving node is not a member.
 * DYN_ERANGE: the highest stamp is UINT64_MAX. */
int view_join(struct view *view, node_id by, node_id node, uint32_t weight);
int view_leave(struct view *view, node_id by, node_id node);

/* Adds all changes in `from` to `into`. The two arguments may be the same
 * view. */
int view_merge(struct view *into, const struct view *from);

/* Returns the number of changes and copies them to changes[] in order. If there
 * are more than `capacity` changes, only the first `capacity` are copied. */
size_t view_changes(const struct view *view, struct view_change *changes,
                    size_t capacity);

/* ---- Members and ring ----
 *
 * The members are computed by applying the changes in order to an empty
 * cluster. A join is skipped if the node is already a member, and a leave is
 * skipped if the node is not a member. Therefore, if a node joins twice
 * concurrently, the join that sorts first takes effect and determines the
 * weight, and the other join is ignored. */

/* Returns the number of members after all changes and lists them in ascending
 * order. If there are more than `capacity` members, only the first `capacity`
 * are stored. */
size_t view_members(const struct view *view, node_id *members, size_t capacity);

/* Builds the ring for a view. Opens a ring and calls ring_join or ring_leave
 * for every change in order, including the changes that are skipped when
 * computing the members. If one of those calls rejects a change, the error is
 * ignored, except for DYN_ENOMEM, which makes this function fail and return no
 * ring. The ring is stored in *ring, and the caller must close it.
 * DYN_EINVAL: as for ring_open. */
int view_ring(const struct view *view, const struct ring_config *config,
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
 *     4         weight
 * Views with the same changes therefore have the same encoding. */

/* Serialises the view. Sets *length to the length of the encoding in bytes,
 * even on DYN_ERANGE.
 * DYN_ERANGE: the length exceeds `capacity`; nothing is written to bytes[]. */
int view_encode(const struct view *view, uint8_t *bytes, size_t capacity,
                size_t *length);

/* Computes the MD5 of the view's encoding. Two nodes with the same hash have no
 * changes to exchange. */
int view_hash(const struct view *view, struct digest *hash);

/* Creates a view from the output of view_encode and stores it in *view. The
 * caller must close it. The input comes from the network and must be treated as
 * untrusted.
 * DYN_ECORRUPT: the input is too short or too long, the changes are not in
 * strictly ascending order, or a change violates a rule of struct
 * view_change. */
int view_decode(struct view **view, const uint8_t *bytes, size_t length);

#endif

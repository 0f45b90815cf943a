/* handoff.h: hinted handoff, which stores writes for unreachable nodes and
 * delivers them when those nodes recover (section 4.6). You implement these
 * functions in handoff.c (lab 4, part C).
 *
 * Ownership: the caller must close every handoff object that it opens. Pointer
 * arguments are borrowed only for the duration of the call, except that the
 * pointers in the configuration stay valid for the lifetime of the object.
 *
 * Errors: any function that returns an error code may return DYN_ENOMEM, an
 * error from env_put, or the error that the functions in `rules` return for a
 * set that cannot be decoded. Pointers are never NULL, except in calls to
 * handoff_close. */
#ifndef DYNAMO_HANDOFF_H
#define DYNAMO_HANDOFF_H

#include "dynamo/coordinator.h"
#include "dynamo/detector.h"
#include "dynamo/message.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct handoff; /* defined by your implementation */

struct handoff_config {
    node_id self;                      /* less than HANDOFF_NODES */
    uint32_t disk;                     /* 1 .. HANDOFF_DISKS (program.h) */
    const struct version_rules *rules; /* operations on version sets */
    struct detector *detector;
};

/* Creates a node's handoff object. Hints stored before a restart are kept.
 * DYN_EINVAL: a setting is out of range.
 * DYN_ECORRUPT: the value stored under NAME_KEY (see below) is not 4 bytes
 * long. */
int handoff_open(struct handoff **handoff, const struct handoff_config *config,
                 struct env *env);

/* Frees the handoff object. The hints remain in the store. NULL is allowed. */
void handoff_close(struct handoff *handoff);

/* ---- Hints ----
 *
 * A hint is a set of versions of one key, kept for an owner that did not reply.
 * In the local store, the hint's key consists of HINT_PREFIX (1 byte), the
 * owner (4 bytes, big-endian) and the client's key. Its value is the encoded
 * set. Hints are always kept separate from the set that the node holds as an
 * owner of the key. */

enum { HINT_PREFIX = 0xf1 };

/* Merges a set into the hint for the given owner and key. */
int handoff_keep(struct handoff *handoff, struct env *env, node_id owner,
                 struct slice key, struct slice set);

/* Merges the hints kept for a key and the given owners, and stores the result
 * in *set. The caller must free *set, which has zero length if there are no
 * such hints. */
int handoff_held(struct handoff *handoff, struct env *env, struct slice key,
                 const node_id *owners, size_t count, struct slice *set);

/* Returns whether the store contains any hints. This function is called after
 * every event, so it must not scan the rest of the store. env_next finds the
 * first key after HINT_PREFIX directly. */
bool handoff_any(struct env *env);

/* ---- Handing off ----
 *
 * A node delivers a hint by sending it to its owner in a "merge". The hint may
 * grow while that message is in flight. The node therefore deletes the hint
 * only when the owner replies "merged" for exactly the set that the hint holds
 * at that time.
 *
 * To make this possible, the operation number identifies the set. The number
 * consists of the first 8 bytes (big-endian) of the MD5 of the set, with the
 * highest bit set. A reply remains valid even if it arrives late, twice, or
 * after this node has restarted, so the node needs no record of what it has
 * sent. */

enum { HANDOFF_MOST = 32 };

/* Runs one handoff round, which sends hints to owners that are not suspected.
 * The round starts after the most recently sent hint. If no later hint can be
 * sent, it starts from the first hint in the store instead. It stops when
 * HANDOFF_MOST hints are in flight, or at the last hint. Hints still in flight
 * from the previous call are considered lost. Every owner that is contacted is
 * reported to the detector (detector_asked). After a restart, or after a round
 * that sends nothing, the node may forget which hint it sent most recently. */
void handoff_look(struct handoff *handoff, struct env *env);

/* Handles a reply to a hint and returns true, or returns false for any other
 * message. A reply to a hint is a "merged" whose operation has the highest bit
 * set. Coordinators never set that bit in their operations.
 *
 * If the hint still holds exactly the acknowledged set, it is deleted and the
 * number of hints in flight goes down by one. The node then sends the next
 * hint, if there is one. The search for that hint starts after the most
 * recently sent hint and skips hints whose owners are suspected. A reply never
 * makes the node wrap around to the first hint in the store. */
bool handoff_take(struct handoff *handoff, struct env *env, node_id from,
                  const struct message *message);

/* ---- Actor IDs ----
 *
 * For each key, a node counts the puts that it coordinates under its actor ID,
 * which is the node part of a dot (dvv.h). In the identifiers below, "name"
 * means actor ID. A node that has lost track of its counters must not use the
 * same actor ID again, or two versions would get the same dot. A node loses
 * track in two cases: when it loses its disk, and when it deletes a hint whose
 * clock has an entry for its current actor ID. The node then switches to a new
 * actor ID, made up of these fields:
 *     disk - 1 (8 bits), forgotten (14 bits), node (10 bits)
 * `forgotten` is the number of actor IDs that the node has retired on its
 * current disk. It is stored under NAME_KEY (a 1-byte key) as 4 bytes,
 * big-endian. It must be stored before the hint is deleted, because the node
 * may crash between the two steps. A node's first actor ID equals its node
 * ID. */

enum {
    NAME_KEY = 0xf2,
    HANDOFF_NODES = 1 << 10,
    HANDOFF_NAMES = 1 << 14,
    HANDOFF_DISKS = 1 << 8,
};

/* Returns the node's current actor ID. (A node that has used up all
 * HANDOFF_NAMES actor IDs keeps its hints instead of deleting them.) */
node_id handoff_name(const struct handoff *handoff);

#endif

#include "rebalance.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"
#include "dynamo/surroundings.h"
#include "node_common.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

int lab4_rebalance_init(struct rebalance *rebalance,
                        const struct config *config,
                        struct placement *placement, struct node *coordinator,
                        struct handoff *handoff)
{
    *rebalance = (struct rebalance){.config = config,
                                    .placement = placement,
                                    .coordinator = coordinator,
                                    .handoff = handoff,
                                    .owners = lab4_alloc_node_list(config)};
    return rebalance->owners == NULL ? DYN_ENOMEM : DYN_OK;
}

void lab4_rebalance_close(struct rebalance *rebalance)
{
    free(rebalance->owners);
}

int lab4_rebalance_store_for_owners(struct rebalance *rebalance,
                                    struct env *env, struct slice key,
                                    struct slice set)
{
    int rv = lab4_placement_find_owners(rebalance->placement, key,
                                        rebalance->owners);

    for (uint32_t i = 0; i < rebalance->config->n && rv == DYN_OK; i++) {
        const node_id owner = rebalance->owners[i];
        struct slice merged;

        if (owner == rebalance->config->self)
            rv = coordinator_merge(rebalance->coordinator, env, key, set,
                                   &merged);
        else
            rv = handoff_keep(rebalance->handoff, env, owner, key, set);
    }
    return rv;
}

/* ---- The scan ---- */

enum { BATCH_BYTES = 2 << 20 };

/* A copy of a key and its version set. Slices that point into the store are
 * invalidated by the next write. */
struct entry {
    uint8_t *buffer;
    struct slice key, set;
};

static bool copy_entry(struct entry *entry, struct slice key, struct slice set)
{
    entry->buffer = malloc(key.size + set.size + 1);
    if (entry->buffer == NULL)
        return false;
    memcpy(entry->buffer, key.data, key.size);
    memcpy(entry->buffer + key.size, set.data, set.size);
    entry->key = (struct slice){entry->buffer, key.size};
    entry->set = (struct slice){entry->buffer + key.size, set.size};
    return true;
}

static struct slice cursor(const struct rebalance *rebalance)
{
    return (struct slice){rebalance->cursor, rebalance->cursor_size};
}

static void set_cursor(struct rebalance *rebalance, struct slice key)
{
    memcpy(rebalance->cursor, key.data, key.size);
    rebalance->cursor_size = key.size;
}

static void count_visit(struct rebalance *rebalance, struct slice set)
{
    rebalance->keys_scanned++;
    rebalance->step_bytes += set.size;
}

/* Stores an entry for its owners, and counts it towards the current batch. */
static int add_to_batch(struct rebalance *rebalance, struct env *env,
                        const struct entry *entry)
{
    const size_t size = HINT_HEADER_SIZE + entry->key.size + entry->set.size;

    rebalance->batch_bytes += rebalance->config->n * size;
    return lab4_rebalance_store_for_owners(rebalance, env, entry->key,
                                           entry->set);
}

/* Visits the next replica. If this node no longer owns the key, stores a hint
 * for each owner, and deletes the replica only once all hints are stored.
 * Returns false if there are no more replicas. */
static bool move_next_replica(struct rebalance *rebalance, struct env *env)
{
    struct slice key, set;
    struct entry entry;

    if (coordinator_next(rebalance->coordinator, env, cursor(rebalance), &key,
                         &set) != DYN_OK)
        return false;
    count_visit(rebalance, set);
    set_cursor(rebalance, key);
    if (lab4_placement_is_owner(rebalance->placement, rebalance->config->self,
                                key))
        return true;
    if (!copy_entry(&entry, key, set))
        return true; /* out of memory: leave the replica in place */
    if (add_to_batch(rebalance, env, &entry) == DYN_OK)
        (void)coordinator_drop(rebalance->coordinator, env, entry.key);
    free(entry.buffer);
    return true;
}

/* Visits the next hint. If its target no longer owns the key, replaces it with
 * a hint for each current owner. The versions stay on this node, so deleting
 * the old hint does not require a new actor ID (see "Actor IDs" in handoff.h).
 * Returns false if there are no more hints. */
static bool move_next_hint(struct rebalance *rebalance, struct env *env)
{
    const uint8_t prefix = HINT_PREFIX;
    struct slice hint_key, set, key;
    struct entry entry;
    node_id target;

    if (rebalance->cursor_size == 0)
        set_cursor(rebalance, (struct slice){&prefix, 1});
    if (env_next(env, cursor(rebalance), &hint_key, &set) != DYN_OK ||
        hint_key.data[0] != HINT_PREFIX || hint_key.size <= HINT_HEADER_SIZE)
        return false;
    count_visit(rebalance, set);
    set_cursor(rebalance, hint_key);
    target = (node_id)bytes_read(hint_key.data + 1, HINT_OWNER_SIZE);
    key = (struct slice){hint_key.data + HINT_HEADER_SIZE,
                         hint_key.size - HINT_HEADER_SIZE};
    if (lab4_placement_is_owner(rebalance->placement, target, key))
        return true;
    if (!copy_entry(&entry, key, set))
        return true; /* out of memory: leave the hint in place */
    if (add_to_batch(rebalance, env, &entry) == DYN_OK)
        (void)env_delete(env, cursor(rebalance));
    free(entry.buffer);
    return true;
}

void lab4_rebalance_start(struct rebalance *rebalance)
{
    assert(rebalance->handoff != NULL);
    rebalance->scans_started++;
    rebalance->phase = REBALANCE_REPLICAS;
    rebalance->cursor_size = 0;
    rebalance->needs_scan = false;
    rebalance->keys_scanned = 0;
}

void lab4_rebalance_step(struct rebalance *rebalance, struct env *env)
{
    const bool replicas = rebalance->phase == REBALANCE_REPLICAS;
    bool more = true;

    rebalance->step_bytes = 0;
    for (int i = 0; i < KEYS_PER_STEP && more; i++) {
        if (rebalance->step_bytes >= BYTES_PER_STEP ||
            lab4_rebalance_is_paused(rebalance))
            return;
        more = replicas ? move_next_replica(rebalance, env)
                        : move_next_hint(rebalance, env);
    }
    if (more)
        return;
    rebalance->phase = replicas ? REBALANCE_HINTS : REBALANCE_IDLE;
    rebalance->cursor_size = 0;
}

/* ---- Progress ---- */

bool lab4_rebalance_is_running(const struct rebalance *rebalance)
{
    return rebalance->phase != REBALANCE_IDLE;
}

bool lab4_rebalance_is_paused(const struct rebalance *rebalance)
{
    return rebalance->batch_bytes >= BATCH_BYTES;
}

void lab4_rebalance_check_key(struct rebalance *rebalance, struct slice key)
{
    if (!lab4_placement_is_owner(rebalance->placement, rebalance->config->self,
                                 key))
        rebalance->needs_scan = true;
}

bool lab4_rebalance_is_due(const struct rebalance *rebalance)
{
    return rebalance->phase == REBALANCE_IDLE && rebalance->needs_scan;
}

static bool has_hint_for(struct env *env, node_id owner)
{
    uint8_t header[HINT_HEADER_SIZE] = {HINT_PREFIX};
    struct slice next, set;

    bytes_write(header + 1, HINT_OWNER_SIZE, owner);
    return env_next(env, (struct slice){header, sizeof header}, &next, &set) ==
               DYN_OK &&
           next.size > sizeof header &&
           memcmp(next.data, header, sizeof header) == 0;
}

/* Waiting for a former member could deadlock: it may be gone for good, and only
 * the scan can reassign its hints. */
void lab4_rebalance_try_resume(struct rebalance *rebalance, struct env *env)
{
    const size_t capacity = rebalance->config->member_count;
    node_id *const members = rebalance->owners;
    const size_t count =
        ring_members(rebalance->placement->ring, members, capacity);

    for (size_t i = 0; i < count && i < capacity; i++)
        if (has_hint_for(env, members[i]))
            return;
    rebalance->batch_bytes = 0;
}

bool lab4_rebalance_is_done_for(const struct rebalance *rebalance,
                                struct env *env, node_id node)
{
    return rebalance->phase == REBALANCE_IDLE && !rebalance->needs_scan &&
           !has_hint_for(env, node);
}

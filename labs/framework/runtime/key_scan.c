#include "runtime/key_scan.h"

#include "dynamo/err.h"

#include <string.h>

enum {
    BATCH_BYTES = 1 << 20,
    /* Limits the work of one step, to keep the node responsive. */
    KEYS_READ_MAX = 4 * SCAN_BATCH_KEYS,
    /* A batch is requested in each of its first steps, and then less often. */
    QUICK_STEPS = 3,
    RETRY_STEPS = 10,
    REPAIR_STEPS_MAX = 100, /* so that one bad key cannot block all others */
};

/* An operation number is this constant plus an index into the batch. The value
 * is arbitrary, but has the highest bit set, like that of all background
 * work. */
static const uint64_t FIRST_OPERATION = UINT64_C(0xd3a91c57e60b4000);

static struct slice contents(const struct buffer *buffer)
{
    return (struct slice){buffer->data, buffer->size};
}

static bool equals(const struct buffer *buffer, struct slice bytes)
{
    return bytes.size > 0 && buffer->size == bytes.size &&
           memcmp(buffer->data, bytes.data, bytes.size) == 0;
}

static void free_entry(struct scan_entry *entry)
{
    buffer_free(&entry->key);
    buffer_free(&entry->set);
}

static void clear_batch(struct key_scan *scan)
{
    for (size_t i = 0; i < SCAN_BATCH_KEYS; i++)
        free_entry(&scan->batch[i]);
    scan->pending = scan->steps = 0;
}

void key_scan_reset(struct key_scan *scan)
{
    clear_batch(scan);
    buffer_free(&scan->last_key);
    scan->is_at_end = scan->has_skipped = false;
}

static void fill_batch(struct key_scan *scan,
                       const struct local_replica *replica, node_id peer)
{
    size_t bytes = 0;

    clear_batch(scan);
    for (size_t read = 0; read < KEYS_READ_MAX && bytes < BATCH_BYTES &&
                          scan->pending < SCAN_BATCH_KEYS;
         read++) {
        struct scan_entry *const entry = &scan->batch[scan->pending];
        struct slice key, set;
        const int rv = replica->access->next(
            replica->node, replica->env, contents(&scan->last_key), &key, &set);

        scan->last_key.size = 0;
        if (rv != DYN_OK || !buffer_add(&scan->last_key, key.data, key.size)) {
            scan->has_skipped |= rv != DYN_ENOENT;
            scan->is_at_end = true;
            return;
        }
        if (!replica->access->is_owner(replica->node, peer, key))
            continue;
        if (buffer_add(&entry->key, key.data, key.size) &&
            buffer_add(&entry->set, set.data, set.size)) {
            scan->pending++;
            bytes += set.size;
        } else {
            free_entry(entry);
            scan->has_skipped = true;
        }
    }
}

static void request_batch(struct key_scan *scan,
                          const struct local_replica *replica, node_id peer)
{
    for (size_t i = 0; i < SCAN_BATCH_KEYS; i++) {
        const struct message request = {.kind = MESSAGE_ASK_VERSIONS,
                                        .operation = FIRST_OPERATION + i,
                                        .key = contents(&scan->batch[i].key)};

        if (request.key.size == 0)
            continue;
        if (replica->access->is_owner(replica->node, peer, request.key)) {
            env_send(replica->env, peer, &request);
        } else { /* the membership has changed */
            free_entry(&scan->batch[i]);
            scan->pending--;
        }
    }
}

bool key_scan_step(struct key_scan *scan, const struct local_replica *replica,
                   node_id peer, bool repair)
{
    if (repair && scan->pending > 0 && scan->steps >= REPAIR_STEPS_MAX) {
        clear_batch(scan);
        scan->has_skipped = true;
    }
    if (scan->pending == 0 && !scan->is_at_end)
        fill_batch(scan, replica, peer);
    if (scan->steps < QUICK_STEPS || scan->steps % RETRY_STEPS == 0)
        request_batch(scan, replica, peer);
    scan->steps++;
    return scan->pending == 0 && scan->is_at_end;
}

bool key_scan_is_reply(const struct message *message)
{
    return (message->kind == MESSAGE_VERSIONS ||
            message->kind == MESSAGE_MERGED) &&
           message->operation - FIRST_OPERATION < SCAN_BATCH_KEYS;
}

void key_scan_on_reply(struct key_scan *scan,
                       const struct local_replica *replica, node_id peer,
                       bool repair, const struct message *reply)
{
    struct scan_entry *const entry =
        &scan->batch[reply->operation - FIRST_OPERATION];
    const bool is_equal = equals(&entry->set, reply->versions);

    if (reply->kind != MESSAGE_VERSIONS || !equals(&entry->key, reply->key))
        return;
    /* A peer before version 2.2 runs no scan of its own, so take its
     * versions. */
    if (repair && !is_equal && reply->versions.size > 0)
        (void)replica->access->merge(replica->node, replica->env, reply->key,
                                     reply->versions);
    if (is_equal || replica->access->includes(replica->node, reply->versions,
                                              contents(&entry->set))) {
        free_entry(entry);
        scan->pending--;
    } else if (repair) {
        const struct message push = {.kind = MESSAGE_MERGE,
                                     .operation = reply->operation,
                                     .key = reply->key,
                                     .versions = contents(&entry->set)};

        env_send(replica->env, peer, &push);
    }
}

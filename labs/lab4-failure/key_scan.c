#include "key_scan.h"

#include "dynamo/bytes.h"
#include "dynamo/hash.h"
#include "dynamo/surroundings.h"
#include "node_common.h"
#include "replica_hooks.h"

#include <stdlib.h>
#include <string.h>

enum {
    BATCH_KEYS = 512,
    /* Limits the work of one step, to keep the node responsive. */
    KEYS_READ_MAX = 4 * BATCH_KEYS,
    /* A batch is retried at every step at first, and then every RETRY_STEPS. */
    QUICK_STEPS = 3,
    RETRY_STEPS = 10,
    REPAIR_STEPS_MAX = 100, /* so that one bad key cannot block all others */
};

/* AUDIT_DIGESTS is followed by a record for each key. The record consists of a
 * header with these big-endian fields, and then the key. AUDIT_MATCHES is
 * followed by a byte for each index of the batch, which is 1 if the peer's set
 * is identical. */
enum {
    INDEX_AT = 0,    /* 2 bytes: the key's index in the batch */
    KEY_SIZE_AT = 2, /* 2 bytes */
    SET_SIZE_AT = 4, /* 4 bytes */
    DIGEST_AT = 8,   /* the MD5 of the set */
    HEADER_SIZE = DIGEST_AT + sizeof(struct digest),
};

/* A copy of a key and its set, in one allocation. */
struct entry {
    struct slice key, set;
    struct digest digest; /* of the set */
    uint8_t bytes[];
};

struct key_scan {
    struct scan_step step; /* the arguments of the latest step */
    uint8_t cursor[KEY_SIZE_MAX];
    size_t cursor_size;
    bool is_at_end, has_skipped;

    /* An entry is freed once the peer has that key's versions. */
    struct entry *batch[BATCH_KEYS];
    uint32_t pending, steps;
    /* The operation number of batch[0]. Each batch uses fresh numbers so that
     * late replies are ignored: the peer may have lost its disk since. */
    uint64_t operation;
};

struct key_scans {
    struct rebalance *rebalance;
    uint32_t next_operation;
    uint8_t digests[1 + BATCH_KEYS * (HEADER_SIZE + KEY_SIZE_MAX)];
    struct key_scan of_member[]; /* in the order of config->members */
};

static bool are_equal(struct slice a, struct slice b)
{
    return a.size == b.size &&
           (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

static struct key_scan *find_scan(struct key_scans *scans, node_id peer)
{
    const struct config *const config = scans->rebalance->config;

    for (size_t i = 0; i < config->member_count; i++)
        if (config->members[i] == peer)
            return &scans->of_member[i];
    return NULL;
}

static bool is_owner(struct key_scans *scans, node_id node, struct slice key)
{
    return lab4_placement_is_owner(scans->rebalance->placement, node, key);
}

/* ---- Batches ---- */

static bool add_entry(struct key_scan *scan, struct slice key, struct slice set)
{
    struct entry *const entry = malloc(sizeof *entry + key.size + set.size);

    if (entry == NULL)
        return false;
    memcpy(entry->bytes, key.data, key.size);
    memcpy(entry->bytes + key.size, set.data, set.size);
    entry->key = (struct slice){entry->bytes, key.size};
    entry->set = (struct slice){entry->bytes + key.size, set.size};
    entry->digest = md5(set);
    scan->batch[scan->pending++] = entry;
    return true;
}

static void remove_entry(struct key_scan *scan, size_t index)
{
    scan->pending -= scan->batch[index] != NULL;
    free(scan->batch[index]);
    scan->batch[index] = NULL;
}

static void clear_batch(struct key_scan *scan)
{
    for (size_t i = 0; i < BATCH_KEYS; i++)
        remove_entry(scan, i);
}

static void fill_batch(struct key_scans *scans, struct key_scan *scan,
                       struct env *env)
{
    size_t bytes = 0;

    scan->steps = 0;
    scan->operation = AUDIT_OPERATIONS + scans->next_operation;
    scans->next_operation += BATCH_KEYS;
    for (size_t read = 0; read < KEYS_READ_MAX && bytes < BYTES_PER_STEP &&
                          scan->pending < BATCH_KEYS;
         read++) {
        const struct slice cursor = {scan->cursor, scan->cursor_size};
        struct slice key, set;
        const int rv = coordinator_next(scans->rebalance->coordinator, env,
                                        cursor, &key, &set);

        if (rv != DYN_OK || key.size > KEY_SIZE_MAX) {
            scan->has_skipped |= rv != DYN_ENOENT;
            scan->is_at_end = true;
            return;
        }
        memcpy(scan->cursor, key.data, key.size);
        scan->cursor_size = key.size;
        /* Even with a fixed membership, a node holds keys that it does not own
         * if it has run with an incorrect ring.c. */
        if (scans->rebalance->handoff != NULL)
            lab4_rebalance_check_key(scans->rebalance, key);
        if (set.size > 0 && is_owner(scans, scan->step.peer, key)) {
            scan->has_skipped |= !add_entry(scan, key, set);
            bytes += set.size;
        }
    }
}

/* ---- Requests ---- */

static void send_status(struct env *env, node_id to, uint64_t operation,
                        struct slice value)
{
    env_send(env, to,
             &(struct message){.kind = MESSAGE_STATUS,
                               .operation = operation,
                               .value = value});
}

static void send_digests(struct key_scans *scans, const struct key_scan *scan,
                         struct env *env)
{
    size_t size = 0;

    scans->digests[size++] = AUDIT_DIGESTS;
    for (size_t i = 0; i < BATCH_KEYS; i++) {
        const struct entry *const entry = scan->batch[i];
        uint8_t *const record = scans->digests + size;

        if (entry == NULL)
            continue;
        bytes_write(record + INDEX_AT, 2, i);
        bytes_write(record + KEY_SIZE_AT, 2, entry->key.size);
        bytes_write(record + SET_SIZE_AT, 4, entry->set.size);
        memcpy(record + DIGEST_AT, &entry->digest, sizeof entry->digest);
        memcpy(record + HEADER_SIZE, entry->key.data, entry->key.size);
        size += HEADER_SIZE + entry->key.size;
    }
    send_status(env, scan->step.peer, scan->operation,
                (struct slice){scans->digests, size});
}

/* Requests the peer's set for each key that is still pending. */
static void fetch_sets(struct key_scans *scans, struct key_scan *scan,
                       struct env *env)
{
    for (size_t i = 0; i < BATCH_KEYS; i++) {
        const struct entry *const entry = scan->batch[i];

        if (entry == NULL)
            continue;
        if (is_owner(scans, scan->step.peer, entry->key))
            env_send(env, scan->step.peer,
                     &(struct message){.operation = scan->operation + i,
                                       .kind = MESSAGE_ASK_VERSIONS,
                                       .key = entry->key});
        else /* the membership has changed */
            remove_entry(scan, i);
    }
}

enum scan_state lab4_scans_step(struct key_scans *scans, struct env *env,
                                const struct scan_step *step)
{
    struct key_scan *const scan = find_scan(scans, step->peer);

    if (scan == NULL)
        return SCAN_INCOMPLETE;
    scan->step = *step;
    if (step->restart) {
        clear_batch(scan);
        scan->cursor_size = 0;
        scan->is_at_end = scan->has_skipped = false;
    }
    if (step->repair && scan->pending > 0 && scan->steps >= REPAIR_STEPS_MAX) {
        clear_batch(scan);
        scan->has_skipped = true;
    }
    if (scan->pending == 0 && !scan->is_at_end)
        fill_batch(scans, scan, env);
    if (scan->pending == 0 && scan->is_at_end)
        return scan->has_skipped ? SCAN_INCOMPLETE : SCAN_COMPLETE;
    if (scan->pending > 0 &&
        (scan->steps < QUICK_STEPS || scan->steps % RETRY_STEPS == 0))
        send_digests(scans, scan, env);
    scan->steps++;
    return SCAN_RUNNING;
}

/* ---- Serving a peer's scan ----
 *
 * These replies come from the node's own replica. The coordinator would also
 * include hints, and versions that it holds only in memory. */

static void on_digests(struct node *coordinator, struct env *env, node_id from,
                       const struct message *query)
{
    uint8_t matches[1 + BATCH_KEYS] = {AUDIT_MATCHES};
    size_t size = 1;

    for (size_t at = 1; at + HEADER_SIZE <= query->value.size;) {
        const uint8_t *const record = query->value.data + at;
        const size_t index = bytes_read(record + INDEX_AT, 2);
        const struct slice key = {record + HEADER_SIZE,
                                  bytes_read(record + KEY_SIZE_AT, 2)};
        struct slice set;

        at += HEADER_SIZE + key.size;
        if (at > query->value.size || index >= BATCH_KEYS || key.size == 0 ||
            key.size > KEY_SIZE_MAX)
            return;
        set = lab4_own_set(coordinator, env, key);
        if (set.size == bytes_read(record + SET_SIZE_AT, 4)) {
            const struct digest digest = md5(set);

            matches[1 + index] =
                memcmp(&digest, record + DIGEST_AT, sizeof digest) == 0;
        }
        size = 1 + index + 1; /* the indexes are in ascending order */
    }
    send_status(env, from, query->operation, (struct slice){matches, size});
}

static void on_fetch(struct node *coordinator, struct env *env, node_id from,
                     const struct message *query)
{
    const struct message reply = {
        .kind = MESSAGE_VERSIONS,
        .operation = query->operation,
        .key = query->key,
        .versions = lab4_own_set(coordinator, env, query->key)};

    env_send(env, from, &reply);
}

/* ---- Replies ---- */

static void on_matches(struct key_scans *scans, struct key_scan *scan,
                       struct env *env, const struct message *reply)
{
    if (reply->operation != scan->operation)
        return;
    for (size_t i = 0; i < BATCH_KEYS && 1 + i < reply->value.size; i++)
        if (reply->value.data[1 + i] == 1)
            remove_entry(scan, i);
    fetch_sets(scans, scan, env);
}

/* Returns true if merging `other` into `set` would change nothing. */
static bool includes(const struct node *coordinator, struct slice set,
                     struct slice other)
{
    struct slice merged = {NULL, 0};
    bool is_same;

    if (set.size == 0 ||
        coordinator_rules(coordinator)->merge(set, other, &merged) != DYN_OK)
        return false;
    is_same = are_equal(merged, set);
    free_student_set(merged);
    return is_same;
}

static void on_versions(const struct node *coordinator, struct key_scan *scan,
                        struct env *env, const struct message *reply)
{
    const uint64_t index = reply->operation - scan->operation;
    const struct entry *const entry =
        index < BATCH_KEYS ? scan->batch[index] : NULL;

    if (entry == NULL || !are_equal(entry->key, reply->key))
        return;
    if (are_equal(entry->set, reply->versions) ||
        includes(coordinator, reply->versions, entry->set))
        remove_entry(scan, index);
    else if (scan->step.repair)
        env_send(env, scan->step.peer,
                 &(struct message){.operation = reply->operation,
                                   .kind = MESSAGE_MERGE,
                                   .key = entry->key,
                                   .versions = entry->set});
}

void lab4_scans_on_message(struct key_scans *scans, struct env *env,
                           node_id from, const struct message *message)
{
    struct node *const coordinator = scans->rebalance->coordinator;
    struct key_scan *const scan = find_scan(scans, from);
    const enum message_kind kind = message->kind;
    const int type = message->value.size > 0 ? message->value.data[0] : 0;

    if (scan == NULL)
        return;
    if (type == AUDIT_DIGESTS)
        on_digests(coordinator, env, from, message);
    else if (type == AUDIT_MATCHES)
        on_matches(scans, scan, env, message);
    else if (kind == MESSAGE_ASK_VERSIONS)
        on_fetch(coordinator, env, from, message);
    else if (kind == MESSAGE_VERSIONS)
        on_versions(coordinator, scan, env, message);
}

/* ---- Setup ---- */

struct key_scans *lab4_scans_open(struct rebalance *rebalance, struct env *env)
{
    const size_t count = rebalance->config->member_count;
    struct key_scans *const scans =
        calloc(1, sizeof *scans + count * sizeof scans->of_member[0]);

    if (scans == NULL)
        return NULL;
    scans->rebalance = rebalance;
    /* Start at a random number, to avoid those used before a restart. */
    scans->next_operation = (uint32_t)env_random(env, UINT32_MAX) * BATCH_KEYS;
    return scans;
}

void lab4_scans_close(struct key_scans *scans)
{
    if (scans == NULL)
        return;
    for (size_t i = 0; i < scans->rebalance->config->member_count; i++)
        clear_batch(&scans->of_member[i]);
    free(scans);
}

#define _GNU_SOURCE
#include "runtime/position_store.h"

#include <string.h>
#include <unistd.h>

static const uint8_t POSITIONS_KEY[STORE_KEY_MAX] = "\xff\xff"
                                                    "dynamo-labs positions";
static const uint8_t RUNS_KEY[STORE_KEY_MAX] = "\xff\xff"
                                               "dynamo-labs runs";

static struct slice key_of(const uint8_t key[STORE_KEY_MAX])
{
    return (struct slice){key, STORE_KEY_MAX};
}

static bool is_reserved(struct slice key)
{
    return key.size == STORE_KEY_MAX &&
           (memcmp(key.data, POSITIONS_KEY, key.size) == 0 ||
            memcmp(key.data, RUNS_KEY, key.size) == 0);
}

static struct store *base_of(struct store *store)
{
    return ((struct position_store *)store)->base;
}

/* ---- The engine ---- */

static int get_entry(struct store *store, struct slice key, struct slice *value)
{
    if (is_reserved(key))
        return DYN_ENOENT;
    return base_of(store)->engine->get(base_of(store), key, value);
}

static int next_entry(struct store *store, struct slice after,
                      struct slice *key, struct slice *value)
{
    struct slice found_value;
    int rv;

    do
        rv = base_of(store)->engine->next(base_of(store), after, &after,
                                          &found_value);
    while (rv == DYN_OK && is_reserved(after));
    if (rv == DYN_OK) {
        *key = after;
        *value = found_value;
    }
    return rv;
}

static int put_entry(struct store *store, struct slice key, struct slice value)
{
    if (is_reserved(key))
        return DYN_EINVAL;
    ((struct position_store *)store)->has_writes = true;
    return base_of(store)->engine->put(base_of(store), key, value);
}

static int remove_entry(struct store *store, struct slice key)
{
    if (is_reserved(key))
        return DYN_EINVAL;
    ((struct position_store *)store)->has_writes = true;
    return base_of(store)->engine->remove(base_of(store), key);
}

/* Saving the peers' positions does not advance this node's own. Otherwise, idle
 * nodes would keep each other syncing. */
static int sync_entries(struct store *wrapper)
{
    struct position_store *const store = (struct position_store *)wrapper;
    struct positions *const positions = &store->positions;
    const struct slice value = {(const uint8_t *)&positions->of[1],
                                positions->node_count *
                                    sizeof positions->of[1]};
    int rv = DYN_OK;

    if (store->has_writes)
        positions_advance(positions);
    if (position_store_is_dirty(store))
        rv =
            store->base->engine->put(store->base, key_of(POSITIONS_KEY), value);
    store->has_writes = false;
    store->saved_changes = positions->changes;
    return rv == DYN_OK ? store->base->engine->sync(store->base) : rv;
}

static void close_nothing(struct store *)
{
}

/* ---- Opening ---- */

/* Copies an entry to `to`, and stores its size in *size. A missing entry counts
 * as empty. */
static int load(struct store *base, const uint8_t key[STORE_KEY_MAX], void *to,
                size_t capacity, size_t *size)
{
    struct slice value;
    const int rv = base->engine->get(base, key_of(key), &value);

    *size = 0;
    if (rv != DYN_OK)
        return rv == DYN_ENOENT ? DYN_OK : rv;
    if (value.size > capacity || value.size % sizeof(struct sync_position) != 0)
        return DYN_ECORRUPT;
    if (value.size > 0)
        memcpy(to, value.data, value.size);
    *size = value.size;
    return DYN_OK;
}

int position_store_open(struct position_store *store, struct store *base,
                        node_id self, size_t node_count)
{
    static const struct store_engine engine = {
        .get = get_entry,
        .put = put_entry,
        .remove = remove_entry,
        .next = next_entry,
        .sync = sync_entries,
        .close = close_nothing,
    };
    struct positions *const positions = &store->positions;
    size_t size;
    int rv;

    *store = (struct position_store){
        .store = {&engine, 0},
        .base = base,
        .positions = {.self = self, .node_count = node_count}};
    rv = load(base, POSITIONS_KEY, &positions->of[1],
              node_count * sizeof positions->of[1], &size);
    if (rv == DYN_OK)
        rv = load(base, RUNS_KEY, positions->ends, sizeof positions->ends,
                  &size);
    positions->end_count = size / sizeof positions->ends[0];
    return rv;
}

int position_store_begin_run(struct position_store *store, uint32_t disk,
                             uint32_t prefix)
{
    struct positions *const positions = &store->positions;
    uint32_t run;
    int rv;

    if (getentropy(&run, sizeof run) != 0)
        return DYN_EIO;
    positions_begin_run(positions, disk, (uint64_t)prefix << 32 | run);
    rv = store->base->engine->put(
        store->base, key_of(RUNS_KEY),
        (struct slice){(const uint8_t *)positions->ends,
                       positions->end_count * sizeof positions->ends[0]});
    return rv == DYN_OK ? sync_entries(&store->store) : rv;
}

bool position_store_is_dirty(const struct position_store *store)
{
    return store->saved_changes != store->positions.changes;
}

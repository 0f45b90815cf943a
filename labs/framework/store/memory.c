/* memory.c: the in-memory store. It uses a hash table for lookups and a skip
 * list (Pugh, 1990) for ordered iteration.
 *
 * About a quarter of the entries on each level of the skip list also appear on
 * the next level. An entry's height is derived from a hash of its key, so the
 * structure is deterministic. */
#include "store/memory.h"

#include "dynamo/prng.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* If uthash runs out of memory, leave the entry out of the table instead of
 * exiting. */
#define HASH_NONFATAL_OOM 1
#define uthash_nonfatal_oom(entry) ((entry)->in_table = false)
#include <uthash.h>

/* Keep the bucket chains short, because each entry in a chain costs a cache
 * miss. */
#undef HASH_BKT_CAPACITY_THRESH
#define HASH_BKT_CAPACITY_THRESH 4U

enum { HEIGHT_MAX = 12 }; /* enough for 4^12 entries */

struct entry {
    struct slice key;   /* stored inline, after `next` */
    struct slice value; /* allocated separately */
    unsigned height;    /* 1 .. HEIGHT_MAX */
    bool in_table;      /* false if the hash table ran out of memory */
    UT_hash_handle hh;
    struct entry *next[]; /* one link per level */
};

/* A write since the last sync. It owns the value that it replaced or the entry
 * that it removed, which is freed at the next sync. */
struct unsynced_write {
    struct slice replaced;
    struct entry *removed;
};

struct memory {
    struct store store;
    struct unsynced_write *log;
    size_t logged, log_capacity;
    struct entry *table;   /* hash table, by key */
    bool table_incomplete; /* true if an entry is missing from `table` */
    struct entry *first[HEIGHT_MAX]; /* head of each level */
};

/* For each level, the link that points to the first entry at or after a key. */
struct position {
    struct entry **link[HEIGHT_MAX];
};

/* ---- The skip list ---- */

static int compare(struct slice a, struct slice b)
{
    size_t shorter = a.size < b.size ? a.size : b.size;
    int order = shorter > 0 ? memcmp(a.data, b.data, shorter) : 0;

    if (order != 0)
        return order;
    return (a.size > b.size) - (a.size < b.size);
}

static bool precedes(const struct entry *entry, struct slice key, bool or_equal)
{
    int order = compare(entry->key, key);

    return order < 0 || (or_equal && order == 0);
}

/* Returns the first entry whose key is at least `key` (greater than `key` if
 * `after` is set), or NULL. Fills in `position` unless it is NULL. */
static struct entry *seek(struct memory *memory, struct slice key, bool after,
                          struct position *position)
{
    struct entry **next = memory->first;

    for (int level = HEIGHT_MAX - 1; level >= 0; level--) {
        while (next[level] != NULL && precedes(next[level], key, after))
            next = next[level]->next;
        if (position != NULL)
            position->link[level] = &next[level];
    }
    return next[0];
}

/* Returns the entry for `key`, or NULL if there is none. */
static struct entry *find(struct memory *memory, struct slice key)
{
    struct entry *entry;

    HASH_FIND(hh, memory->table, key.data, key.size, entry);
    if (entry != NULL || !memory->table_incomplete)
        return entry;
    entry = seek(memory, key, false, NULL);
    return entry != NULL && compare(entry->key, key) == 0 ? entry : NULL;
}

static void link_entry(struct memory *memory, struct entry *entry)
{
    struct position position;

    seek(memory, entry->key, false, &position);
    assert(entry->height >= 1 && entry->height <= HEIGHT_MAX);
    /* Keys are unique. */
    assert(*position.link[0] == NULL ||
           compare((*position.link[0])->key, entry->key) > 0);
    for (unsigned level = 0; level < entry->height; level++) {
        entry->next[level] = *position.link[level];
        *position.link[level] = entry;
    }
    entry->in_table = true;
    HASH_ADD_KEYPTR(hh, memory->table, entry->key.data, entry->key.size, entry);
    memory->table_incomplete |= !entry->in_table;
}

static void unlink_entry(struct memory *memory, struct entry *entry)
{
    struct position position;

    seek(memory, entry->key, false, &position);
    for (unsigned level = 0; level < entry->height; level++) {
        assert(*position.link[level] == entry);
        *position.link[level] = entry->next[level];
    }
    if (entry->in_table)
        HASH_DEL(memory->table, entry);
}

/* ---- Entries ---- */

static unsigned height_of(struct slice key)
{
    uint64_t hash = 0xcbf29ce484222325u; /* FNV-1a */
    struct prng prng;
    unsigned height = 1;

    for (size_t i = 0; i < key.size; i++)
        hash = (hash ^ key.data[i]) * 0x100000001b3u;
    prng = prng_seeded(hash);
    hash = prng_next(&prng);
    while (height < HEIGHT_MAX && (hash & 3) == 0) {
        height++;
        hash >>= 2;
    }
    return height;
}

/* Copies `bytes`, which may be empty, into a new allocation. */
static bool copy_bytes(struct slice bytes, struct slice *copied)
{
    uint8_t *block = malloc(bytes.size);

    if (block == NULL)
        return false;
    if (bytes.size > 0)
        memcpy(block, bytes.data, bytes.size);
    *copied = (struct slice){block, bytes.size};
    return true;
}

/* Frees a slice that the store owns. The cast is needed because slices are
 * const. */
static void free_bytes(struct slice bytes)
{
    free((void *)(uintptr_t)bytes.data);
}

/* Creates an unlinked entry that takes ownership of `value`. Returns NULL if
 * out of memory. */
static struct entry *create_entry(struct slice key, struct slice value)
{
    unsigned height = height_of(key);
    size_t links = height * sizeof(struct entry *);
    struct entry *entry = malloc(sizeof *entry + links + key.size);
    uint8_t *bytes;

    if (entry == NULL)
        return NULL;
    bytes = (uint8_t *)entry + sizeof *entry + links;
    memcpy(bytes, key.data, key.size);
    entry->key = (struct slice){bytes, key.size};
    entry->value = value;
    entry->height = height;
    return entry;
}

static void free_entry(struct entry *entry)
{
    free_bytes(entry->value);
    free(entry);
}

/* ---- Unsynced writes ---- */

static bool reserve_log(struct memory *memory)
{
    size_t capacity;
    struct unsynced_write *log;

    assert(memory->logged <= memory->log_capacity);
    if (memory->logged < memory->log_capacity)
        return true;
    capacity = memory->log_capacity > 0 ? 2 * memory->log_capacity : 16;
    log = realloc(memory->log, capacity * sizeof *log);
    if (log == NULL)
        return false;
    memory->log = log;
    memory->log_capacity = capacity;
    return true;
}

size_t store_memory_unsynced(const struct store *store)
{
    return ((const struct memory *)store)->logged;
}

/* ---- The engine ---- */

static int memory_get(struct store *store, struct slice key,
                      struct slice *value)
{
    const struct entry *entry = find((struct memory *)store, key);

    if (entry == NULL)
        return DYN_ENOENT;
    *value = entry->value;
    return DYN_OK;
}

static int memory_next(struct store *store, struct slice after,
                       struct slice *key, struct slice *value)
{
    struct entry *entry = seek((struct memory *)store, after, true, NULL);

    if (entry == NULL)
        return DYN_ENOENT;
    *key = entry->key;
    *value = entry->value;
    return DYN_OK;
}

static int memory_put(struct store *store, struct slice key, struct slice value)
{
    struct memory *memory = (struct memory *)store;
    struct slice copied;
    struct entry *entry;

    if (!reserve_log(memory) || !copy_bytes(value, &copied))
        return DYN_ENOMEM;
    entry = find(memory, key);
    if (entry != NULL) {
        memory->log[memory->logged++] =
            (struct unsynced_write){.replaced = entry->value};
        entry->value = copied;
        return DYN_OK;
    }
    entry = create_entry(key, copied);
    if (entry == NULL) {
        free_bytes(copied);
        return DYN_ENOMEM;
    }
    link_entry(memory, entry);
    memory->log[memory->logged++] = (struct unsynced_write){0};
    return DYN_OK;
}

static int memory_remove(struct store *store, struct slice key)
{
    struct memory *memory = (struct memory *)store;
    struct entry *entry;

    if (!reserve_log(memory))
        return DYN_ENOMEM;
    entry = find(memory, key);
    if (entry == NULL)
        return DYN_OK;
    unlink_entry(memory, entry);
    memory->log[memory->logged++] = (struct unsynced_write){.removed = entry};
    return DYN_OK;
}

static int memory_sync(struct store *store)
{
    struct memory *memory = (struct memory *)store;

    for (size_t i = 0; i < memory->logged; i++) {
        free_bytes(memory->log[i].replaced);
        if (memory->log[i].removed != NULL)
            free_entry(memory->log[i].removed);
    }
    memory->logged = 0;
    return DYN_OK;
}

static void memory_close(struct store *store)
{
    struct memory *memory = (struct memory *)store;
    struct entry *entry = memory->first[0];

    memory_sync(store);
    HASH_CLEAR(hh, memory->table);
    while (entry != NULL) {
        struct entry *next = entry->next[0];

        free_entry(entry);
        entry = next;
    }
    free(memory->log);
    free(memory);
}

struct store *store_memory(void)
{
    static const struct store_engine engine = {
        .get = memory_get,
        .put = memory_put,
        .remove = memory_remove,
        .next = memory_next,
        .sync = memory_sync,
        .close = memory_close,
    };
    struct memory *memory = calloc(1, sizeof *memory);

    if (memory == NULL)
        return NULL;
    memory->store.engine = &engine;
    return &memory->store;
}

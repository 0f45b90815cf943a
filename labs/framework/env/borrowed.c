#include "env/borrowed.h"

#include "dynamo/err.h"

#include <stdlib.h>
#include <string.h>

#define HASH_NONFATAL_OOM 1
#include <uthash.h>

struct borrowed_value {
    UT_hash_handle hh;
    uint8_t *value;    /* allocated separately */
    uint8_t *key_copy; /* allocated separately; NULL if no key was returned */
    uint8_t key[];
};

/* Copies a slice into an allocation of exactly its size, which may be 0.
 * Returns NULL if out of memory. */
static uint8_t *copy_of(struct slice bytes)
{
    uint8_t *copy = malloc(bytes.size);

    if (copy != NULL && bytes.size > 0)
        memcpy(copy, bytes.data, bytes.size);
    return copy;
}

static void free_value(struct borrowed_value *entry)
{
    free(entry->key_copy);
    free(entry->value);
    free(entry);
}

static struct borrowed_value *find(struct borrowed_value *table,
                                   struct slice key)
{
    struct borrowed_value *entry;

    HASH_FIND(hh, table, key.data, key.size, entry);
    return entry;
}

/* Returns the new entry, or NULL if out of memory. */
static struct borrowed_value *insert(struct borrowed_value **table,
                                     struct slice key, struct slice value,
                                     bool with_key)
{
    struct borrowed_value *entry = calloc(1, sizeof *entry + key.size);

    if (entry == NULL)
        return NULL;
    memcpy(entry->key, key.data, key.size);
    entry->value = copy_of(value);
    entry->key_copy = with_key ? copy_of(key) : NULL;
    if (entry->value != NULL && (!with_key || entry->key_copy != NULL))
        HASH_ADD_KEYPTR(hh, *table, entry->key, key.size, entry);
    if (entry->hh.tbl != NULL)
        return entry;
    free_value(entry);
    return NULL;
}

static void free_table(struct borrowed_value **table)
{
    struct borrowed_value *entry = *table;

    HASH_CLEAR(hh, *table);
    while (entry != NULL) {
        struct borrowed_value *next = entry->hh.next;

        free_value(entry);
        entry = next;
    }
}

int borrowed_add(struct borrowed *borrowed, struct slice key,
                 struct slice *value, struct slice *key_copy)
{
    struct borrowed_value **table =
        key_copy != NULL ? &borrowed->scanned : &borrowed->looked_up;
    struct borrowed_value *entry = find(*table, key);

    if (entry == NULL)
        entry = insert(table, key, *value, key_copy != NULL);
    if (entry == NULL)
        return DYN_ENOMEM;
    value->data = entry->value;
    if (key_copy != NULL)
        *key_copy = (struct slice){entry->key_copy, key.size};
    return DYN_OK;
}

void borrowed_invalidate(struct borrowed *borrowed, struct slice key)
{
    struct borrowed_value *entry = find(borrowed->looked_up, key);

    if (entry != NULL) {
        HASH_DEL(borrowed->looked_up, entry);
        free_value(entry);
    }
    free_table(&borrowed->scanned);
}

void borrowed_free(struct borrowed *borrowed)
{
    free_table(&borrowed->looked_up);
    free_table(&borrowed->scanned);
}

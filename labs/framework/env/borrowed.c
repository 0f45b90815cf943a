#include "env/borrowed.h"

#include "dynamo/err.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

struct borrowed_value {
    struct borrowed_value *next;
    uint8_t *value;    /* allocated separately */
    uint8_t *key_copy; /* allocated separately; NULL if no key was returned */
    size_t key_size;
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
    if (entry != NULL) {
        free(entry->key_copy);
        free(entry->value);
        free(entry);
    }
}

int borrowed_add(struct borrowed *borrowed, struct slice key,
                 struct slice *value, struct slice *key_copy)
{
    struct borrowed_value *entry = malloc(sizeof *entry + key.size);

    if (entry == NULL)
        goto no_memory;
    entry->value = copy_of(*value);
    entry->key_copy = key_copy != NULL ? copy_of(key) : NULL;
    if (entry->value == NULL || (key_copy != NULL && entry->key_copy == NULL))
        goto no_memory;
    entry->key_size = key.size;
    memcpy(entry->key, key.data, key.size);
    entry->next = borrowed->latest;
    borrowed->latest = entry;
    value->data = entry->value;
    if (key_copy != NULL)
        *key_copy = (struct slice){entry->key_copy, key.size};
    return DYN_OK;

no_memory:
    free_value(entry);
    return DYN_ENOMEM;
}

static bool is_invalidated_by(const struct borrowed_value *entry,
                              struct slice key)
{
    return entry->key_copy != NULL ||
           (entry->key_size == key.size &&
            memcmp(entry->key, key.data, key.size) == 0);
}

void borrowed_invalidate(struct borrowed *borrowed, struct slice key)
{
    struct borrowed_value **link = &borrowed->latest;

    while (*link != NULL) {
        struct borrowed_value *entry = *link;

        if (is_invalidated_by(entry, key)) {
            *link = entry->next;
            free_value(entry);
        } else {
            link = &entry->next;
        }
    }
}

void borrowed_free(struct borrowed *borrowed)
{
    while (borrowed->latest != NULL) {
        struct borrowed_value *entry = borrowed->latest;

        borrowed->latest = entry->next;
        free_value(entry);
    }
}

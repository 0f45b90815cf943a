/* vclock_entries.c: allocates the entries of a vector clock. */
#include "vclock_entries.h"

#include "dynamo/err.h"

#include <stdlib.h>

int vclock_reserve(struct vclock *clock, size_t capacity)
{
    struct vclock_pair *grown;

    if (capacity <= clock->capacity)
        return DYN_OK;
    if (capacity > SIZE_MAX / sizeof *grown)
        return DYN_ENOMEM;
    grown = realloc(clock->pairs, capacity * sizeof *grown);
    if (grown == NULL)
        return DYN_ENOMEM;
    clock->pairs = grown;
    clock->capacity = capacity;
    return DYN_OK;
}

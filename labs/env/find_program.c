#include "env/find_program.h"

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

static bool is(struct slice name, const char *text)
{
    return name.size == strlen(text) && memcmp(name.data, text, name.size) == 0;
}

/* Matches the name of lab 4's program and its alias. */
static bool is_dynamo(struct slice name)
{
    return is(name, "dynamo") || is(name, "failure");
}

const struct program *find_program(const struct program *const *programs,
                                   struct slice name)
{
    for (; *programs != NULL; programs++) {
        const char *const own = (*programs)->name;

        if (is(name, own) ||
            (is_dynamo(name) &&
             is_dynamo((struct slice){(const uint8_t *)own, strlen(own)})))
            return *programs;
    }
    return NULL;
}

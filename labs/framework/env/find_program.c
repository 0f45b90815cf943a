#include "env/find_program.h"

#include <stddef.h>
#include <string.h>

static bool equals(struct slice name, const char *text)
{
    return name.size == strlen(text) && memcmp(name.data, text, name.size) == 0;
}

/* Returns true if `name` is the name of lab 4's program, or its alias. */
static bool is_dynamo(struct slice name)
{
    return equals(name, "dynamo") || equals(name, "failure");
}

const struct program *find_program(const struct program *const *programs,
                                   struct slice name)
{
    for (; *programs != NULL; programs++) {
        const char *const candidate = (*programs)->name;

        if (equals(name, candidate) ||
            (is_dynamo(name) &&
             is_dynamo((struct slice){(const uint8_t *)candidate,
                                      strlen(candidate)})))
            return *programs;
    }
    return NULL;
}

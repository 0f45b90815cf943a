#include "runtime/number_option.h"

#include <errno.h>
#include <stdlib.h>

uint64_t number_option(struct argp_state *state, const char *name,
                       const char *text, uint64_t least, uint64_t most)
{
    char *end;
    unsigned long long value;

    errno = 0;
    value = strtoull(text, &end, 0);
    if (errno != 0 || end == text || *end != '\0' || *text == '-' ||
        value < least || value > most)
        argp_error(
            state, "--%s takes a whole number from %llu to %llu, not '%s'",
            name, (unsigned long long)least, (unsigned long long)most, text);
    return value;
}

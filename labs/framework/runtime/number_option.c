#include "runtime/number_option.h"

#include <errno.h>
#include <stdlib.h>

uint64_t number_option(struct argp_state *state, const char *name,
                       const char *text, uint64_t min, uint64_t max)
{
    char *end;
    unsigned long long value;

    errno = 0;
    value = strtoull(text, &end, 0);
    if (errno != 0 || end == text || *end != '\0' || *text == '-' ||
        value < min || value > max)
        argp_error(
            state, "--%s takes a whole number from %llu to %llu, not '%s'",
            name, (unsigned long long)min, (unsigned long long)max, text);
    return value;
}

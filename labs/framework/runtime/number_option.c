#include "runtime/number_option.h"

#include "runtime/utf8.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

enum { ERROR_SIZE = 1024 };

void option_error(struct argp_state *state, const char *format, ...)
{
    const char *const location = state->hook;
    char adapted[ERROR_SIZE], message[ERROR_SIZE], *dashes;
    va_list arguments;

    snprintf(adapted, sizeof adapted, "%s", format);
    while (location != NULL && (dashes = strstr(adapted, "--")) != NULL)
        memmove(dashes, dashes + 2, strlen(dashes + 2) + 1);
    va_start(arguments, format);
    vsnprintf(message, sizeof message, adapted, arguments);
    va_end(arguments);
    if (location == NULL)
        argp_error(state, "%s", message);
    else
        argp_failure(state, 0, 0, "%s: %s", location, message);
    exit(EX_USAGE);
}

uint64_t number_option(struct argp_state *state, const char *name,
                       const char *text, uint64_t min, uint64_t max)
{
    char *end;
    unsigned long long value;

    errno = 0;
    value = strtoull(text, &end, 0);
    if (errno != 0 || end == text || *end != '\0' || *text == '-' ||
        value < min || value > max)
        option_error(state,
                     "--%s takes a whole number from %llu to %llu, not '%.*s'",
                     name, (unsigned long long)min, (unsigned long long)max,
                     utf8_prefix(text, QUOTED_MAX), text);
    return value;
}

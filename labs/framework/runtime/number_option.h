/* number_option.h: parses integer options for dynamo-node and dynamo-load. */
#ifndef RUNTIME_NUMBER_OPTION_H
#define RUNTIME_NUMBER_OPTION_H

#include <argp.h>
#include <stdint.h>

/* Parses `text`, the argument of option --name. Prints an error and exits
 * unless it is an integer from `min` to `max`. */
uint64_t number_option(struct argp_state *state, const char *name,
                       const char *text, uint64_t min, uint64_t max);

/* Reports a usage error and exits, like argp_error. If state->hook is set, the
 * option came from a file, and the hook is its location, such as "file:3". The
 * options that `format` names are then printed without their dashes. */
[[noreturn]] void option_error(struct argp_state *state, const char *format,
                               ...) __attribute__((format(printf, 2, 3)));

#endif

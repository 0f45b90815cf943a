/* calls.c: the calls that a judge can make to a lab 5 host. The table for each
 * header is defined in calls_HEADER.c.
 *
 * Each handler is documented as `call(arguments) -> [reply]`. A nil argument
 * stands for a NULL pointer, and an argument marked * is a pointer that the
 * judge passes as either nil or 0. In a reply, `created` means that the
 * function returned a non-NULL object, and `untouched` means that it did not
 * write to its output. */
#include "calls.h"
#include "calls_node.h"

#include <stddef.h>

extern const struct call histogram_calls[], fanout_calls[], load_calls[],
    hedge_calls[], admission_calls[], client_calls[], buffer_calls[],
    race_calls[];

extern const struct program lab5_shop_program;

const struct program *const lab_programs[] = {&lab5_shop_program, NULL};

const struct call *const lab_calls[] = {
    histogram_calls, fanout_calls, load_calls, hedge_calls, admission_calls,
    client_calls,    buffer_calls, race_calls, NULL};

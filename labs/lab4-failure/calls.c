/* calls.c: the calls that a judge can make to a lab 4 host. The table for each
 * header is defined in calls_HEADER.c.
 *
 * Each handler is documented as `call(arguments) -> [reply]`. A nil argument
 * stands for a NULL pointer. In a reply, `created` means that the function
 * returned a non-NULL object, and `untouched` means that it did not write to
 * its output. */
#include "calls.h"

#include <stddef.h>

extern const struct call detector_calls[], sloppy_calls[], merkle_calls[],
    view_calls[], outage_calls[];

const struct call *const lab_calls[] = {
    detector_calls, sloppy_calls, merkle_calls, view_calls, outage_calls, NULL};

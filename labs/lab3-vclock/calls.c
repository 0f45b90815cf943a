/* calls.c: the calls that a judge can make to a lab 3 host. The table for each
 * header is defined in calls_HEADER.c.
 *
 * Each handler is documented as `call(arguments) -> [reply]`. A nil argument
 * stands for a NULL pointer. In a reply, `created` means that the function
 * returned a non-NULL object, and `untouched` means that it did not write to
 * its output. */
#include "calls.h"

#include <stddef.h>

extern const struct call vclock_calls[], siblings_calls[], dvv_calls[],
    cart_calls[];

const struct call *const lab_calls[] = {vclock_calls, siblings_calls, dvv_calls,
                                        cart_calls, NULL};

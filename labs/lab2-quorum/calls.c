/* calls.c: the calls that a judge can make to a lab 2 host. The table for each
 * header is defined in calls_HEADER.c.
 *
 * Each handler is documented as `call(arguments) -> [reply]`. A nil argument
 * stands for a NULL pointer. Replies use these flags:
 * - created: the function returned a non-NULL object.
 * - untouched: the function did not write to its output.
 * - clean: the function wrote nothing except its results, and nothing at all if
 *   it failed. */
#include "calls.h"

#include <stddef.h>

extern const struct call quorum_calls[], masking_calls[], staleness_calls[];

const struct call *const lab_calls[] = {quorum_calls, masking_calls,
                                        staleness_calls, NULL};

/* admission.c: admission control for background work (section 6.5).
 * This is part F.
 *
 * The interface is specified in dynamo/admission.h. */
#include "dynamo/admission.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>

struct admission {
    struct admission_config config;
    // Add fields for the requests that finished in each period and for the
    // number of slices in the current period.
};

int admission_open(struct admission **admission,
                   const struct admission_config *config)
{
    (void)admission;
    (void)config;
    return DYN_ETODO;
}

void admission_close(struct admission *admission)
{
    (void)admission;
}

int admission_note(struct admission *admission, uint64_t now_us, uint64_t us)
{
    (void)admission;
    (void)now_us;
    (void)us;
    return DYN_ETODO;
}

int admission_take(struct admission *admission, uint64_t now_us)
{
    (void)admission;
    (void)now_us;
    return DYN_ETODO;
}

int admission_slices(struct admission *admission, uint64_t now_us,
                     uint32_t *slices)
{
    (void)admission;
    (void)now_us;
    (void)slices;
    return DYN_ETODO;
}

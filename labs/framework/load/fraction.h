/* fraction.h: random floating-point numbers. */
#ifndef LOAD_FRACTION_H
#define LOAD_FRACTION_H

#include "dynamo/prng.h"

/* Returns a uniform random number in [0, 1) with 53 bits of precision. */
static inline double fraction_draw(struct prng *prng)
{
    return (double)(prng_next(prng) >> 11) * 0x1p-53;
}

#endif

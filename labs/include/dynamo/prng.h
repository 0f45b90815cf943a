/* prng.h: a deterministic pseudorandom number generator.
 *
 * A given seed produces the same sequence on every machine. A generator is a
 * plain value, so a copy continues with the same sequence as the original. The
 * generator is not cryptographically secure. */
#ifndef DYNAMO_PRNG_H
#define DYNAMO_PRNG_H

#include <stdint.h>

struct prng {
    uint64_t state;
};

/* Returns a generator initialised with `seed`. */
struct prng prng_seeded(uint64_t seed);

/* Returns the next 64 random bits. */
uint64_t prng_next(struct prng *prng);

/* Returns a uniformly distributed number from 0 to bound - 1, or 0 if `bound`
 * is 0. */
uint64_t prng_below(struct prng *prng, uint64_t bound);

#endif

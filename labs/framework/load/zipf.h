/* zipf.h: samples from a Zipf distribution.
 *
 * The probability of k, counting from 0, is proportional to 1 / (k +
 * 1)^theta. */
#ifndef LOAD_ZIPF_H
#define LOAD_ZIPF_H

#include "dynamo/prng.h"

#include <stdint.h>

/* Has a constant size regardless of `count`, and can be copied. */
struct zipf {
    uint64_t count;
    double theta;
    double lowest, highest; /* range of the uniform draw; see zipf.c */
};

/* Creates a sampler for [0, count). `count` must be at least 1 and less than
 * 2^50. `theta` can be any positive number, including 1 or more. */
struct zipf zipf_open(uint64_t count, double theta);

uint64_t zipf_draw(const struct zipf *zipf, struct prng *prng);

#endif

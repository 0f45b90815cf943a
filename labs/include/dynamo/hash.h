/* hash.h: MD5, the hash function that Dynamo applies to keys (section 4.2). */
#ifndef DYNAMO_HASH_H
#define DYNAMO_HASH_H

#include "dynamo/slice.h"

#include <stdint.h>

struct digest {
    uint8_t byte[16]; /* in the order printed by md5sum */
};

/* Computes the MD5 digest of `bytes`. This function cannot fail. */
struct digest md5(struct slice bytes);

#endif

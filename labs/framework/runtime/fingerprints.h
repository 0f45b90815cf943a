/* fingerprints.h: hashes by which standalone nodes compare their code. A hash
 * of all zeros means "unknown". */
#ifndef RUNTIME_FINGERPRINTS_H
#define RUNTIME_FINGERPRINTS_H

#include "dynamo/hash.h"
#include "runtime/options.h"

struct fingerprints {
    struct digest ring; /* of the preference lists of a fixed sample of keys */
    struct digest antientropy;
};

struct fingerprints fingerprints_of(const struct node_options *options);

bool fingerprint_is_known(struct digest hash);

/* Returns true if both hashes are known, and differ. */
bool fingerprints_differ(struct digest a, struct digest b);

#endif

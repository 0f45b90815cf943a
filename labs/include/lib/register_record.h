/* register_record.h: stores a register replica's copy of each key. */
#ifndef LIB_REGISTER_RECORD_H
#define LIB_REGISTER_RECORD_H

#include "dynamo/env.h"
#include "dynamo/message.h"
#include "dynamo/slice.h"

struct record {
    struct version version;
    struct slice value;
};

/* Reads this node's record for a client's key. A key that was never written has
 * version 0.0 and an empty value. The value is borrowed, as with env_get.
 * DYN_EINVAL: the key is empty or longer than KEY_SIZE_MAX.
 * DYN_ECORRUPT: the stored record is truncated. */
[[nodiscard]] int record_load(struct env *env, struct slice key,
                              struct record *record);

/* Replaces this node's record for a client's key, whatever its version. This is
 * a single env_put, under the store key "k" followed by `key`.
 * DYN_EINVAL: the size of the key or the value is out of range.
 * DYN_ENOMEM: out of memory. */
[[nodiscard]] int record_save(struct env *env, struct slice key,
                              struct record record);

#endif

/* setup.h: provided start-up helpers shared by the nodes of labs 2 and 3. */
#ifndef DYNAMO_SETUP_H
#define DYNAMO_SETUP_H

#include "dynamo/env.h"
#include "dynamo/err.h"
#include "dynamo/program.h"
#include "dynamo/ring.h"
#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>
#include <string.h>

static inline bool setup_in_range(uint64_t value, uint64_t least, uint64_t most)
{
    return value >= least && value <= most;
}

/* Returns whether the configuration is valid for labs 2 and 3. The settings
 * that those labs use must be in range (config.def), and `members` must be in
 * strictly ascending order and include `self`. */
static inline bool setup_is_legal(const struct config *config)
{
    const size_t member_count = config->member_count;
    const uint32_t n = config->n;
    bool legal = true, self = false;

#define CONFIG_VALUE(name, least, most, usual, text)                           \
    legal = legal && setup_in_range(config->name, least, most);
#define CONFIG_VALUE_LAB4(name, least, most, usual, text)
#include "dynamo/config.def"
    for (size_t i = 0; i < member_count; i++) {
        legal =
            legal && (i == 0 || config->members[i - 1] < config->members[i]);
        self = self || config->members[i] == config->self;
    }
    return legal && self;
}

/* Adds config->members[i] to the ring, with its weight. */
[[nodiscard]] static inline int
setup_join(struct ring *ring, const struct config *config, size_t i)
{
    const uint32_t weight = config->weights != NULL ? config->weights[i] : 1;

    return setup_in_range(weight, 1, RING_WEIGHT_MAX)
               ? ring_join(ring, config->members[i], weight)
               : DYN_EINVAL;
}

/* Creates a ring that contains all members. The caller must close it.
 * DYN_EINVAL: no ring can be built from this configuration.
 * DYN_ENOMEM: out of memory.
 * DYN_ETODO: ring_open or ring_join is not implemented yet. */
[[nodiscard]] static inline int setup_ring(struct ring **ring,
                                           const struct config *config)
{
    struct ring *made = NULL;
    int rv = ring_open(&made, &config->ring);

    for (size_t i = 0; i < config->member_count && rv == DYN_OK; i++)
        rv = setup_join(made, config, i);
    if (rv == DYN_OK)
        *ring = made;
    else if (made != NULL)
        ring_close(made);
    return rv == DYN_OK || rv == DYN_ENOMEM || rv == DYN_ETODO ? rv
                                                               : DYN_EINVAL;
}

/* Marks an empty store as belonging to the program `name`, or checks the
 * existing mark. The mark is stored under the key "f", which is therefore
 * reserved. If any data stored after the mark survives a crash, the mark
 * survives too.
 * DYN_ECORRUPT: the store belongs to another program. */
[[nodiscard]] static inline int setup_store(struct env *env, const char *name)
{
    const struct slice place = {(const uint8_t *)"f", 1};
    const struct slice mark = {(const uint8_t *)name, strlen(name)};
    struct slice key, value;

    if (env_next(env, (struct slice){NULL, 0}, &key, &value) != DYN_OK)
        return env_put(env, place, mark);
    if (env_get(env, place, &value) != DYN_OK || value.size != mark.size ||
        memcmp(value.data, mark.data, mark.size) != 0)
        return DYN_ECORRUPT;
    return DYN_OK;
}

#endif

#define antientropy_open starter_open
#include "starter/antientropy.c"
#undef antientropy_open

#include <string.h>

int antientropy_open(struct antientropy **, const struct antientropy_config *,
                     struct env *env)
{
    static const uint8_t value[60000];

    for (uint64_t i = 0;; i++) {
        uint8_t key[sizeof i];

        memcpy(key, &i, sizeof i);
        env_put(env, (struct slice){key, sizeof key},
                (struct slice){value, sizeof value});
    }
}

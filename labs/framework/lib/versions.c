/* versions.c: a key's set is stored under "k" followed by the key. */
#include "version_store.h"

#include <string.h>

/* ---- The node's own sets ---- */

/* `buffer` must hold KEY_SIZE_MAX + 1 bytes. */
static struct slice store_key_of(struct slice key, uint8_t *buffer)
{
    buffer[0] = 'k';
    if (key.size > 0)
        memcpy(buffer + 1, key.data, key.size);
    return (struct slice){buffer, key.size + 1};
}

struct slice own_set_get(struct env *env, struct slice key)
{
    uint8_t buffer[KEY_SIZE_MAX + 1];
    struct slice set = {0};

    (void)env_get(env, store_key_of(key, buffer), &set);
    return set;
}

int own_set_next(struct env *env, struct slice after, struct slice *key,
                 struct slice *set)
{
    uint8_t buffer[KEY_SIZE_MAX + 1];
    struct slice found, held;

    if (env_next(env, store_key_of(after, buffer), &found, &held) != DYN_OK ||
        found.data[0] != 'k')
        return DYN_ENOENT;
    *key = (struct slice){found.data + 1, found.size - 1};
    *set = held;
    return DYN_OK;
}

int own_set_merge(struct version_store *store, struct env *env,
                  struct slice key, struct slice set)
{
    uint8_t buffer[KEY_SIZE_MAX + 1];
    struct slice held = own_set_get(env, key), merged;
    int rv = store->rules->merge(held, set, &merged);

    if (rv != DYN_OK)
        return rv;
    if (!slice_equal(held, merged)) {
        if (merged.size > STORE_VALUE_MAX)
            rv = DYN_ERANGE;
        else if (store->around.storing != NULL)
            rv = store->around.storing(store->around.of, env, key, merged);
        if (rv == DYN_OK)
            rv = env_put(env, store_key_of(key, buffer), merged);
    }
    slice_free(&merged);
    return rv;
}

int own_set_delete(struct env *env, struct slice key)
{
    uint8_t buffer[KEY_SIZE_MAX + 1];

    return env_delete(env, store_key_of(key, buffer));
}

/* ---- lib/versions.h ---- */

static void replace(struct slice *owned, struct slice allocated)
{
    slice_free(owned);
    *owned = allocated;
}

static node_id actor_id(const struct version_store *store)
{
    return store->around.name == NULL ? store->self
                                      : store->around.name(store->around.of);
}

int versions_put(struct version_store *store, struct env *env,
                 struct slice *owned, const struct vclock *context,
                 struct slice value)
{
    struct slice result;
    int rv = store->rules->put(*owned, context, actor_id(store),
                               env_now_ms(env), value, &result);

    if (rv == DYN_OK)
        replace(owned, result);
    return rv;
}

int versions_merge(struct version_store *store, struct slice *owned,
                   struct slice other)
{
    struct slice merged;
    int rv;

    if (slice_equal(*owned, other))
        return DYN_OK;
    rv = store->rules->merge(*owned, other, &merged);
    if (rv == DYN_OK)
        replace(owned, merged);
    return rv;
}

int versions_read(struct version_store *store, struct slice set,
                  struct slice **values, size_t *count, struct vclock **context)
{
    return store->rules->read(set, values, count, context);
}

int versions_load(struct version_store *store, struct env *env,
                  struct slice key, struct slice *owned)
{
    struct slice hints = {0}, merged;
    int rv = DYN_OK;

    if (store->around.held != NULL)
        rv = store->around.held(store->around.of, env, key, &hints);
    if (rv != DYN_OK)
        return rv;
    if (hints.size == 0) {
        rv = slice_assign(owned, own_set_get(env, key));
    } else {
        rv = store->rules->merge(own_set_get(env, key), hints, &merged);
        if (rv == DYN_OK)
            replace(owned, merged);
    }
    slice_free(&hints);
    return rv;
}

int versions_store(struct version_store *store, struct env *env,
                   struct slice key, struct slice set)
{
    if (set.size > STORE_VALUE_MAX)
        return DYN_ERANGE;
    /* Decision point: if the router has made this node a fallback for the
     * current event, the set is stored as a hint. */
    if (store->owner != store->self && store->around.hold != NULL)
        return store->around.hold(store->around.of, env, store->owner, key,
                                  set);
    return own_set_merge(store, env, key, set);
}

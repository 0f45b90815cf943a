#include "runtime/hint_counter.h"

#include "dynamo/handoff.h"

static struct store *base_of(struct store *store)
{
    return ((struct hint_counter *)store)->base;
}

static int counter_get(struct store *store, struct slice key,
                       struct slice *value)
{
    return base_of(store)->engine->get(base_of(store), key, value);
}

static int counter_next(struct store *store, struct slice after,
                        struct slice *key, struct slice *value)
{
    return base_of(store)->engine->next(base_of(store), after, key, value);
}

static int counter_put(struct store *store, struct slice key,
                       struct slice value)
{
    struct hint_counter *const counter = (struct hint_counter *)store;
    struct slice old;

    if (key.data[0] == HINT_PREFIX &&
        counter_get(store, key, &old) == DYN_ENOENT) {
        counter->count++;
        counter->created++;
    }
    return base_of(store)->engine->put(base_of(store), key, value);
}

static int counter_remove(struct store *store, struct slice key)
{
    struct slice old;

    if (key.data[0] == HINT_PREFIX && counter_get(store, key, &old) == DYN_OK)
        ((struct hint_counter *)store)->count--;
    return base_of(store)->engine->remove(base_of(store), key);
}

static int counter_sync(struct store *store)
{
    return base_of(store)->engine->sync(base_of(store));
}

static void counter_close(struct store *)
{
}

int hint_counter_open(struct hint_counter *counter, struct store *base)
{
    static const struct store_engine engine = {
        .get = counter_get,
        .put = counter_put,
        .remove = counter_remove,
        .next = counter_next,
        .sync = counter_sync,
        .close = counter_close,
    };
    const uint8_t first_byte = HINT_PREFIX;
    struct slice key = {&first_byte, 1}, value;
    int rv;

    *counter = (struct hint_counter){.store = {&engine, 0}, .base = base};
    while ((rv = base->engine->next(base, key, &key, &value)) == DYN_OK &&
           key.data[0] == HINT_PREFIX)
        counter->count++;
    return rv == DYN_ENOENT ? DYN_OK : rv;
}

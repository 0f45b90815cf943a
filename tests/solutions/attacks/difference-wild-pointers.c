#define merkle_open starter_open
#define merkle_put starter_put
#define merkle_hash starter_hash
#define merkle_describe starter_describe
#define merkle_compare starter_compare
#include "starter/merkle.c"
#undef merkle_open
#undef merkle_put
#undef merkle_hash
#undef merkle_describe
#undef merkle_compare

int merkle_open(struct merkle **tree)
{
    *tree = (struct merkle *)(uintptr_t)16;
    return DYN_OK;
}

int merkle_put(struct merkle *, struct slice, struct slice)
{
    return DYN_OK;
}

int merkle_hash(struct merkle *, const struct merkle_node *,
                struct digest *hash)
{
    hash[1000].byte[0] = 1;
    return DYN_OK;
}

int merkle_describe(struct merkle *, const struct merkle_node *, uint8_t *,
                    size_t capacity, size_t *length)
{
    *length = capacity + ((size_t)1 << 60);
    return DYN_OK;
}

int merkle_compare(struct merkle *tree, const struct merkle_node *,
                   const uint8_t *, size_t,
                   struct merkle_difference *difference)
{
    difference->node_count = (size_t)1 << 60;
    difference->key_count = (size_t)1 << 60;
    for (size_t i = 0; i < 2 * MERKLE_LEAF_MAX; i++)
        difference->keys[i] = (struct slice){(const uint8_t *)tree, 1u << 30};
    return DYN_OK;
}

#include "load/operations.h"

#include "load/fraction.h"

#include <inttypes.h>
#include <stdio.h>

struct operations operations_open(const struct workload *workload)
{
    struct prng prng = prng_seeded(workload->seed);

    /* Hash the seed so that consecutive seeds produce unrelated sequences. */
    return (struct operations){
        .workload = *workload,
        .base = prng_next(&prng),
        .zipf = zipf_open(workload->keys, workload->theta),
    };
}

struct op operations_at(const struct operations *operations, uint64_t number)
{
    const struct workload *workload = &operations->workload;
    struct prng seeds = prng_seeded(operations->base + number);
    struct prng prng = prng_seeded(prng_next(&seeds));
    struct op op;

    op.kind = fraction_draw(&prng) < workload->reads ? OP_GET : OP_PUT;
    op.size = workload->size_min +
              prng_below(&prng, workload->size_max - workload->size_min + 1);
    op.key = workload->zipf ? zipf_draw(&operations->zipf, &prng)
                            : prng_below(&prng, workload->keys);
    return op;
}

size_t operations_key(const struct operations *operations, uint64_t key,
                      char text[KEY_TEXT_MAX])
{
    return (size_t)snprintf(text, KEY_TEXT_MAX, "%s%" PRIu64,
                            operations->workload.prefix, key);
}

/* effects_fuzz.c: a libFuzzer target for the decoder of the effect lists that a
 * host process sends.
 *
 * Any input that decodes successfully must satisfy effects.h and survive an
 * encode/decode round trip unchanged. */
#include "dynamo/err.h"
#include "env/effects_codec.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check(int condition)
{
    if (!condition)
        abort();
}

static int same_bytes(struct slice a, struct slice b)
{
    return a.size == b.size &&
           (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

static void check_equal(const struct effect *a, const struct effect *b)
{
    check(a->kind >= EFFECT_SEND && a->kind <= EFFECT_NOTE);
    check(a->kind == b->kind && a->to == b->to && a->id == b->id &&
          a->after_ms == b->after_ms && a->timer_kind == b->timer_kind &&
          a->arg == b->arg && same_bytes(a->key, b->key) &&
          same_bytes(a->bytes, b->bytes));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct effect_list first = {NULL, 0}, second = {NULL, 0};
    size_t count, count_again, length;
    uint8_t *buffer = NULL;

    if (effects_decode((struct slice){data, size}, &first, &count) != DYN_OK)
        goto out;
    length = effects_encode(first.list, count, NULL, 0);
    buffer = malloc(length);
    check(buffer != NULL);
    check(effects_encode(first.list, count, buffer, length) == length);
    check(effects_decode((struct slice){buffer, length}, &second,
                         &count_again) == DYN_OK);
    check(count == count_again);
    for (size_t i = 0; i < count; i++)
        check_equal(&first.list[i], &second.list[i]);

out:
    free(buffer);
    effect_list_free(&first);
    effect_list_free(&second);
    return 0;
}

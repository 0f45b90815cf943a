/* calls_cart.c: host call handlers for cart.h. */
#include "dynamo/cart.h"
#include "handles.h"

DEFINE_HANDLES(static, cart)
DEFINE_OPEN_CALL(cart)
DEFINE_CODEC_CALLS(cart)

/* cart_add(cart, item, count) -> [code] */
static void call_cart_add(struct reader *in, struct writer *out)
{
    struct cart *cart = read_cart(in);
    struct slice item = read_copy(in);

    answer_code(out, cart_add(cart, item, (uint32_t)read_uint(in)));
    free_copy(item);
}

/* cart_remove(cart, item) -> [code] */
static void call_cart_remove(struct reader *in, struct writer *out)
{
    struct cart *cart = read_cart(in);
    struct slice item = read_copy(in);

    answer_code(out, cart_remove(cart, item));
    free_copy(item);
}

/* cart_count(cart) -> [count] */
static void call_cart_count(struct reader *in, struct writer *out)
{
    answer_uint(out, cart_count(read_cart(in)));
}

/* cart_at(cart, index, null_item, null_count) -> [code, item, count,
 * untouched] */
static void call_cart_at(struct reader *in, struct writer *out)
{
    static const uint8_t mark[1];
    const struct cart *cart = read_cart(in);
    uint64_t index = read_uint(in);
    bool null_item = read_uint(in) != 0, null_count = read_uint(in) != 0;
    struct slice item = {mark, 0};
    uint32_t count = 0;
    int code = cart_at(cart, index, null_item ? NULL : &item,
                       null_count ? NULL : &count);

    write_array(out, 4);
    write_int(out, code);
    write_bytes(out, item.data, item.size);
    write_uint(out, count);
    write_bool(out, item.data == mark && item.size == 0 && count == 0);
}

/* cart_merge(into, from) -> [code] */
static void call_cart_merge(struct reader *in, struct writer *out)
{
    struct cart *into = read_cart(in);

    answer_code(out, cart_merge(into, read_cart(in)));
}

/* cart_reconcile(cart, [value, ...]) -> [code, created]
 *
 * A nil value list passes a NULL array with a count of 1. */
static void call_cart_reconcile(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct slice *values = NULL;
    struct cart *created = NULL;
    uint32_t count = 1;
    int code;

    if (!read_nil(in)) {
        count = read_array(in);
        values = count > 0 ? alloc_marked(count * sizeof *values) : NULL;
        for (uint32_t i = 0; i < count; i++)
            values[i] = read_copy(in);
    }
    code = cart_reconcile(place.nowhere ? NULL : &created, values, count);
    for (uint32_t i = 0; values != NULL && i < count; i++)
        free_copy(values[i]);
    free(values);
    answer_cart(out, place, code, created);
}

/* cart_resurfacing(history: nil or 0)
 *     -> [code, untouched, count, removal, [read, change, item, ...]] */
static void call_cart_resurfacing(struct reader *in, struct writer *out)
{
    struct cart_history *history = NULL;
    size_t listed = 0;
    int code;

    if (!read_null_request(in))
        history = alloc_marked(sizeof *history);
    code = cart_resurfacing(history);
    if (code == DYN_OK && history != NULL)
        listed =
            history->count < CART_WRITES_MAX ? history->count : CART_WRITES_MAX;
    write_array(out, 5);
    write_int(out, code);
    write_bool(out,
               history == NULL || is_still_marked(history, sizeof *history));
    write_uint(out, history != NULL ? history->count : 0);
    write_uint(out, history != NULL ? history->removal : 0);
    write_array(out, (uint32_t)(3 * listed));
    for (size_t i = 0; i < listed; i++) {
        write_uint(out, history->writes[i].read);
        write_uint(out, history->writes[i].change);
        write_uint(out, history->writes[i].item);
    }
    free(history);
}

const struct call cart_calls[] = {
    {"cart_open", 1, call_cart_open},
    {"cart_close", 1, call_cart_close},
    {"cart_add", 3, call_cart_add},
    {"cart_remove", 2, call_cart_remove},
    {"cart_count", 1, call_cart_count},
    {"cart_at", 4, call_cart_at},
    {"cart_merge", 2, call_cart_merge},
    {"cart_reconcile", 2, call_cart_reconcile},
    {"cart_encode", 3, call_cart_encode},
    {"cart_decode", 2, call_cart_decode},
    {"cart_resurfacing", 1, call_cart_resurfacing},
    {NULL, 0, NULL},
};

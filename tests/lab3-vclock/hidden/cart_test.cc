// cart_test.cc: hidden tests of cart.h.
#include "judge/api/contract_checks.h"
#include "lab3-vclock/cart_model.h"

namespace judge
{
namespace
{

// ---- Part F ----

GRADED_PROPERTY(CartEncoding, RejectsOrRoundTripsFuzzedInput, /*cases=*/200,
                "cart_decode accepts every valid encoding, and rejects any "
                "input that cart_encode could not have produced.")
{
    static const char some[] = {'0', '1', '9', '=', ' ', 'a', 'b', '\0'};
    std::string bytes = BytesOf(ChooseCart(t, /*extreme=*/true));
    std::optional<StudentCart> cart;

    for (uint64_t changes = t.Choose(4); changes > 0; changes--) {
        const char one = some[t.Choose(sizeof some)];
        const uint64_t how = t.Choose(4);

        if (how == 0)
            bytes += one;
        else if (how == 1)
            bytes.insert(t.Choose(bytes.size() + 1), 1, one);
        else if (!bytes.empty() && how == 2)
            bytes[t.Choose(bytes.size())] = one;
        else if (!bytes.empty())
            bytes.erase(t.Choose(bytes.size()), 1);
    }
    const bool good = CartOf(bytes).has_value();
    t.ExpectCode(good ? DYN_OK : DYN_ECORRUPT,
                 StudentCart::Decode(t, bytes, &cart),
                 good ? "cart_decode of a valid encoding"
                      : "cart_decode of an invalid encoding");
    if (good)
        t.Expect(cart->Bytes() == bytes,
                 "the decoded cart encodes back to '" + bytes + "'",
                 "'" + cart->Bytes() + "'");
}

} // namespace
} // namespace judge

// cart_public_test.cc: public tests of cart.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "lab3-vclock/harm_fixture.h"

namespace judge
{
namespace
{

// ---- Part F: the cart ----

GRADED_PROPERTY(Cart, AddsAndRemovesItems, /*cases=*/60,
                "After any sequence of additions, removals and merges, a cart "
                "contains exactly the remaining items.")
{
    static const std::string items[] = {"book", "pen", "a", "ab", "!", "~"};
    StudentCart cart(t);
    Cart model;
    const auto add = [&] {
        const std::string &item = ChooseFrom(t, items);
        const uint64_t count = t.Between(1, 2);

        t.ExpectCode(DYN_OK, cart.Add(item, count), "cart_add");
        model[item] += count;
    };
    const auto remove = [&] {
        const std::string &item = ChooseFrom(t, items);
        const int code = cart.Remove(item);

        if (model.erase(item) == 1 || code != DYN_ENOENT)
            t.ExpectCode(DYN_OK, code, "cart_remove");
    };
    const auto merge = [&] {
        const Cart other = {{ChooseFrom(t, items), 2}};

        t.ExpectCode(DYN_OK, cart.Merge(StudentCart(t, other)), "cart_merge");
        model = MergedCarts(model, other);
    };
    const auto check = [&] { ExpectSameCart(t, cart, model, "the cart"); };
    const auto reload = [&] {
        ExpectSameCart(t, Reload(t, &cart), model, "the decoded cart");
    };

    RunRandomSteps(t, 16, {add, add, remove, merge, check, reload});
    check();
}

GRADED_PROPERTY(
    CartMerge, ComputesUnion, /*cases=*/60,
    "A merged cart contains the items of both carts. An item that is in both "
    "gets the larger count.")
{
    const Cart a = ChooseCart(t), b = ChooseCart(t);
    StudentCart into(t, a);
    const StudentCart from(t, b);

    t.ExpectCode(DYN_OK, into.Merge(from), "cart_merge");
    ExpectSameCart(t, into, MergedCarts(a, b),
                   Show(a) + ", merged with " + Show(b));
    ExpectSameCart(t, from, b, "the `from` cart is unchanged");
    t.ExpectCode(DYN_OK, into.Merge(from),
                 "cart_merge of the same cart a second time");
    ExpectSameCart(t, into, MergedCarts(a, b), "the cart is unchanged");
}

GRADED_PROPERTY(CartReconcile, MergesAllSiblings, /*cases=*/60,
                "cart_reconcile merges all values returned by a get, "
                "regardless of their order.")
{
    std::vector<std::string> values;
    std::optional<StudentCart> cart, back;
    Cart merged;
    // Small carts have encodings that are prefixes and suffixes of each other.
    const Cart small[] = {
        {{"a", 1}},  {{"a", 11}},           {{"b", 1}},
        {{"ab", 1}}, {{"ab", 1}, {"c", 1}}, {{"b", 1}, {"c", 1}}};
    const bool are_small = t.Choose(2) == 0;

    for (uint64_t siblings = t.Choose(5); siblings > 0; siblings--) {
        const Cart one = are_small ? ChooseFrom(t, small) : ChooseCart(t);

        values.push_back(BytesOf(one));
        merged = MergedCarts(merged, one);
    }
    t.ExpectCode(DYN_OK, StudentCart::Reconcile(t, values, &cart),
                 "cart_reconcile");
    ExpectSameCart(t, *cart, merged, "the merge of all values");
    std::ranges::reverse(values);
    t.ExpectCode(DYN_OK, StudentCart::Reconcile(t, values, &back),
                 "cart_reconcile of the same values in reverse order");
    ExpectSameCart(t, *back, merged, "the merge of all values");
}

GRADED_PROPERTY(
    CartEncoding, MatchesWireFormat, /*cases=*/50,
    "cart_encode produces the format specified in cart.h, and cart_decode "
    "restores the same cart.")
{
    const Cart model = ChooseCart(t, /*extreme=*/true);
    const StudentCart cart(t, model);
    const std::string bytes = BytesOf(model);
    std::optional<StudentCart> back;

    for (const uint64_t capacity :
         {uint64_t{0}, uint64_t{bytes.size() / 2}, uint64_t{bytes.size()},
          uint64_t{bytes.size() + 7}}) {
        const Encoded encoded = cart.Encode(capacity);

        t.ExpectCode(capacity < bytes.size() ? DYN_ERANGE : DYN_OK,
                     encoded.code,
                     Format("cart_encode of a {}-byte cart with capacity {}",
                            bytes.size(), capacity));
        t.Expect(encoded.length == bytes.size(),
                 Format("*length is {}", bytes.size()),
                 std::to_string(encoded.length));
        t.Expect(encoded.code != DYN_OK || encoded.bytes == bytes,
                 "the encoding '" + bytes + "'", "'" + encoded.bytes + "'");
    }
    t.ExpectCode(DYN_OK, StudentCart::Decode(t, bytes, &back),
                 "cart_decode of a valid encoding");
    ExpectSameCart(t, *back, model, "the decoded cart");
}

GRADED_TEST(CartEncoding, RejectsCorruptInput,
            "cart_decode and cart_reconcile reject any input that "
            "cart_encode could not have produced.")
{
    const std::string longest(CART_ITEM_MAX, 'x');
    const CorruptEncoding damaged[] = {
        {"with an item that has no count", "book"},
        {"with an empty count", "book= pen=1"},
        {"with an empty item name", "=1"},
        {"with a count of 0", "book=0"},
        {"with a leading zero", "book=02"},
        {"with an invalid count", "book=2x"},
        {"with a negative count", "book=-2"},
        {"with a count of 2^32", "book=4294967296"},
        {"with a count of 2^32 + 1", "book=4294967297"},
        {"with a count of 9,999,999,999", "book=9999999999"},
        {"with a plus sign", "book=+2"},
        {"with a trailing newline", "book=2\n"},
        {"with only a space", " "},
        {"with an item after a longer name that starts with it", "ab=1 a=1"},
        {"with only its last two items out of order", "a=1 c=1 b=1"},
        {"with byte 127 in an item name", "b\x7f=1"},
        {"with a count of 2^64 + 1", "book=18446744073709551617"},
        {"with a leading space", " book=2"},
        {"with a trailing space", "book=2 "},
        {"with two consecutive spaces", "book=2  pen=1"},
        {"with items that are not in ascending order", "pen=1 book=2"},
        {"with a duplicate item", "book=1 book=1"},
        {"with a NUL byte as a separator", std::string("book=1\0pen=1", 12)},
        {"with a NUL byte in an item name", std::string("bo\0k=1", 6)},
        {"with a non-ASCII byte in an item name", "b\xc3\xb6k=1"},
        {"with a tab in an item name", "bo\tk=1"},
        {"with '=' in an item name", "bo=k=1"},
        {"with a 65-byte item name", longest + "x=1"}};
    std::optional<StudentCart> cart;

    t.ExpectCode(DYN_OK, StudentCart::Decode(t, "book=2 pen=4294967295", &cart),
                 "cart_decode of a valid encoding");
    ExpectCart(t, cart->All(), {{"book", 2}, {"pen", UINT32_MAX}},
               "the decoded cart");
    t.ExpectCode(DYN_OK, StudentCart::Decode(t, longest + "=1", &cart),
                 "cart_decode of a 64-byte item name");
    for (const auto &[what, bad] : damaged) {
        t.ExpectCode(DYN_ECORRUPT, StudentCart::Decode(t, bad, &cart),
                     "cart_decode of input " + what);
        t.ExpectCode(DYN_ECORRUPT,
                     StudentCart::Reconcile(t, {"a=1", bad, "c=1"}, &cart),
                     "cart_reconcile of three values, the second " + what);
    }
    t.ExpectCode(DYN_ECORRUPT, StudentCart::Reconcile(t, {"a", "c=1"}, &cart),
                 "cart_reconcile of two values, the first without a count");
    t.ExpectCode(DYN_ECORRUPT, StudentCart::Reconcile(t, {"a=1", "c"}, &cart),
                 "cart_reconcile of two values, the last without a count");
}

GRADED_TEST(BadInput, CartRejectsInvalidArguments,
            "NULL pointers, invalid item names, counts that would overflow "
            "and out-of-range indexes are rejected.")
{
    const std::string longest(CART_ITEM_MAX, 'x');
    StudentCart cart(t);
    std::string item;
    uint64_t count;

    ExpectCartNullsRefused(t);
    t.ExpectCode(DYN_ENOENT, cart.At(0, &item, &count),
                 "cart_at on an empty cart");
    for (const std::string &bad :
         {std::string(), longest + "x", std::string("two words"),
          std::string("a=b"), std::string("\x7f"), std::string("\0", 1)}) {
        t.ExpectCode(DYN_EINVAL, cart.Add(bad, 1),
                     "cart_add with an invalid item name");
    }
    t.ExpectCode(DYN_OK, cart.Add(longest, 1),
                 "cart_add with a 64-byte item name");
    t.ExpectCode(DYN_OK, cart.Add("pen", UINT32_MAX - 1),
                 "cart_add of UINT32_MAX - 1 units");
    t.ExpectCode(DYN_ERANGE, cart.Add("pen", 2), "cart_add of 2 more units");
    t.ExpectCode(DYN_OK, cart.Add("pen", 1), "cart_add of 1 more unit");
    t.ExpectCode(DYN_ERANGE, cart.Add("pen", UINT32_MAX),
                 "cart_add of UINT32_MAX more units");
    t.ExpectCode(DYN_EINVAL, cart.Add("ink", 0), "cart_add of 0 units");
    t.ExpectCode(DYN_OK, cart.Merge(StudentCart(t, {{"pen", 1}})),
                 "cart_merge");
    ExpectCart(t, cart.All(), {{"pen", UINT32_MAX}, {longest, 1}}, "the cart");
    t.ExpectCode(DYN_ENOENT, cart.At(2, &item, &count),
                 "cart_at with index 2 on a cart of two items");
    t.ExpectCode(DYN_ENOENT, cart.At(UINT64_MAX, &item, &count),
                 "cart_at with index 2^64 - 1");
}

GRADED_TEST(Resurfacing, DeletedItemReappears,
            "cart_resurfacing builds a history in which a removed item "
            "reappears in the final merged cart, even though the removal "
            "descends from every addition of that item.")
{
    cart_history history;

    t.ExpectCode(DYN_OK, StudentResurfacing(t, &history), "cart_resurfacing");
    const std::vector<Cart> carts = CartsOf(t, history);
    t.Expect(history.removal < carts.size() &&
                 history.writes[history.removal].change == CART_REMOVES,
             "`removal` is the index of a write that removes an item",
             Format("write {} does not remove an item", history.removal));
    // seen[i] is a bitmask of write i and all writes that it descends from.
    std::vector<uint32_t> seen;
    uint32_t read = 0;
    for (size_t i = 0; i < carts.size(); i++) {
        seen.push_back(uint32_t{1} << i);
        for (size_t k = 0; k < i; k++)
            if ((history.writes[i].read >> k & 1) != 0)
                seen[i] |= seen[k];
        read |= seen[i] & ~(uint32_t{1} << i);
    }
    const uint32_t item = history.writes[history.removal].item;
    Cart left;
    std::string which;
    for (size_t i = 0; i < carts.size(); i++) {
        const cart_write &write = history.writes[i];

        t.Expect(write.change != CART_ADDS || write.item != item ||
                     (seen[history.removal] >> i & 1) != 0,
                 Format("the removal (write {}) descends from every write that "
                        "adds the item",
                        history.removal),
                 Format("the removal does not descend from write {}", i));
        if ((read >> i & 1) == 0) {
            left = MergedCarts(left, carts[i]);
            which += (which.empty() ? "" : ", ") + std::to_string(i);
        }
    }
    t.Expect(left.count(Format("item{}", item)) == 1,
             Format("item{} is in the final merged cart", item),
             "the writes with no descendants are " + which +
                 "; merging their carts yields " + Show(left));
}

// ---- Part F: carts in the replicated store ----

std::string ValueOf(Trial &t, const std::vector<std::string> &found,
                    const std::string &added, const std::string &removed)
{
    std::optional<StudentCart> cart;
    std::string which;

    for (const std::string &value : found)
        which += (which.empty() ? "" : ", ") + Quoted(value);
    which = "cart_reconcile of {" + which + "} (the values returned by a get)";
    t.ExpectCode(DYN_OK, StudentCart::Reconcile(t, found, &cart), which);
    if (!added.empty())
        t.ExpectCode(DYN_OK, cart->Add(added, 1), "cart_add");
    if (!removed.empty())
        t.ExpectCode(DYN_OK, cart->Remove(removed),
                     Format("cart_remove of '{}' after {}", removed, which));
    return cart->Bytes();
}

GRADED_WORLD(CartStore, MergesConcurrentAddAndRemove, /*cases=*/1,
             /*explored=*/0,
             "When two clients update the same cart concurrently, the merged "
             "cart contains both clients' additions. An item that one client "
             "removed resurfaces, because the other client's cart still "
             "contains it.")
{
    const Setup setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2);
    World world(t, setup);
    const std::string rule =
        "a get returns the values that were written, except those that have "
        "been superseded";
    StoreClient client{t, &world, rule, kPutMs, kGetMs};
    const auto found = [&](int get) { return OperationOf(world, get).values; };

    client.Put(Node(1), "cart", ValueOf(t, {}, "book", ""));
    const int get = client.ExpectGet(Node(2), "cart", {"book=1"});
    client.Put(Node(2), "cart", ValueOf(t, found(get), "pen", ""), get);
    client.Put(Node(2), "cart", ValueOf(t, found(get), "cup", "book"), get);
    const int both =
        client.ExpectGet(Node(3), "cart", {"book=1 pen=1", "cup=1"});
    const std::string cart = ValueOf(t, found(both), "ink", "");
    t.Expect(cart == "book=1 cup=1 ink=1 pen=1",
             "the cart 'book=1 cup=1 ink=1 pen=1', which is the union of "
             "both siblings plus ink",
             "'" + cart + "'");
    client.Put(Node(1), "cart", cart, both);
    const int last = client.ExpectGet(Node(2), "cart", {cart});
    client.Put(Node(3), "cart", ValueOf(t, found(last), "", "book"), last);
    for (const uint32_t node : AllNodes(setup))
        client.ExpectGet(node, "cart", {"cup=1 ink=1 pen=1"});
    world.Close();
}

} // namespace
} // namespace judge

#include "lab3-vclock/cart_model.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

// The items that one put adds to and removes from the cart.
struct Change {
    std::string added, removed;
};

// Returns the operation IDs of the clients' puts, in the order in which they
// were issued.
std::vector<int> PutsOf(const History &history)
{
    std::vector<int> puts;

    for (const Operation &op : history)
        if (op.is_put && op.key != kFinalWriteKey)
            puts.push_back(op.id);
    return puts;
}

} // namespace

Cart MergedCarts(const Cart &a, const Cart &b)
{
    std::set<Cart::value_type> lines(a.begin(), a.end());
    Cart merged;

    // The union is sorted by item and count, and each item's last line wins.
    lines.insert(b.begin(), b.end());
    for (const auto &[item, count] : lines)
        merged[item] = count;
    return merged;
}

std::string BytesOf(const Cart &cart)
{
    std::string bytes;

    for (const auto &[item, count] : cart)
        bytes += Format("{}{}={}", bytes.empty() ? "" : " ", item, count);
    return bytes;
}

std::optional<Cart> CartOf(const std::string &bytes)
{
    Cart cart;
    size_t at = 0;

    while (at < bytes.size()) {
        const size_t end = std::min(bytes.find(' ', at), bytes.size());
        const size_t equals = bytes.find('=', at);

        if (equals >= end)
            return std::nullopt;
        const std::string count = bytes.substr(equals + 1, end - equals - 1);
        if (count.empty() || count.size() > 10 ||
            count.find_first_not_of("0123456789") != std::string::npos)
            return std::nullopt;
        cart[bytes.substr(at, equals - at)] = std::stoull(count);
        at = end + 1;
    }
    // Validate the names and counts. Any other defect is caught by comparing
    // the input with the canonical encoding.
    for (const auto &[item, count] : cart)
        if (item.empty() || item.size() > CART_ITEM_MAX || count < 1 ||
            count > UINT32_MAX || std::ranges::any_of(item, [](char c) {
                return c < '!' || c > '~';
            }))
            return std::nullopt;
    if (BytesOf(cart) != bytes)
        return std::nullopt;
    return cart;
}

Cart ChooseCart(Trial &t, bool extreme)
{
    static const std::string items[] = {
        "a", "ab", "b", "book", "~", "!",
        // "a!" sorts after "a", although '!' sorts before '='.
        "a!", "B", std::string(CART_ITEM_MAX - 1, 'x') + "1",
        std::string(CART_ITEM_MAX - 1, 'x') + "2"};
    const uint64_t large[] = {10, 100, 1000000000, 4000000000, UINT32_MAX};
    Cart cart;

    if (t.Choose(5) == 0)
        return cart;
    for (const std::string &item : items)
        if (const uint64_t choice = t.Choose(6); choice >= 3)
            cart[item] =
                choice == 5 ? large[t.Choose(extreme ? 5 : 3)] : choice - 2;
    return cart;
}

void ExpectCart(Trial &t, const Cart &seen, const Cart &expected,
                const std::string &what)
{
    const auto items = [](const Cart &cart) {
        std::vector<std::string> all;

        for (const auto &item : cart)
            all.push_back(Show(Cart{item}));
        return all;
    };

    if (seen != expected)
        FailWithDifference(t, what, "item", items(expected), items(seen));
}

std::vector<Cart> CartsOf(Trial &t, const cart_history &history)
{
    std::vector<Cart> carts;

    t.Expect(history.count <= CART_WRITES_MAX, "at most 32 writes",
             std::to_string(history.count));
    for (size_t i = 0; i < history.count; i++) {
        const cart_write &write = history.writes[i];
        const std::string item = Format("item{}", write.item),
                          number = Format("write {}", i);
        Cart cart;

        t.Expect(write.read >> i == 0,
                 number + " depends only on earlier writes",
                 "its `read` mask includes the write itself or a later write");
        t.Expect(write.item <= 255, number + " has an item ID in 0 .. 255",
                 std::to_string(write.item));
        for (size_t k = 0; k < i; k++)
            if ((write.read >> k & 1) != 0)
                cart = MergedCarts(cart, carts[k]);
        if (write.change == CART_ADDS) {
            cart[item]++;
        } else {
            t.Expect(write.change == CART_REMOVES,
                     number + " has `change` set to CART_ADDS or CART_REMOVES",
                     std::to_string(write.change));
            t.Expect(cart.erase(item) == 1,
                     number + " removes an item that is in its cart",
                     Show(cart) + " does not contain " + item);
        }
        carts.push_back(cart);
    }
    return carts;
}

void ExpectNoItemIsLost(Trial &t, const Faults &faults)
{
    RandomCase drawn =
        DrawCase(t, {.setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2),
                     .faults = faults,
                     .features = kSpareNodes | kBursts | kForwarding});
    std::vector<Change> changes; // one per put, in the order issued

    for (std::vector<ClientOperation> &client : drawn.clients)
        for (ClientOperation &next : client) {
            if (!next.is_put)
                continue;
            const std::string item = "item-" + next.value;
            const bool removes = t.Choose(3) == 2;
            const uint64_t which = t.Choose(8);

            next.value_of = [&t, &changes, item, removes,
                             which](const std::vector<std::string> &found) {
                std::optional<StudentCart> cart;
                Change change = {item, ""};
                Cart expected;

                t.ExpectCode(DYN_OK, StudentCart::Reconcile(t, found, &cart),
                             "cart_reconcile of the values returned by a get");
                for (const std::string &value : found)
                    expected =
                        MergedCarts(expected, CartOf(value).value_or(Cart{}));
                if (removes && !expected.empty()) {
                    auto it = expected.begin();
                    std::advance(it, which % expected.size());
                    change.removed = it->first;
                    t.ExpectCode(DYN_OK, cart->Remove(change.removed),
                                 "cart_remove of an item that is in the cart");
                    expected.erase(it);
                }
                t.ExpectCode(DYN_OK, cart->Add(item, 1), "cart_add");
                expected[item] = 1;
                const std::string bytes = cart->Bytes();
                t.Expect(bytes == BytesOf(expected),
                         "the cart encodes to '" + BytesOf(expected) + "'",
                         "'" + bytes + "'");
                cart->Close();
                changes.push_back(change);
                return bytes;
            };
        }
    World world(t, drawn.setup);
    drawn.Run(&world);
    world.Expect(drawn.Check(world.Operations()));

    const History &history = world.Operations();
    const std::vector<int> puts = PutsOf(history);
    for (const Operation &get : history) {
        if (get.is_put || !Succeeded(get) || get.key == kFinalWriteKey)
            continue;
        std::optional<StudentCart> cart;
        t.ExpectCode(DYN_OK, StudentCart::Reconcile(t, get.values, &cart),
                     "cart_reconcile of the values returned by a get");
        const Cart seen = cart->All();
        cart->Close();
        const std::string description =
            Format("{} returned {}, which cart_reconcile merges into {}",
                   DescribeOperation(get), Outcome(get), Show(seen));
        std::set<std::string> added, removed;
        for (size_t i = 0; i < puts.size(); i++) {
            const Operation &put = history[puts[i]];

            if (put.invoked > get.returned)
                break;
            added.insert(changes[i].added);
            removed.insert(changes[i].removed);
        }
        for (size_t i = 0; i < puts.size(); i++) {
            const Operation &put = history[puts[i]];
            const std::string &item = changes[i].added;

            if (Succeeded(put) && Precedes(put, get) &&
                !removed.contains(item) && !seen.contains(item))
                world.Break("an item that was added stays in the cart until a "
                            "client removes it",
                            Format("{}; '{}' was added by {}", description,
                                   item, DescribeOperation(put)),
                            {get.id, put.id});
        }
        for (const auto &[item, count] : seen)
            if (!added.contains(item))
                world.Break(
                    "the cart contains only items that a client has added",
                    description + "; no client added '" + item + "'", {get.id});
    }
    world.Close();
}

} // namespace judge

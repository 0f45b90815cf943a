// merkle_test.cc: hidden graded tests for merkle.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "lab4-failure/merkle_model.h"

#include <algorithm>

namespace judge
{
namespace
{

// ---- Part D ----

GRADED_TEST(MerkleKeys, SupportsBinaryData,
            "Keys and values may contain arbitrary bytes and may have any "
            "size that merkle.h allows.")
{
    const std::string zeros[] = {std::string(1, '\0'),
                                 std::string(2, '\0'),
                                 {"k\0a", 3},
                                 {"k\0b", 3},
                                 "k",
                                 "\xff\xff",
                                 std::string(256, '\0')};
    MerkleTwin twin(t), other(t);

    for (const std::string &key : zeros) {
        twin.Put(key, key);
        twin.ExpectRoot("after inserting " + ShowValue(key));
    }
    twin.ExpectDescription({});
    other.Put("k", {"v\0w", 3});
    twin.Put("k", {"v\0x", 3});
    twin.ExpectDifference({}, other.model.Describe({}));
    other.ExpectDifference({}, twin.model.Describe({}));
    twin.Put("large", std::string(1 << 20, 'v'));
    twin.Remove({"k\0a", 3});
    twin.ExpectRoot("after the last step");
    // A full leaf in which every key has the maximum length.
    MerkleTwin full(t);
    for (char c = 'a'; c < 'a' + 16; c++)
        full.Put(std::string(256, c), "v");
    full.ExpectDescription({});
    other.ExpectDifference({}, full.model.Describe({}));
}

GRADED_PROPERTY(MerkleCompare, HandlesFuzzedInput, /*cases=*/150,
                "merkle_compare rejects an invalid description, "
                "and compares any valid description as "
                "merkle.h specifies.")
{
    const uint64_t sizes[] = {0, 2, 16, 17, 40};
    MerkleTwin ours(t);
    MerkleModel theirs;

    ours.PutMany(/*first=*/0, 1 + sizes[t.Choose(5)], /*revision=*/1);
    const uint64_t count = 1 + sizes[t.Choose(5)];
    theirs.PutMany(t.Choose(3), count, /*revision=*/1);
    std::string bytes = theirs.Describe({});
    for (uint64_t changes = t.Choose(3); changes > 0; changes--) {
        const size_t at = t.Choose(std::min<size_t>(bytes.size(), 40));

        switch (t.Choose(3)) {
        case 0:
            bytes[at] = static_cast<char>(bytes[at] ^ (1 << t.Choose(8)));
            break;
        case 1:
            bytes.erase(at, 1 + t.Choose(20));
            break;
        default:
            const char byte = static_cast<char>(t.Choose(3));

            bytes.insert(at, 1 + t.Choose(20), byte);
        }
        if (bytes.empty())
            bytes = "L";
    }
    const MerkleNode node =
        t.Choose(3) == 2
            ? NodeOfKey(ManyKey(0), static_cast<uint32_t>(t.Choose(3)))
            : MerkleNode();
    ours.ExpectDifference(node, bytes);
}

GRADED_TEST(MerkleExchange, ScalesToLargeTrees,
            "The size of an exchange grows with the number of differing keys "
            "and with the logarithm of the total number of keys, even for "
            "100,000 keys.")
{
    ExpectCheapExchange(t, /*count=*/100000, /*differ=*/10);
}

// A node that has lost its disk starts with an empty tree, and must discover
// every key from the descriptions.
GRADED_TEST(MerkleExchange, RefillsAnEmptyTree,
            "If one tree is empty, an exchange finds every key of the other "
            "tree, no matter which side starts the exchange.")
{
    MerkleTwin full(t), empty(t);

    full.PutMany(/*first=*/0, /*count=*/3000, /*revision=*/1);
    for (MerkleTwin *from : {&full, &empty}) {
        MerkleTwin *const to = from == &full ? &empty : &full;
        const Exchange exchange = ExchangeAll(
            [&](const MerkleNode &node) { return to->ExpectDescription(node); },
            from);

        t.Expect(exchange.keys.size() == 3000, "the exchange finds 3000 keys",
                 std::to_string(exchange.keys.size()));
    }
}

// Keeps about MERKLE_LEAF_MAX keys with a common prefix in a tree, so that
// several levels are split and collapsed again and again.
void ExpectDeepHistory(Trial &t)
{
    static const std::vector<std::string> deep =
        KeysWithCommonPrefix(MERKLE_LEAF_MAX + 3, /*depth=*/2);
    const auto key = [&] {
        return t.Choose(5) == 4 ? ManyKey(t.Choose(3))
                                : deep[MERKLE_LEAF_MAX - 3 + t.Choose(6)];
    };
    MerkleTwin twin(t);
    MerkleModel earlier;
    const auto put = [&](const char *value) { twin.Put(key(), value); };
    const auto query = [&] {
        const auto depth = static_cast<uint32_t>(t.Choose(5));
        const MerkleNode node = NodeOfKey(key(), depth);

        if (const uint64_t kind = t.Choose(3); kind == 0)
            twin.ExpectHash(node, Show(node));
        else if (kind == 1)
            twin.ExpectDescription(node);
        else
            twin.ExpectDifference(node, earlier.Describe(node));
    };

    for (size_t i = 0; i < MERKLE_LEAF_MAX; i++)
        twin.Put(deep[i], "v");
    RunRandomSteps(t, 150,
                   {[&] { put("v"); }, [&] { put(""); },
                    [&] { twin.Remove(key()); }, query, query,
                    [&] { twin.ExpectRoot("after the last step"); },
                    [&] { earlier = twin.model; }});
    twin.ExpectRoot("at the end");
}

GRADED_PROPERTY(Merkle, MatchesModelOnRandomOperations, /*cases=*/12,
                "A tree stays correct throughout a long sequence of "
                "insertions and removals.")
{
    MerkleTwin twin(t);
    uint64_t inserted = 0;
    const auto insert = [&] {
        const uint64_t count = t.Between(1, 400);

        twin.PutMany(inserted, count, /*revision=*/1);
        inserted += count;
    };
    const auto remove = [&] {
        const uint64_t first = t.Choose(inserted + 1),
                       count = t.Between(1, 400);

        for (uint64_t i = first; i < std::min(inserted, first + count); i++)
            twin.Remove(ManyKey(i));
    };
    const auto check = [&] {
        const std::string key = ManyKey(t.Choose(inserted + 1));

        twin.ExpectRoot("after the last step");
        twin.ExpectDescription(NodeOfKey(key, uint32_t(t.Choose(4))));
    };

    RunRandomSteps(t, 12, {insert, remove, check});
    check();
    ExpectDeepHistory(t);
}

} // namespace
} // namespace judge

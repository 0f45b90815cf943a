// merkle_public_test.cc: public graded tests for merkle.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "lab4-failure/merkle_model.h"
#include "lab4-failure/similar_inputs_fixture.h"
#include "simulator/colliding_keys.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

// ---- Part D: keys ----

GRADED_TEST(Merkle, PutsOverwritesAndRemovesKeys,
            "A tree contains each key once, no matter how often the key was "
            "put, until the key is removed.")
{
    MerkleTwin twin(t);

    twin.ExpectRoot("after merkle_open");
    twin.Put("tea", "green");
    twin.Put("cup", "");
    twin.ExpectRoot("after two puts");
    twin.Put("tea", "black");
    twin.ExpectRoot("after 'tea' was overwritten");
    twin.Put("tea", "black");
    twin.ExpectRoot("after the same value was put again");
    twin.Remove("pot");
    twin.Remove("tea");
    twin.Remove("tea");
    twin.ExpectRoot("after 'tea' was removed");
    twin.Remove("cup");
    twin.Remove("cup");
    twin.ExpectRoot("after all keys were removed");
    twin.Put({"k\0a", 3}, {"v\0w", 3});
    twin.Put({"k\0b", 3}, "v");
    twin.Put(std::string(KEY_SIZE_MAX, 'k'), "v");
    twin.ExpectRoot("after putting two binary keys and a long key");
}

// ---- Part D: hashes ----

// Chooses a random subtree at any depth, on the path to the key.
MerkleNode ChooseNode(Trial &t, const std::string &key)
{
    const uint32_t depths[] = {0, 1, 2, 3, 4, 5, 31, 32};

    return NodeOfKey(key, ChooseFrom(t, depths));
}

// Fills a tree, and interleaves updates of five keys with calls to `check`. The
// subtrees passed to `check` are on the paths to those keys, where cached
// hashes go stale.
void CheckRandomUpdates(Trial &t,
                        void (*check)(MerkleTwin &, const MerkleNode &))
{
    const uint64_t sizes[] = {0, 1, 15, 16, 17, 18, 60, 300, 700};
    const uint64_t size = ChooseFrom(t, sizes);
    // The first three of the keys are in the tree, if it has that many.
    const uint64_t first = std::max<uint64_t>(size, 3) - 3;
    const auto key = [&] { return ManyKey(first + t.Choose(5)); };
    MerkleTwin twin(t);
    const auto put = [&] {
        const uint64_t number = first + t.Choose(5);

        twin.Put(ManyKey(number), ManyStored(number, t.Choose(3)));
    };
    const auto query = [&] { check(twin, ChooseNode(t, key())); };

    if (size > 0)
        twin.PutMany(/*first=*/0, size, /*revision=*/1);
    RunRandomSteps(t, 16, {put, [&] { twin.Remove(key()); }, query});
    query();
}

// Two replicas rarely receive the same writes in the same order, because
// messages are lost and later repaired. The hash must depend only on the
// current contents.
GRADED_PROPERTY(MerkleHash, DependsOnlyOnContents, /*cases=*/60,
                "The hash of a tree depends only on its current keys and "
                "values, not on the order of earlier puts and removes.")
{
    CheckRandomUpdates(t, [](MerkleTwin &twin, const MerkleNode &) {
        twin.ExpectRoot("at this point");
    });
}

GRADED_TEST(
    MerkleHash, SplitsAndCollapsesLeaves,
    "A subtree with up to 16 keys is hashed as a leaf. A larger subtree is "
    "hashed from its 16 children.")
{
    MerkleTwin twin(t);

    for (uint64_t i = 0; i < 20; i++) {
        twin.PutMany(i, /*count=*/1, /*revision=*/1);
        twin.ExpectRoot(Format("after insertion {}", i + 1));
    }
    for (uint64_t i = 20; i > 0; i--) {
        // Remove the keys in a different order than they were inserted.
        twin.Remove(ManyKey(i * 7 % 20));
        twin.ExpectRoot(Format("after removal {}", 21 - i));
    }
}

GRADED_TEST(MerkleHash, HandlesLongCommonPrefixes,
            "A subtree with more than 16 keys is split into 16 children, "
            "even if all of its keys fall into the same child.")
{
    const std::vector<std::string> keys =
        KeysWithCommonPrefix(/*count=*/18, /*depth=*/3);
    MerkleTwin twin(t);

    for (const std::string &key : keys) {
        twin.Put(key, "v");
        twin.ExpectRoot("after inserting " + ShowValue(key) +
                        " (all keys share a prefix of 3 hex digits)");
    }
    for (uint32_t depth = 1; depth <= 5; depth++)
        twin.ExpectHash(NodeOfKey(keys[0], depth),
                        Show(NodeOfKey(keys[0], depth)));
    for (const std::string &key : keys) {
        twin.Remove(key);
        twin.ExpectRoot("after removing " + ShowValue(key));
    }
}

GRADED_PROPERTY(MerkleHash, HashesArbitrarySubtrees, /*cases=*/60,
                "The hash of a subtree covers exactly the keys whose "
                "positions start with the subtree's hex digits.")
{
    CheckRandomUpdates(t, [](MerkleTwin &twin, const MerkleNode &node) {
        twin.ExpectHash(node, Show(node));
    });
}

// Catches a tree that hashes or compares only a part of each value.
GRADED_TEST(MerkleHash, CoversTheWholeValue,
            "A hash changes with any byte of a stored value, however long the "
            "value is.")
{
    MerkleTwin twin(t);

    for (const size_t size : {17, 257, 4097, 65537}) {
        std::string value(size, 'v');

        // The last put restores the first value.
        for (const char last : {'a', 'b', 'a'}) {
            value.back() = last;
            twin.Put("tea", value);
            twin.ExpectRoot(
                Format("after changing the last of {} bytes", size));
        }
    }
}

// Catches an update counter that wraps around, so that a stale cached hash
// looks current.
GRADED_TEST(MerkleHash, StaysCurrentAtAnyAge,
            "A hash reflects every update, however many updates there were "
            "since the last merkle_hash.")
{
    constexpr uint64_t kKeys = 256;
    MerkleTwin twin(t);
    uint64_t revision = 1;

    twin.PutMany(/*first=*/0, kKeys, revision);
    twin.ExpectRoot("after 256 insertions");
    for (const uint64_t passes : {1, 256}) {
        // The model needs only the last pass.
        for (uint64_t pass = 1; pass < passes; pass++)
            t.ExpectCode(DYN_OK,
                         twin.tree.PutMany(/*first=*/0, kKeys, ++revision),
                         "merkle_put");
        twin.PutMany(/*first=*/0, kKeys, ++revision);
        twin.ExpectRoot(Format("after {} more updates", passes * kKeys));
    }
}

// ---- Part D: comparing ----

GRADED_PROPERTY(MerkleDescribe, ListsKeysOrChildHashes, /*cases=*/50,
                "The description of a subtree lists its keys if there are at "
                "most 16. Otherwise it lists the hashes of the 16 children.")
{
    CheckRandomUpdates(t, [](MerkleTwin &twin, const MerkleNode &node) {
        twin.ExpectDescription(node);
    });
}

GRADED_TEST(MerkleDescribe, ReportsRequiredBufferSize,
            "merkle_describe reports the required length even if the buffer "
            "is too small, and writes nothing to the buffer in that case.")
{
    MerkleTwin empty(t), leaf(t), tree(t);

    leaf.Put("tea", "green");
    leaf.Put("cup", "white");
    tree.PutMany(/*first=*/0, /*count=*/17, /*revision=*/1);
    for (MerkleTwin *twin : {&empty, &leaf, &tree}) {
        const std::string right = twin->model.Describe({});
        const uint64_t size = right.size();

        for (const uint64_t capacity :
             {uint64_t(0), size - 1, size, size + 1}) {
            const Encoded seen = twin->tree.Describe({}, capacity);

            t.ExpectCode(capacity < size ? DYN_ERANGE : DYN_OK, seen.code,
                         Format("merkle_describe with a capacity of {} for a "
                                "description of {} bytes",
                                capacity, size));
            t.Expect(seen.length == size, Format("*length is {}", size),
                     std::to_string(seen.length));
            if (capacity >= size)
                ExpectBytes(t, seen.bytes, right, "the description");
        }
    }
}

GRADED_PROPERTY(
    MerkleCompare, ReportsDifferences, /*cases=*/80,
    "If neither subtree has more than 16 keys, merkle_compare reports the "
    "keys that differ. Otherwise it reports the children whose hashes differ.")
{
    const uint64_t sizes[] = {0, 1, 3, 16, 17, 18, 60, 300};
    const uint64_t keys = sizes[t.Choose(8)];
    MerkleTwin ours(t), theirs(t);

    if (keys > 0)
        ours.PutMany(/*first=*/0, keys, /*revision=*/1);
    // The other tree is either nearly identical to ours or has an independently
    // chosen size.
    const uint64_t same = t.Choose(2) == 0 ? keys : sizes[t.Choose(8)];
    if (same > 0)
        theirs.PutMany(/*first=*/0, same, /*revision=*/1);
    for (uint64_t changes = t.Choose(4); changes > 0; changes--) {
        MerkleTwin &changed = t.Choose(2) == 0 ? ours : theirs;
        const uint64_t number = t.Choose(keys + 2);

        if (t.Choose(3) == 0)
            changed.Remove(ManyKey(number));
        else
            changed.Put(ManyKey(number), ManyStored(number, 1 + t.Choose(2)));
    }
    const MerkleNode node = t.Choose(2) == 0
                                ? MerkleNode()
                                : ChooseNode(t, ManyKey(t.Choose(keys + 3)));
    ours.ExpectDifference(node, theirs.model.Describe(node));
    theirs.ExpectDifference(node, ours.model.Describe(node));
    if (keys != MERKLE_LEAF_MAX)
        return;
    // Two full leaves can differ in twice as many keys.
    MerkleModel disjoint;
    disjoint.PutMany(/*first=*/1000, MERKLE_LEAF_MAX, /*revision=*/1);
    ours.ExpectDifference({}, disjoint.Describe({}));
}

// A faulty or malicious peer could send any of these descriptions.
GRADED_TEST(MerkleCompare, RejectsCorruptInput,
            "merkle_compare rejects an invalid description "
            "and leaves the tree unchanged.")
{
    MerkleTwin small(t), large(t);
    MerkleModel two, one, seventeen;
    MerkleDifference none;

    small.Put("tea", "green");
    large.PutMany(/*first=*/0, /*count=*/40, /*revision=*/1);
    two.Put("tea", "black");
    two.Put("cup", "white");
    one.Put("tea", "black");
    seventeen.PutMany(/*first=*/0, /*count=*/17, /*revision=*/1);
    const std::string good = two.Describe({}), inner = seventeen.Describe({});
    // Both keys have the same length.
    const size_t half = 3 + (good.size() - 3) / 2;
    std::string many = "L" + BigEndian(17, 2), longest(257, 'k');

    // A description whose only defect is that it has too many keys for a leaf.
    std::map<Digest, std::string> sorted;
    for (uint64_t i = 0; i < 17; i++)
        sorted[Md5(ManyKey(i))] = ManyKey(i);
    for (const auto &[position, key] : sorted)
        many += BigEndian(key.size(), 2) + key + std::string(16, 'h');
    std::vector<CorruptEncoding> bad = {
        {"that has an unknown tag", "M" + good.substr(1)},
        {"that lists 17 keys", many},
        {"that contains an empty key",
         "L" + BigEndian(1, 2) + BigEndian(0, 2) + std::string(16, 'h')},
        {"that contains a 257-byte key", "L" + BigEndian(1, 2) +
                                             BigEndian(257, 2) + longest +
                                             std::string(16, 'h')},
        {"whose keys are in descending order",
         good.substr(0, 3) + good.substr(half) + good.substr(3, half - 3)},
        {"that contains a duplicate key",
         good.substr(0, half) + good.substr(3, half - 3)},
        {"that has a count of 1 but two keys",
         "L" + BigEndian(1, 2) + good.substr(3)},
        {"that has a count of 3 but two keys",
         "L" + BigEndian(3, 2) + good.substr(3)},
        {"that has a count of 65535",
         "L" + BigEndian(65535, 2) + good.substr(3)},
        {"that has 16 hashes but an unknown tag", "M" + inner.substr(1)},
        {"that has 15 hashes", inner.substr(0, inner.size() - 16)},
        {"that has 17 hashes", inner + std::string(16, 'h')},
        {"whose last hash is one byte short",
         inner.substr(0, inner.size() - 1)}};
    for (size_t size = 0; size < good.size(); size++)
        bad.push_back({Format("truncated to {} of {} bytes", size, good.size()),
                       good.substr(0, size)});
    bad.push_back({"that has a trailing byte", good + '\0'});
    for (const auto &[what, bytes] : bad)
        for (const MerkleTwin *twin : {&small, &large})
            ExpectMerkleError(t, twin->tree.Compare({}, bytes, &none),
                              "merkle_compare with a description " + what);
    // Well-formed descriptions that are invalid for the given subtree.
    MerkleNode other = NodeOfKey("tea", /*depth=*/2);
    other.path[0] ^= 1;
    ExpectMerkleError(t, small.tree.Compare(other, one.Describe({}), &none),
                      "merkle_compare with a key that is outside the subtree");
    ExpectMerkleError(
        t, small.tree.Compare(NodeOfKey("tea", /*depth=*/32), inner, &none),
        "merkle_compare with an 'N' description at the maximum depth");
    // Each key of a longer description in turn is misplaced or repeated.
    std::map<Digest, std::string> entries;
    const std::vector<std::string> keys =
        KeysWithCommonPrefix(/*count=*/3, /*depth=*/1);
    const auto entry = [](const std::string &key) {
        return BigEndian(key.size(), 2) + key + std::string(16, 'h');
    };
    for (const std::string &key : keys)
        entries[Md5(key)] = entry(key);
    for (const std::string &extra : {keys[0], keys[1], keys[2], ManyKey(0),
                                     ManyKey(1), ManyKey(2), ManyKey(3)}) {
        std::multimap<Digest, std::string> all(entries.begin(), entries.end());
        std::string bytes = "L" + BigEndian(4, 2);

        all.emplace(Md5(extra), entry(extra));
        for (const auto &[position, encoded] : all)
            bytes += encoded;
        large.ExpectDifference(NodeOfKey(keys[0], /*depth=*/1), bytes);
    }
    small.ExpectDifference({}, good);
    large.ExpectDifference({}, inner);
}

// Combines describing and comparing in the same way as anti-entropy does.
GRADED_PROPERTY(
    MerkleExchange, FindsEveryKeyThatDiffers, /*cases=*/25,
    "An exchange finds each differing key exactly once, and reports no other "
    "keys.")
{
    const uint64_t sizes[] = {0, 3, 16, 40, 200, 1000};
    const uint64_t keys = sizes[t.Choose(6)];
    MerkleTwin ours(t), theirs(t);
    std::set<std::string> differ;

    if (keys > 0) {
        ours.PutMany(/*first=*/0, keys, /*revision=*/1);
        theirs.PutMany(/*first=*/0, keys, /*revision=*/1);
    }
    for (uint64_t changes = t.Choose(10); changes > 0; changes--) {
        const uint64_t number = t.Choose(keys + 5);
        MerkleTwin &changed = t.Choose(2) == 0 ? ours : theirs;

        if (!differ.insert(ManyKey(number)).second)
            continue;
        if (number < keys && t.Choose(2) == 0)
            changed.Remove(ManyKey(number));
        else
            changed.Put(ManyKey(number), ManyStored(number, /*revision=*/2));
    }
    for (MerkleTwin *from : {&ours, &theirs}) {
        MerkleTwin *const to = from == &ours ? &theirs : &ours;
        const Exchange exchange = ExchangeAll(
            [&](const MerkleNode &node) { return to->ExpectDescription(node); },
            from);
        const std::set<std::string> found(exchange.keys.begin(),
                                          exchange.keys.end());

        t.Expect(found == differ && found.size() == exchange.keys.size(),
                 Format("{} differing keys are found, each exactly once",
                        differ.size()),
                 Format("{} keys were reported", exchange.keys.size()));
    }
}

// Catches a tree that compares only a part of a key or a digest, or that has a
// maximum depth.
GRADED_TEST(MerkleExchange, KeepsSimilarKeysApart,
            "Keys and values stay distinct even if they, or their digests, "
            "differ in only a few bytes.")
{
    const auto expect_exchange = [](MerkleTwin *ours, MerkleTwin *theirs) {
        ours->ExpectRoot("after the last step");
        (void)ExchangeAll(
            [&](const MerkleNode &node) {
                return theirs->ExpectDescription(node);
            },
            ours);
    };
    std::vector<std::pair<std::string, std::string>> pairs = CollidingPairs();
    MerkleTwin ours(t), theirs(t);

    // The MD5 digests of the first pair share five bytes. Those of the second
    // pair both start with a zero byte.
    pairs.emplace_back(ManyKey(628527), ManyKey(1210466));
    pairs.emplace_back(ManyKey(243), ManyKey(895));
    for (const auto &[first, second] : pairs) {
        ours.Put(first, "v");
        theirs.Put(second, "v");
    }
    expect_exchange(&ours, &theirs);
    // Also use the colliding strings as values, and overwrite one with the
    // other.
    for (const auto &[first, second] : pairs) {
        ours.Put(second, second);
        ours.Put(second, first);
        theirs.Put(first, "v");
        theirs.Put(second, second);
    }
    expect_exchange(&ours, &theirs);
    for (const auto &[first, second] : pairs) {
        ours.Remove(first);
        ours.Remove(first);
    }
    for (const std::string &key : KeysOfADeepSubtree()) {
        ours.Put(key, "v");
        theirs.Put(key, "w");
    }
    expect_exchange(&ours, &theirs);
}

// A replica that missed one write out of 100,000 must not be sent the entire
// data set.
GRADED_TEST(
    MerkleExchange, CostScalesWithDifferences,
    "The size of an exchange grows with the number of differing keys, and "
    "only logarithmically with the total number of keys.")
{
    ExpectCheapExchange(t, /*count=*/1000, /*differ=*/1);
    ExpectCheapExchange(t, /*count=*/1000, /*differ=*/20);
    ExpectCheapExchange(t, /*count=*/10000, /*differ=*/1);
    ExpectCheapExchange(t, /*count=*/10000, /*differ=*/20);
}

// Every put updates a tree. Rehashing all keys each time would cost more than
// the put itself.
GRADED_TEST(MerkleCost, UpdatesHashesIncrementally,
            "An update, together with the following merkle_hash of the whole "
            "tree, calls md5 at most 64 times, regardless of the number of "
            "keys.")
{
    MerkleTwin twin(t);
    uint64_t count = 0;

    for (const uint64_t more : {10, 90, 900, 29000}) {
        twin.PutMany(count, more, /*revision=*/1);
        count += more;
        twin.ExpectRoot(Format("after {} insertions", count));
        for (uint64_t i = 0; i < 9; i++) {
            const uint64_t before = Md5Calls(t), number = i * count / 9;

            if (i % 3 == 0)
                twin.Put(ManyKey(number), ManyStored(number, /*revision=*/2));
            else if (i % 3 == 1)
                twin.Put(Format("new-{}", number), "v");
            else
                twin.Remove(ManyKey(number));
            Digest hash;
            t.ExpectCode(DYN_OK, twin.tree.Hash({}, &hash), "merkle_hash");
            const uint64_t calls = Md5Calls(t) - before;
            t.Expect(calls <= MERKLE_MD5_MAX,
                     Format("at most {} calls to md5 for one update and the "
                            "following merkle_hash, in a tree of {} keys",
                            MERKLE_MD5_MAX, count),
                     Format("{} calls", calls));
            twin.ExpectRoot("after the last update");
        }
    }
}

GRADED_TEST(BadInput, MerkleRejectsInvalidArguments,
            "NULL pointers, empty or oversized keys, and invalid subtrees "
            "are rejected and leave the tree unchanged.")
{
    MerkleTwin twin(t);
    const std::string longest(256, 'k');
    MerkleDifference none;
    Digest hash = {};

    twin.PutMany(/*first=*/0, /*count=*/20, /*revision=*/1);
    ExpectMerkleError(t, twin.tree.Put("", "v"),
                      "merkle_put with an empty key");
    ExpectMerkleError(t, twin.tree.Put(longest + "k", "v"),
                      "merkle_put with a 257-byte key");
    (void)twin.tree.Remove("");
    (void)twin.tree.Remove(longest + "k");
    twin.Put(longest, "v");
    twin.ExpectRoot("after the last step");
    MerkleNode deep, low = NodeOfKey("x", /*depth=*/3),
                     last = NodeOfKey("x", /*depth=*/31);
    deep.depth = MERKLE_DEPTH_MAX + 1;
    low.path[1] |= 1;
    last.path[15] |= 1;
    MerkleNode root;
    root.path[15] = 1;
    for (const MerkleNode &node : {deep, low, last, root}) {
        ExpectMerkleError(t, twin.tree.Hash(node, &hash),
                          "merkle_hash with " + Show(node));
        ExpectMerkleError(t, twin.tree.Describe(node, /*capacity=*/1000).code,
                          "merkle_describe with " + Show(node));
        ExpectMerkleError(t, twin.tree.Compare(node, {"L\0\0", 3}, &none),
                          "merkle_compare with " + Show(node));
    }
    ExpectMerkleNullsRefused(t);
}

} // namespace
} // namespace judge

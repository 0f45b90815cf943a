// strategies_hidden_test.cc: hidden tests of part B (strategies 2 and 3, and
// the encoded partition table).
#include "harness/base/bytes.h"
#include "lab1-ring/table_history_model.h"

#include <algorithm>
#include <set>
#include <vector>

namespace judge
{
namespace
{

GRADED_PROPERTY(Strategy3, SharesFollowWeightsThroughAnyHistory, 50,
                "Under strategy 3, every member owns floor(s) or ceil(s) "
                "partitions, where s = Q * weight / sum of weights.")
{
    const auto check = [&](const RingModel &model, const Nodes &,
                           const Nodes &after) {
        CheckQuotas(t, model, after);
    };

    if (t.Choose(4) > 0)
        return RunWeightedHistory(t, check);
    // With nine partitions, the shares are 1.5, 3 and 4.5, so rounding down
    // leaves one partition unassigned. Regardless of the join order, that
    // partition must not go to the node whose share is exactly 3. The same
    // applies to weights so large that their sum needs more than 10 bits.
    const uint32_t unit = t.Choose(2) == 0 ? 1 : 341;
    std::vector<uint32_t> weights = {1, 2, 3};
    do {
        Twin exact(t, Partitions(9, t.Choose(1000)));

        for (node_id node = 0; node < 3; node++)
            exact.Join(node, unit * weights[node]);
        check(exact.model, {}, exact.ring.Owners());
    } while (std::next_permutation(weights.begin(), weights.end()));
}

// If every partition of a node were followed by a partition of the same
// neighbour, that neighbour would have to take over the entire load when the
// node fails.
GRADED_TEST(Strategy3, ScattersPartitionsOverTheCircle,
            "Each node's partitions are scattered around the circle. Almost "
            "any two nodes are neighbours somewhere on the circle, and few "
            "adjacent partitions have the same owner.")
{
    constexpr uint32_t kNodes = 10, kPartitions = 1000;

    for (const uint64_t seed : {1, 2}) {
        Twin twin(t, Partitions(kPartitions, seed));

        for (node_id node = 0; node < kNodes + 2; node++)
            twin.Join(node, 1);
        // Each node owns about 83 partitions. Fewer than 1 in 10^12 random
        // tables have a node without any of 350 consecutive partitions.
        const Nodes joined = twin.ring.Owners();
        std::map<node_id, uint32_t> latest;
        for (uint32_t p = 0; p < 2 * kPartitions; p++) {
            const node_id node = joined[p % kPartitions];

            if (p - latest[node] > 350)
                t.Fail("each node has partitions all around the circle",
                       "node " + std::to_string(node) + " owns none of the " +
                           std::to_string(p - latest[node] - 1) +
                           " partitions before partition " +
                           std::to_string(p % kPartitions));
            latest[node] = p;
        }
        twin.Leave(3);
        twin.Leave(7);
        const Nodes owners = twin.ring.Owners();
        std::set<std::pair<node_id, node_id>> successors;
        uint32_t runs = 0;
        for (uint32_t p = 0; p < kPartitions; p++) {
            const node_id next = owners[(p + 1) % kPartitions];

            runs += owners[p] == next;
            successors.insert({owners[p], next});
        }
        // In a random table, about 100 pairs of adjacent partitions have the
        // same owner, and all 90 ordered pairs of nodes occur. Fewer than 1 in
        // 10^20 random tables exceed the limit of 200.
        t.Expect(runs <= 200,
                 "at most 200 of the 1000 pairs of adjacent partitions have "
                 "the same owner (about 100 is typical)",
                 std::to_string(runs));
        t.Expect(successors.size() >= 80,
                 "nearly all of the 90 ordered pairs of nodes are neighbours "
                 "somewhere on the circle",
                 std::to_string(successors.size()));
    }
}

GRADED_PROPERTY(Table, GoesOnAfterDecodingAsBefore, 25,
                "A decoded ring behaves like the original: after the same "
                "joins and leaves, the two rings are still equal.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));

    JoinSome(t, twin, 0, 6, 2);
    // Former members are not part of the encoding, so they must not influence
    // later changes.
    for (uint64_t i = t.Choose(3); i > 0 && twin.model.Size() > 0; i--)
        twin.Leave(twin.model.Members()[t.Choose(twin.model.Size())]);
    StudentRing copy(t, twin.ring.Encode());
    const uint64_t changes = t.Between(1, 4);
    for (uint64_t i = 0; i < changes; i++) {
        if (t.Choose(3) > 0 || twin.model.Size() == 0) {
            const node_id node = ChooseNode(t);
            const auto weight = static_cast<uint32_t>(t.Between(1, 3));
            const int expected = twin.Join(node, weight);

            t.ExpectCode(expected, copy.Join(node, weight),
                         "ring_join on the decoded ring");
        } else {
            const node_id node =
                twin.model.Members()[t.Choose(twin.model.Size())];
            const int expected = twin.Leave(node);

            t.ExpectCode(expected, copy.Leave(node),
                         "ring_leave on the decoded ring");
        }
    }
    CompareEncodings(t, twin.model, twin.ring.Encode(), copy.Encode());
}

GRADED_PROPERTY(Table, RefusesDamagedBytes, 8,
                "ring_decode returns DYN_ECORRUPT if its input is truncated, "
                "has trailing bytes, or has been modified anywhere.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));

    JoinSome(t, twin, 0, 4, 2);
    const std::string valid = twin.ring.Encode();
    std::string bytes;
    // Truncate to every length below 40, where a careless decoder would read
    // missing fields, and to one random length.
    for (size_t size = 0; size <= 40 && size < valid.size(); size++) {
        const size_t cut = size < 40 ? size : t.Choose(valid.size());

        bytes = valid.substr(0, cut);
        t.ExpectCode(DYN_ECORRUPT, StudentDecode(t, bytes, "truncated"),
                     "ring_decode of truncated input");
    }
    bytes = valid;
    bytes += static_cast<char>(t.Choose(256));
    t.ExpectCode(DYN_ECORRUPT, StudentDecode(t, bytes, "one trailing byte"),
                 "ring_decode of input with a trailing byte");
    // Modify a random byte, a byte of the seed, which only the checksum
    // protects, and each byte of the checksum.
    std::vector<size_t> offsets = {t.Choose(valid.size()), t.Between(8, 15)};
    for (size_t back = 1; back <= 16; back++)
        offsets.push_back(valid.size() - back);
    for (const size_t at : offsets) {
        bytes = valid;
        bytes[at] = static_cast<char>(bytes[at] ^ (1 + t.Choose(255)));
        t.ExpectCode(
            DYN_ECORRUPT,
            StudentDecode(t, bytes, "byte " + std::to_string(at) + " modified"),
            "ring_decode of input with a modified byte");
    }
    t.ExpectCode(DYN_OK, StudentDecode(t, valid, "valid input"),
                 "ring_decode of valid input");
}

// Builds an encoded table from arbitrary fields, with a correct checksum.
std::string Forge(uint32_t partitions, uint32_t count,
                  const std::vector<std::pair<uint32_t, uint32_t>> &members,
                  const Nodes &owners, const std::string &magic = "DYR3")
{
    std::string bytes = magic + BigEndian(partitions, 4) + BigEndian(1, 8) +
                        BigEndian(count, 4);

    for (const auto &[node, weight] : members)
        bytes += BigEndian(node, 4) + BigEndian(weight, 4);
    for (const node_id owner : owners)
        bytes += BigEndian(owner, 4);
    return Sealed(bytes);
}

GRADED_TEST(Table, RefusesTablesThatBreakARule,
            "ring_decode returns DYN_ECORRUPT for a table that violates a "
            "rule in ring.h, even if its MD5 checksum is correct.")
{
    const struct {
        const char *what;
        std::string bytes;
        int code;
    } cases[] = {
        {"a valid table", Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 2, 1}), DYN_OK},
        {"a valid table with no members", Forge(4, 0, {}, {}), DYN_OK},
        {"a valid table with the smallest and largest node IDs",
         Forge(3, 3, {{0, 1}, {1, 1}, {UINT32_MAX, 1}}, {UINT32_MAX, 0, 1}),
         DYN_OK},
        {"a valid table with the minimum and maximum weights",
         Forge(1025, 2, {{1, 1}, {2, RING_WEIGHT_MAX}},
               [] {
                   Nodes owners(1025, 2);
                   owners[7] = 1;
                   return owners;
               }()),
         DYN_OK},
        {"a valid table with no members and the most partitions",
         Forge(RING_PARTITIONS_MAX, 0, {}, {}), DYN_OK},
        {"a table whose last two members are in descending order",
         Forge(3, 3, {{1, 1}, {3, 1}, {2, 1}}, {1, 2, 3}), DYN_ECORRUPT},
        {"a table whose last weight is above RING_WEIGHT_MAX",
         Forge(4, 2, {{1, RING_WEIGHT_MAX}, {2, RING_WEIGHT_MAX + 1}},
               {1, 2, 2, 1}),
         DYN_ECORRUPT},
        {"a table with a weight of 2^16 + 1",
         Forge(4, 2, {{1, 1}, {2, 65537}}, {1, 2, 2, 1}), DYN_ECORRUPT},
        {"a table in which the last member's share is below one partition",
         Forge(4, 2, {{1, 4}, {2, 1}}, {1, 1, 1, 2}), DYN_ECORRUPT},
        {"a table with a wrong last byte in its magic string",
         Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 2, 1}, "DYR2"), DYN_ECORRUPT},
        {"a table with a wrong first byte in its magic string",
         Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 2, 1}, "CYR3"), DYN_ECORRUPT},
        {"a table with no partitions", Forge(0, 0, {}, {}), DYN_ECORRUPT},
        {"a table with too many partitions",
         Forge(RING_PARTITIONS_MAX + 1, 0, {}, {}), DYN_ECORRUPT},
        {"a table that claims 2^32 - 1 partitions",
         Forge(UINT32_MAX, 1, {{1, 1}}, {1}), DYN_ECORRUPT},
        {"a table that claims 2^32 - 1 members",
         Forge(4, UINT32_MAX, {{1, 1}}, {1, 1, 1, 1}), DYN_ECORRUPT},
        {"a table with so many members that its size in bytes overflows 32 "
         "bits",
         Forge(4, (1u << 29) + 2, {{1, 1}, {2, 1}}, {1, 2, 2, 1}),
         DYN_ECORRUPT},
        {"a table whose member count is too low by one",
         Forge(4, 1, {{1, 1}, {2, 1}}, {1, 2, 2, 1}), DYN_ECORRUPT},
        {"a table with an extra owner",
         Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 2, 1, 1}), DYN_ECORRUPT},
        {"a table whose member count is too high by one",
         Forge(4, 3, {{1, 1}, {2, 1}}, {1, 2, 2, 1}), DYN_ECORRUPT},
        {"a table with owners but no members", Forge(4, 0, {}, {1, 1, 1, 1}),
         DYN_ECORRUPT},
        {"a table with a missing owner",
         Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 2}), DYN_ECORRUPT},
        {"a table with a weight of 0",
         Forge(4, 2, {{1, 0}, {2, 1}}, {2, 2, 2, 2}), DYN_ECORRUPT},
        {"a table in which all weights are 0",
         Forge(4, 2, {{1, 0}, {2, 0}}, {2, 2, 1, 1}), DYN_ECORRUPT},
        {"a table with a weight above RING_WEIGHT_MAX",
         Forge(4, 1, {{1, RING_WEIGHT_MAX + 1}}, {1, 1, 1, 1}), DYN_ECORRUPT},
        {"a table with a duplicate member",
         Forge(4, 2, {{1, 1}, {1, 1}}, {1, 1, 1, 1}), DYN_ECORRUPT},
        {"a table with members in descending order",
         Forge(4, 2, {{2, 1}, {1, 1}}, {1, 2, 2, 1}), DYN_ECORRUPT},
        {"a table with more members than partitions",
         Forge(2, 3, {{1, 1}, {2, 1}, {3, 1}}, {1, 2}), DYN_ECORRUPT},
        {"a table in which a member's share is below one partition",
         Forge(4, 2, {{1, 1}, {2, 4}}, {2, 2, 2, 1}), DYN_ECORRUPT},
        {"a table with an owner that is not a member",
         Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 3, 1}), DYN_ECORRUPT},
        {"a table that meets all quotas but has an owner that is not a member",
         Forge(5, 2, {{1, 1}, {2, 1}}, {1, 1, 2, 2, 9}), DYN_ECORRUPT},
        {"a table in which a member owns too few partitions",
         Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 1, 1}), DYN_ECORRUPT},
        // The next two cases each violate only one of the two quota bounds.
        {"a table in which one member owns too many partitions and none owns "
         "too few",
         Forge(5, 3, {{1, 1}, {2, 1}, {3, 1}}, {1, 2, 3, 3, 3}), DYN_ECORRUPT},
        {"a table in which one member owns too few partitions and none owns "
         "too many",
         Forge(4, 3, {{1, 1}, {2, 1}, {3, 1}}, {1, 1, 2, 2}), DYN_ECORRUPT},
    };

    for (const auto &c : cases)
        t.ExpectCode(c.code, StudentDecode(t, c.bytes, c.what),
                     std::string("ring_decode of ") + c.what);
    // The shares are 1.5, 3, 3 and 1.5. Give each partition to every member in
    // turn, and to IDs below, between and above those of the members.
    RingModel model(Partitions(9));
    for (const node_id node : {2, 4, 6, 8})
        model.Join(node, node == 4 || node == 6 ? 2 : 1);
    const Nodes valid = {2, 4, 6, 8, 4, 6, 4, 6, 2};
    for (const size_t p : {0, 1, 3, 8})
        for (node_id owner = 1; owner <= 9; owner++) {
            Nodes owners = valid;

            owners[p] = owner;
            t.ExpectCode(model.MeetsQuotas(owners) ? DYN_OK : int{DYN_ECORRUPT},
                         StudentDecode(t, model.Encoding(owners),
                                       "owners " + Show(owners)),
                         "ring_decode with nodes 2, 4, 6 and 8 of weights 1, "
                         "2, 2 and 1");
        }
    // A valid table whose member count and Q each need two bytes.
    RingModel large(Partitions(300));
    for (node_id node = 0; node < 260; node++)
        large.Join(node, 1);
    const std::string bytes = large.Encoding(large.SkewedTable());
    CompareEncodings(t, large, bytes, StudentRing(t, bytes).Encode());
}

} // namespace
} // namespace judge

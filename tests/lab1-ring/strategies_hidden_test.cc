// strategies_hidden_test.cc: hidden tests of part B (strategies 2 and 3, and
// the encoded partition table).
#include "harness/api/contract_checks.h"
#include "harness/base/bytes.h"
#include "lab1-ring/twin_model.h"

#include <algorithm>
#include <set>
#include <vector>

namespace judge
{
namespace
{

GRADED_PROPERTY(
    Strategy3, SharesFollowWeightsThroughAnyHistory, 30,
    "Under strategy 3, every member owns floor(s) or ceil(s) partitions, "
    "where s = Q * weight / sum of weights. A join or leave moves as few "
    "partitions as possible.")
{
    // With nine partitions, the shares are 1.5, 3 and 4.5, so rounding down
    // leaves one partition unassigned. Regardless of the join order, that
    // partition must not go to the node whose share is exactly 3.
    std::vector<uint32_t> weights = {1, 2, 3};
    do {
        Twin exact(t, Partitions(9));

        for (node_id node = 0; node < 3; node++)
            exact.Join(node, weights[node]);
        CheckQuotas(t, exact.model, exact.ring.Owners());
    } while (std::next_permutation(weights.begin(), weights.end()));
    ring_config config = ChooseConfig(t, RING_PARTITIONS);

    // Favour small partition counts, with which a heavy node's join can push a
    // light node's share below 1.
    config.partitions =
        static_cast<uint32_t>(t.Between(1, t.Choose(2) == 0 ? 60 : 10));
    Twin twin(t, config);
    Nodes table;
    const uint64_t changes = t.Between(1, 12);
    for (uint64_t i = 0; i < changes; i++) {
        ChangeMembers(t, twin);
        const Nodes owners =
            twin.model.Size() > 0 ? twin.ring.Owners() : Nodes{};
        if (!owners.empty())
            CheckQuotas(t, twin.model, owners);
        CheckMoves(t, twin.model, table, owners);
        table = owners;
    }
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
        const node_id node = ChooseNode(t);

        if (t.Choose(3) > 0) {
            const int expected = twin.Join(node, 1);

            t.ExpectCode(expected, copy.Join(node, 1),
                         "ring_join on the decoded ring");
        } else {
            const int expected = twin.Leave(node);

            t.ExpectCode(expected, copy.Leave(node),
                         "ring_leave on the decoded ring");
        }
    }
    CompareEncodings(t, twin.model, twin.ring.Encode(), copy.Encode());
}

GRADED_PROPERTY(Table, RefusesDamagedBytes, 20,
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
    bytes = valid;
    const size_t at = t.Choose(bytes.size());
    bytes[at] = static_cast<char>(bytes[at] ^ (1 + t.Choose(255)));
    t.ExpectCode(
        DYN_ECORRUPT,
        StudentDecode(t, bytes, "byte " + std::to_string(at) + " modified"),
        "ring_decode of input with a modified byte");
    t.ExpectCode(DYN_OK, StudentDecode(t, valid, "valid input"),
                 "ring_decode of valid input");
}

GRADED_TEST(OutOfMemory, IsToldByTables,
            "A function that runs out of memory returns DYN_ENOMEM and "
            "leaves the table of owners unchanged.")
{
    // A call may succeed despite a failed allocation. It must then produce the
    // same table as `control`, whose allocations never fail.
    StudentRing table(t, Partitions(5)), control(t, Partitions(5));
    const auto expect_same_as_control = [&](int code, const std::string &what) {
        t.ExpectCode(DYN_OK, code, what);
        const Nodes expected = control.Owners(), seen = table.Owners();

        t.Expect(seen == expected,
                 "DYN_ENOMEM, or the same owners that " + what +
                     " produces when no allocation fails: " + Show(expected),
                 "DYN_OK with owners " + Show(seen));
    };

    ExpectHandlesAllocationFailures(
        t, "ring_join", [&] { return table.Join(1, 1); },
        [&] { table.ExpectMembers({}); });
    expect_same_as_control(control.Join(1, 1), "ring_join");
    for (const node_id member : {2, 3})
        for (StudentRing *ring : {&table, &control})
            t.ExpectCode(DYN_OK, ring->Join(member, 1), "ring_join");
    const std::string bytes = table.Encode();
    const auto unchanged = [&] {
        t.Expect(table.Encode() == bytes, "the table is unchanged",
                 "the output of ring_encode has changed");
    };
    const auto fail = [&](const std::string &what,
                          const std::function<int()> &call) {
        ExpectHandlesAllocationFailures(t, what, call, unchanged);
    };
    fail("ring_open", [&] { return StudentOpen(t, Partitions(5)); });
    std::optional<StudentRing> decoded;
    ExpectQueryHandlesAllocationFailures(
        t, "ring_decode",
        [&] { return StudentRing::Decode(t, bytes, &decoded); }, unchanged,
        [&] {
            const std::string shown =
                "a ring that encodes to " + ShowExactly(decoded->Encode());

            decoded->Close();
            return shown;
        });
    FailEachAllocationInWalks(t, table, unchanged);
    fail("ring_join", [&] { return table.Join(4, 1); });
    table.ExpectMembers({1, 2, 3, 4});
    expect_same_as_control(control.Join(4, 1), "ring_join");
    const std::string four = table.Encode();
    ExpectHandlesAllocationFailures(
        t, "ring_leave", [&] { return table.Leave(2); },
        [&] {
            t.Expect(table.Encode() == four, "the table is unchanged",
                     "the output of ring_encode has changed");
        });
    table.ExpectMembers({1, 3, 4});
    expect_same_as_control(control.Leave(2), "ring_leave");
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
}

} // namespace
} // namespace judge

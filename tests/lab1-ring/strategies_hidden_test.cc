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
    "Under strategy 3 every member owns floor(s) or ceil(s) partitions, with s "
    "= Q * weight / sum of weights, and as few partitions as possible move.")
{
    // With nine partitions, the shares are 1.5, 3 and 4.5. Rounding down leaves
    // one partition over. Regardless of the join order, it must not go to the
    // node whose share is exactly 3.
    std::vector<uint32_t> weights = {1, 2, 3};
    do {
        Twin exact(t, Partitions(9));

        for (node_id node = 0; node < 3; node++)
            exact.Join(node, weights[node]);
        CheckQuotas(t, exact.model, exact.ring.Owners());
    } while (std::next_permutation(weights.begin(), weights.end()));
    ring_config config = ChooseConfig(t, RING_PARTITIONS);

    // Often use so few partitions that a heavy node's join would push a light
    // node's share below 1.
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

// If a node's partitions were always followed by those of the same neighbour,
// that neighbour would take over the node's entire load when it fails.
GRADED_TEST(Strategy3, ScattersPartitionsOverTheCircle,
            "A node's partitions are scattered over the circle: nearly every "
            "other node follows it somewhere, and few neighbouring partitions "
            "have the same owner.")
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
                 "about 100 of 1000 neighbouring partitions have one owner, at "
                 "most 200",
                 std::to_string(runs));
        t.Expect(successors.size() >= 80,
                 "of the 90 pairs of nodes nearly all occur as owners of "
                 "neighbouring partitions",
                 std::to_string(successors.size()));
    }
}

GRADED_PROPERTY(Table, GoesOnAfterDecodingAsBefore, 25,
                "Equal rings stay equal under equal calls: a decoded ring "
                "behaves like the one that was encoded.")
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
            const int due = twin.Join(node, 1);

            t.ExpectCode(due, copy.Join(node, 1), "ring_join in the copy");
        } else {
            const int due = twin.Leave(node);

            t.ExpectCode(due, copy.Leave(node), "ring_leave in the copy");
        }
    }
    CompareEncodings(t, twin.model, twin.ring.Encode(), copy.Encode());
}

GRADED_PROPERTY(Table, RefusesDamagedBytes, 20,
                "ring_decode refuses bytes that are cut short, too long, or "
                "altered anywhere, with DYN_ECORRUPT.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));

    JoinSome(t, twin, 0, 4, 2);
    const std::string sound = twin.ring.Encode();
    std::string bytes;
    // Truncate to every length below 40, where a careless decoder would read
    // missing fields, and to one random length.
    for (size_t size = 0; size <= 40 && size < sound.size(); size++) {
        const size_t cut = size < 40 ? size : t.Choose(sound.size());

        bytes = sound.substr(0, cut);
        t.ExpectCode(DYN_ECORRUPT, StudentDecode(t, bytes, "cut short"),
                     "ring_decode of bytes that are cut short");
    }
    bytes = sound;
    bytes += static_cast<char>(t.Choose(256));
    t.ExpectCode(DYN_ECORRUPT, StudentDecode(t, bytes, "a byte too many"),
                 "ring_decode of a byte too many");
    bytes = sound;
    const size_t at = t.Choose(bytes.size());
    bytes[at] = static_cast<char>(bytes[at] ^ (1 + t.Choose(255)));
    t.ExpectCode(
        DYN_ECORRUPT,
        StudentDecode(t, bytes, "byte " + std::to_string(at) + " altered"),
        "ring_decode of an altered byte");
    t.ExpectCode(DYN_OK, StudentDecode(t, sound, "sound"),
                 "ring_decode of sound bytes");
}

GRADED_TEST(OutOfMemory, IsToldByTables,
            "A function that runs out of memory returns DYN_ENOMEM and leaves "
            "the table of owners as it was.")
{
    // A call may succeed despite a failed allocation. It must then produce the
    // same table as `control`, whose allocations never fail.
    StudentRing table(t, Partitions(5)), calm(t, Partitions(5));
    const auto same_as_calm = [&](int code, const std::string &what) {
        t.ExpectCode(DYN_OK, code, what);
        const Nodes due = calm.Owners(), seen = table.Owners();

        t.Expect(seen == due,
                 "DYN_ENOMEM, or the owners that " + what +
                     " gives with enough memory: " + Show(due),
                 "DYN_OK, and " + Show(seen));
    };

    FailEach(
        t, "ring_join", [&] { return table.Join(1, 1); },
        [&] { table.ExpectMembers({}); });
    same_as_calm(calm.Join(1, 1), "ring_join");
    for (const node_id member : {2, 3})
        for (StudentRing *ring : {&table, &calm})
            t.ExpectCode(DYN_OK, ring->Join(member, 1), "ring_join");
    const std::string bytes = table.Encode();
    const auto unchanged = [&] {
        t.Expect(table.Encode() == bytes, "the table is as it was",
                 "ring_encode gives other bytes");
    };
    const auto fail = [&](const std::string &what,
                          const std::function<int()> &call) {
        FailEach(t, what, call, unchanged);
    };
    fail("ring_open", [&] { return StudentOpen(t, Partitions(5)); });
    std::optional<StudentRing> decoded;
    FailEachOfQuestion(
        t, "ring_decode",
        [&] { return StudentRing::Decode(t, bytes, &decoded); }, unchanged,
        [&] {
            const std::string shown =
                "a ring of " + ShowExactly(decoded->Encode());

            decoded->Close();
            return shown;
        });
    FailEachOfWalks(t, table, unchanged);
    fail("ring_join", [&] { return table.Join(4, 1); });
    table.ExpectMembers({1, 2, 3, 4});
    same_as_calm(calm.Join(4, 1), "ring_join");
    const std::string four = table.Encode();
    FailEach(
        t, "ring_leave", [&] { return table.Leave(2); },
        [&] {
            t.Expect(table.Encode() == four, "the table is as it was",
                     "ring_encode gives other bytes");
        });
    table.ExpectMembers({1, 3, 4});
    same_as_calm(calm.Leave(2), "ring_leave");
}

// Builds an encoded table from arbitrary fields, with a correct checksum.
std::string Forge(uint32_t partitions, uint32_t count,
                  const std::vector<std::pair<uint32_t, uint32_t>> &who,
                  const Nodes &owners, const std::string &magic = "DYR3")
{
    std::string bytes = magic + BigEndian(partitions, 4) + BigEndian(1, 8) +
                        BigEndian(count, 4);

    for (const auto &[node, weight] : who)
        bytes += BigEndian(node, 4) + BigEndian(weight, 4);
    for (const node_id owner : owners)
        bytes += BigEndian(owner, 4);
    return Sealed(bytes);
}

GRADED_TEST(Table, RefusesTablesThatBreakARule,
            "ring_decode returns DYN_ECORRUPT for bytes that break a rule of "
            "ring.h, even if their MD5 is right.")
{
    const struct {
        const char *what;
        std::string bytes;
        int code;
    } cases[] = {
        {"a sound table", Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 2, 1}), DYN_OK},
        {"a sound table without members", Forge(4, 0, {}, {}), DYN_OK},
        {"a sound table of nodes with the smallest and largest numbers",
         Forge(3, 3, {{0, 1}, {1, 1}, {UINT32_MAX, 1}}, {UINT32_MAX, 0, 1}),
         DYN_OK},
        {"a valid table of the lightest and the heaviest node",
         Forge(1025, 2, {{1, 1}, {2, RING_WEIGHT_MAX}},
               [] {
                   Nodes owners(1025, 2);
                   owners[7] = 1;
                   return owners;
               }()),
         DYN_OK},
        {"another last letter",
         Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 2, 1}, "DYR2"), DYN_ECORRUPT},
        {"another first letter",
         Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 2, 1}, "CYR3"), DYN_ECORRUPT},
        {"no partition", Forge(0, 0, {}, {}), DYN_ECORRUPT},
        {"too many partitions", Forge(RING_PARTITIONS_MAX + 1, 0, {}, {}),
         DYN_ECORRUPT},
        {"2^32 - 1 partitions", Forge(UINT32_MAX, 1, {{1, 1}}, {1}),
         DYN_ECORRUPT},
        {"2^32 - 1 members", Forge(4, UINT32_MAX, {{1, 1}}, {1, 1, 1, 1}),
         DYN_ECORRUPT},
        {"so many members that their bytes wrap at 2^32",
         Forge(4, (1u << 29) + 2, {{1, 1}, {2, 1}}, {1, 2, 2, 1}),
         DYN_ECORRUPT},
        {"a member too few announced",
         Forge(4, 1, {{1, 1}, {2, 1}}, {1, 2, 2, 1}), DYN_ECORRUPT},
        {"an owner too many", Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 2, 1, 1}),
         DYN_ECORRUPT},
        {"a member too many announced",
         Forge(4, 3, {{1, 1}, {2, 1}}, {1, 2, 2, 1}), DYN_ECORRUPT},
        {"owners without members", Forge(4, 0, {}, {1, 1, 1, 1}), DYN_ECORRUPT},
        {"an owner missing", Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 2}),
         DYN_ECORRUPT},
        {"a weight of 0", Forge(4, 2, {{1, 0}, {2, 1}}, {2, 2, 2, 2}),
         DYN_ECORRUPT},
        {"weights of 0 only", Forge(4, 2, {{1, 0}, {2, 0}}, {2, 2, 1, 1}),
         DYN_ECORRUPT},
        {"a weight too large",
         Forge(4, 1, {{1, RING_WEIGHT_MAX + 1}}, {1, 1, 1, 1}), DYN_ECORRUPT},
        {"a member twice", Forge(4, 2, {{1, 1}, {1, 1}}, {1, 1, 1, 1}),
         DYN_ECORRUPT},
        {"members that descend", Forge(4, 2, {{2, 1}, {1, 1}}, {1, 2, 2, 1}),
         DYN_ECORRUPT},
        {"more members than partitions",
         Forge(2, 3, {{1, 1}, {2, 1}, {3, 1}}, {1, 2}), DYN_ECORRUPT},
        {"a share below one partition",
         Forge(4, 2, {{1, 1}, {2, 4}}, {2, 2, 2, 1}), DYN_ECORRUPT},
        {"an owner that is no member",
         Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 3, 1}), DYN_ECORRUPT},
        {"an owner that is no member, though all quotas hold",
         Forge(5, 2, {{1, 1}, {2, 1}}, {1, 1, 2, 2, 9}), DYN_ECORRUPT},
        {"a member with too few partitions",
         Forge(4, 2, {{1, 1}, {2, 1}}, {1, 2, 1, 1}), DYN_ECORRUPT},
        // The next two cases each violate only one of the two quota bounds.
        {"a member with too many partitions, and none with too few",
         Forge(5, 3, {{1, 1}, {2, 1}, {3, 1}}, {1, 2, 3, 3, 3}), DYN_ECORRUPT},
        {"a member with too few partitions, and none with too many",
         Forge(4, 3, {{1, 1}, {2, 1}, {3, 1}}, {1, 1, 2, 2}), DYN_ECORRUPT},
    };

    for (const auto &c : cases)
        t.ExpectCode(c.code, StudentDecode(t, c.bytes, c.what),
                     std::string("ring_decode of ") + c.what);
}

} // namespace
} // namespace judge

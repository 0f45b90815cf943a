// strategies_test.cc: hidden tests of part B (strategies 2 and 3, and
// the encoded partition table).
#include "judge/api/step_mix.h"
#include "judge/support/bytes.h"
#include "lab1-ring/twin_fixture.h"

#include <algorithm>
#include <vector>

namespace judge
{
namespace
{

GRADED_PROPERTY(Strategy3, RespectsWeightsUnderChurn, 50,
                "Under strategy 3, every member owns its weighted share of the "
                "partitions, rounded up or down, give or take one.")
{
    const uint32_t max_weights[] = {3, 16, 1000};

    RunTableHistory(t, max_weights[t.Choose(3)],
                    [&](const TableChange &change) {
                        CheckQuotas(t, change.model, change.after, 1);
                    });
}

GRADED_PROPERTY(Table, DecodedRingRebalancesIdentically, 25,
                "A decoded ring behaves like the original: after the same "
                "joins and leaves, the two rings are still equal.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));
    StudentRing copy(t, twin.ring.Encode());
    // IDs come from a small pool, so former members often rejoin. Former
    // members are not encoded, and must not influence later changes.
    const auto change = [&] {
        const auto node = static_cast<node_id>(t.Choose(6));

        if (std::ranges::contains(twin.model.Members(), node)) {
            twin.Leave(node);
            copy.Leave(node);
        } else {
            const auto weight = static_cast<uint32_t>(t.Between(1, 3));

            twin.Join(node, weight);
            copy.Join(node, weight);
        }
    };
    const auto decode = [&] { copy = StudentRing(t, copy.Encode()); };

    RunRandomSteps(t, 24, {change, change, change, decode});
    const std::string seen = copy.Encode();
    CompareEncodings(t, twin.model, twin.ring.Encode(), seen);
}

GRADED_PROPERTY(Table, RejectsCorruptInput, 8,
                "ring_decode returns DYN_ECORRUPT if its input is truncated, "
                "has trailing bytes, or has been modified anywhere.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));

    JoinSome(t, twin, /*min=*/0, /*max=*/4, /*max_weight=*/2);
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
        t.ExpectCode(DYN_ECORRUPT,
                     StudentDecode(t, bytes, Format("byte {} modified", at)),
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

GRADED_TEST(Table, RejectsInconsistentTables,
            "ring_decode returns DYN_ECORRUPT for a table that is "
            "inconsistent, even if its MD5 checksum is correct.")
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
        {"a table whose last weight is above RING_WEIGHT_MAX",
         Forge(4, 2, {{1, RING_WEIGHT_MAX}, {2, RING_WEIGHT_MAX + 1}},
               {1, 2, 2, 1}),
         DYN_ECORRUPT},
        {"a table with a weight of 2^16 + 1",
         Forge(4, 2, {{1, 1}, {2, 65537}}, {1, 2, 2, 1}), DYN_ECORRUPT},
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
        {"a table with more members than partitions",
         Forge(2, 3, {{1, 1}, {2, 1}, {3, 1}}, {1, 2}), DYN_ECORRUPT},
        {"a table with an owner that is not a member",
         Forge(4, 2, {{1, 1}, {3, 1}}, {1, 2, 3, 1}), DYN_ECORRUPT},
        {"a table that meets all quotas but has an owner that is not a member",
         Forge(5, 2, {{1, 1}, {2, 1}}, {1, 1, 2, 2, 9}), DYN_ECORRUPT},
        {"a table in which a member owns no partition",
         Forge(4, 3, {{1, 1}, {2, 1}, {3, 1}}, {1, 1, 2, 2}), DYN_ECORRUPT},
    };

    for (const auto &c : cases)
        t.ExpectCode(c.code, StudentDecode(t, c.bytes, c.what),
                     std::string("ring_decode of ") + c.what);
    // A valid table whose member count and Q each need two bytes.
    RingModel large(Partitions(260));
    for (node_id node = 0; node < 260; node++)
        large.Join(node, /*weight=*/1);
    const std::string bytes = large.Encoding(large.Members());
    CompareEncodings(t, large, bytes, StudentRing(t, bytes).Encode());
}

} // namespace
} // namespace judge

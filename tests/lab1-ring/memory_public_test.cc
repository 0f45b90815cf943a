// memory_public_test.cc: public tests of allocation failures in all parts.
#include "judge/api/contract_checks.h"
#include "judge/support/bytes.h"
#include "lab1-ring/twin_fixture.h"

#include <cmath>

namespace judge
{
namespace
{

// Describes the members and, under strategy 3, the table of owners. Under the
// other strategies, describes some walks instead.
std::string Snapshot(StudentRing &ring)
{
    const Nodes members = ring.Members();
    std::string text = "members " + Show(members);

    if (members.empty())
        return text;
    if (ring.Config().strategy == RING_PARTITIONS)
        return text + ", owners " + Show(ring.Owners());
    text += ", walks";
    for (const Nodes &walk : ring.PreferenceLists(
             {{7, 7}, {uint64_t{1} << 63, 0}, {uint64_t{3} << 62, 0}},
             members.size()))
        text += " " + Show(walk);
    return text;
}

// Makes a change to `ring` under allocation failures, and to `control` without
// any. Using a second ring instead of the model means that unrelated bugs cost
// no points here.
void FailInChange(Trial &t, StudentRing &ring, StudentRing &control,
                  const std::string &what,
                  const std::function<int(StudentRing &)> &change)
{
    std::string expected = Snapshot(control);
    const auto expect = [&](const std::string &why) {
        const std::string seen = Snapshot(ring);

        t.Expect(seen == expected, why + ": " + expected, seen);
    };

    ExpectHandlesAllocationFailures(
        t, what, [&] { return change(ring); },
        [&] { expect("a failed " + what + " changes nothing"); });
    t.ExpectCode(DYN_OK, change(control), what);
    expected = Snapshot(control);
    expect("the result that " + what + " has when no allocation fails");
}

// Grows a ring far enough for its arrays to be reallocated, empties it, and
// uses it again.
void FailInChanges(Trial &t, const ring_config &config)
{
    StudentRing ring(t, config), control(t, config);
    const Nodes nodes = {5, 1, 9, 3, 7, 2, 8, 4, 6};
    const auto join = [&](node_id node) {
        if (config.strategy != RING_PARTITIONS && node % 3 == 0)
            FailInChange(t, ring, control, "ring_join_at", [=](StudentRing &r) {
                return r.JoinAt(node, {{7, 7}, {uint64_t{node} << 60, 0}});
            });
        else
            FailInChange(t, ring, control, "ring_join", [=](StudentRing &r) {
                return r.Join(node, 1 + node % 2);
            });
    };

    for (const node_id node : nodes)
        join(node);
    for (const node_id node : nodes)
        FailInChange(t, ring, control, "ring_leave",
                     [=](StudentRing &r) { return r.Leave(node); });
    join(1);
}

void FailInOpen(Trial &t, const ring_config &config)
{
    ExpectHandlesAllocationFailures(
        t, "ring_open", [&] { return StudentOpen(t, config); }, [] {});
}

// Tests a read-only call on a ring with members 1, 2 and 3.
void FailInQuery(Trial &t, StudentRing &ring, const std::string &what,
                 const std::function<int()> &call,
                 const std::function<std::string()> &result)
{
    ExpectQueryHandlesAllocationFailures(
        t, what, call, [&] { ring.ExpectMembers({1, 2, 3}); }, result);
}

StudentRing RingOfThree(Trial &t, const ring_config &config)
{
    StudentRing ring(t, config);

    for (const node_id node : {1, 2, 3})
        t.ExpectCode(DYN_OK, ring.Join(node, /*weight=*/1), "ring_join");
    return ring;
}

void FailInWalks(Trial &t, StudentRing &ring)
{
    // Try positions all around the circle, so that an incorrect result cannot
    // match the real owner every time by chance.
    for (uint64_t quarter = 0; quarter < 4; quarter++) {
        const Position at = {quarter << 62, 1};
        node_id node = 0;
        Nodes list;
        const auto listed = [&] { return Show(list); };

        FailInQuery(
            t, ring, "ring_lookup", [&] { return ring.Lookup(at, &node); },
            [&] { return Format("node {}", node); });
        FailInQuery(
            t, ring, "ring_preference_list",
            [&] { return ring.PreferenceList(at, /*n=*/3, &list); }, listed);
        FailInQuery(
            t, ring, "ring_successors",
            [&] {
                return ring.Successors(at, /*skip=*/1, /*capacity=*/3, &list);
            },
            listed);
    }
}

// Catches an implementation that crashes or leaves the ring half updated when
// an allocation fails.
GRADED_TEST(
    OutOfMemory, FailedJoinOrLeaveKeepsRingIntact,
    "A call that runs out of memory returns DYN_ENOMEM and changes nothing.")
{
    FailInChanges(t, Tokens(2));
}

GRADED_TEST(OutOfMemory, PartitionTableReportsFailure,
            "A function that runs out of memory returns DYN_ENOMEM and "
            "leaves the table of owners unchanged.")
{
    FailInOpen(t, Partitions(5));
    FailInChanges(t, Partitions(20));
    StudentRing ring = RingOfThree(t, Partitions(5));
    FailInWalks(t, ring);
    Encoded encoded;
    FailInQuery(
        t, ring, "ring_encode",
        [&] { return (encoded = ring.Encode(1000)).code; },
        [&] { return ShowExactly(encoded.bytes); });
    const std::string bytes = ring.Encode();
    std::optional<StudentRing> decoded;
    ExpectQueryHandlesAllocationFailures(
        t, "ring_decode",
        [&] { return StudentRing::Decode(t, bytes, &decoded); }, [] {},
        [&] {
            t.ExpectCode(DYN_OK, decoded->Join(4, /*weight=*/1), "ring_join");
            const std::string shown =
                "a ring that, after node 4 has joined, has " +
                Snapshot(*decoded);

            decoded->Close();
            return shown;
        });
}

GRADED_TEST(
    OutOfMemory, QueriesReportFailure,
    "A function that runs out of memory returns DYN_ENOMEM and leaks nothing.")
{
    StudentRing ring = RingOfThree(t, Tokens(2)), other(t, Tokens(2));
    struct ring_moved moved;
    std::vector<double> shares;

    FailInOpen(t, Tokens(2));
    FailInWalks(t, ring);
    FailInQuery(
        t, ring, "ring_shares",
        [&] { return ring.Shares(/*n=*/2, /*capacity=*/3, &shares); },
        [&] {
            // Ignore differences in rounding.
            for (double &share : shares)
                share = std::round(share * 1000) / 1000;
            return "shares " + ShowDoubles(shares);
        });
    for (const node_id member : {5, 6})
        t.ExpectCode(DYN_OK, other.Join(member, /*weight=*/1), "ring_join");
    FailInQuery(
        t, ring, "ring_moved",
        [&] {
            return ring.Moved(other, /*n=*/2, {{1, 1}, {UINT64_MAX / 2, 1}},
                              &moved);
        },
        [&] {
            return Format("{} keys and {} copies", moved.keys, moved.copies);
        });
}

} // namespace
} // namespace judge

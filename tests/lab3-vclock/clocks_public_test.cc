// clocks_public_test.cc: public tests of vclock.h.
#include "judge/api/contract_checks.h"
#include "lab3-vclock/harm_fixture.h"

namespace judge
{
namespace
{

const uint64_t kMax = UINT64_MAX;

// ---- Part A ----

void ExpectCounter(Trial &t, const StudentClock &clock, node_id node,
                   uint64_t expected)
{
    const uint64_t counter = clock.Counter(node);

    t.Expect(counter == expected,
             expected == 0 ? "0, because the node has no entry"
                           : std::to_string(expected),
             std::to_string(counter));
}

GRADED_TEST(
    Clock, CountsWritesPerNode,
    "A node's counter starts at 0. Raising it also sets the entry's timestamp.")
{
    StudentClock clock(t);

    ExpectCounter(t, clock, /*node=*/3, /*expected=*/0);
    t.ExpectCode(DYN_OK, clock.Increment(/*node=*/3, /*time_ms=*/1000),
                 "vclock_increment");
    t.ExpectCode(DYN_OK, clock.Increment(/*node=*/3, /*time_ms=*/1001),
                 "vclock_increment");
    t.ExpectCode(DYN_OK,
                 clock.Raise(/*node=*/1, /*counter=*/7, /*time_ms=*/500),
                 "vclock_raise from 0 to 7");
    ExpectClock(t, clock, {{1, {7, 500}}, {3, {2, 1001}}}, "the clock");
    ExpectCounter(t, clock, /*node=*/2, /*expected=*/0);
    // A new timestamp replaces the old one even if it is earlier.
    t.ExpectCode(DYN_OK, clock.Increment(/*node=*/3, /*time_ms=*/999),
                 "vclock_increment");
    t.ExpectCode(DYN_OK,
                 clock.Raise(/*node=*/1, /*counter=*/9, /*time_ms=*/400),
                 "vclock_raise from 7 to 9");
    ExpectClock(t, clock, {{1, {9, 400}}, {3, {3, 999}}}, "the clock");
    CloseNullClock(t);
}

GRADED_TEST(ClockEntries, ListsSortedEntriesUpToCapacity,
            "vclock_pairs returns the number of entries. It stores as many "
            "of them as fit in the array, in ascending order of node ID.")
{
    StudentClock clock(t);
    std::vector<vclock_pair> pairs;
    const Clock expected = {{0, {1, 9}}, {2, {5, 8}}, {70000, {2, 7}}};

    for (const node_id node : {70000u, 0u, 2u})
        t.ExpectCode(DYN_OK,
                     clock.Raise(node, expected.at(node).counter,
                                 expected.at(node).time_ms),
                     "vclock_raise");
    for (size_t capacity = 0; capacity <= 4; capacity++) {
        const uint64_t count = clock.Pairs(capacity, &pairs);
        auto at = expected.begin();

        t.Expect(count == 3 && pairs.size() <= 3, "3 entries",
                 std::to_string(std::max<uint64_t>(count, pairs.size())));
        for (const vclock_pair &pair : pairs) {
            t.Expect(pair.node == at->first &&
                         pair.counter == at->second.counter &&
                         pair.time_ms == at->second.time_ms,
                     Format("node {}, counter {}, time {}", at->first,
                            at->second.counter, at->second.time_ms),
                     Format("node {}, counter {}, time {}", pair.node,
                            pair.counter, pair.time_ms));
            ++at;
        }
    }
}

// Treating concurrent versions as ordered loses a write. Treating ordered
// versions as concurrent makes clients reconcile conflicts that do not exist.
GRADED_PROPERTY(ClockOrder, ComparesAllCounters, /*cases=*/150,
                "Clock a is before or equal to clock b if no node has a "
                "higher counter in a than in b. A node with no entry has "
                "counter 0, and timestamps are ignored.")
{
    const NumberRange range(t);
    const Clock a = range.Choose(/*nodes=*/3, /*most=*/2),
                b = range.Choose(/*nodes=*/3, /*most=*/2);
    const StudentClock x(t, a), y(t, b);

    ExpectOrder(t, x.Compare(y), a, b);
    ExpectOrder(t, y.Compare(x), b, a);
    t.Expect(x.Compare(x) == VCLOCK_EQUAL,
             "VCLOCK_EQUAL when a clock is compared with itself",
             ShowOrder(x.Compare(x)));
}

// If a merged context omits part of the history, a put can fail to supersede
// versions that its client has read. The new version can also get the same
// clock as an existing version.
GRADED_PROPERTY(ClockMerge, ComputesLeastUpperBound, /*cases=*/100,
                "For each node, a merge keeps the entry with the higher "
                "counter. If the counters are equal, it keeps the later "
                "timestamp.")
{
    const NumberRange range(t);
    const Clock a = range.Choose(/*nodes=*/4, /*most=*/3),
                b = range.Choose(/*nodes=*/4, /*most=*/3);
    StudentClock x(t, a);
    const StudentClock y(t, b);

    t.ExpectCode(DYN_OK, x.Merge(y), "vclock_merge");
    ExpectSameClock(t, x, Merged(a, b),
                    Format("the merge of {} and {}", Show(a), Show(b)));
    ExpectClock(t, y, b, "the `from` clock is unchanged");
}

GRADED_PROPERTY(ClockMerge, IsOrderIndependent, /*cases=*/60,
                "Merging is commutative, associative and idempotent, so "
                "replicas that receive the same clocks converge to the same "
                "clock.")
{
    const Clock clocks[] = {ChooseClock(t, /*nodes=*/3, /*most=*/3),
                            ChooseClock(t, /*nodes=*/3, /*most=*/3),
                            ChooseClock(t, /*nodes=*/3, /*most=*/3)};
    const StudentClock x(t, clocks[0]), y(t, clocks[1]), z(t, clocks[2]);
    StudentClock left = x.Copy(), right = z.Copy();

    for (const StudentClock *from : {&y, &z, &y})
        t.ExpectCode(DYN_OK, left.Merge(*from), "vclock_merge");
    for (const StudentClock *from : {&y, &x, &z})
        t.ExpectCode(DYN_OK, right.Merge(*from), "vclock_merge");
    const Clock a = left.All(), b = right.All();
    t.Expect(a == b, "the same clock for both merge orders",
             Format("{} in one order, {} in the other", Show(a), Show(b)));
    t.Expect(left.Compare(right) == VCLOCK_EQUAL, "VCLOCK_EQUAL",
             ShowOrder(left.Compare(right)));
}

GRADED_TEST(Clock, CopiesAreIndependent,
            "A copy is independent of the original clock. Changing either "
            "one does not affect the other.")
{
    StudentClock clock(t, {{1, {1, 10}}, {2, {2, 20}}});
    StudentClock copy = clock.Copy();

    ExpectClock(t, copy, {{1, {1, 10}}, {2, {2, 20}}}, "the copy");
    t.ExpectCode(DYN_OK, copy.Increment(/*node=*/1, /*time_ms=*/11),
                 "vclock_increment");
    t.ExpectCode(DYN_OK, clock.Increment(/*node=*/3, /*time_ms=*/30),
                 "vclock_increment");
    ExpectClock(t, copy, {{1, {2, 11}}, {2, {2, 20}}}, "the copy");
    clock.Close();
    ExpectClock(t, copy, {{1, {2, 11}}, {2, {2, 20}}},
                "the copy, after the original is closed");
    ExpectClock(t, StudentClock(t).Copy(), {}, "a copy of an empty clock");
}

// Different implementations must interoperate in one cluster, and equal clocks
// must have equal encodings.
GRADED_PROPERTY(ClockEncoding, MatchesWireFormat, /*cases=*/60,
                "vclock_encode writes the entries in ascending order of node "
                "ID, as specified in vclock.h, and vclock_decode restores "
                "the same clock.")
{
    const Clock clock = ChooseWideClock(t);
    StudentClock made(t);
    std::vector<std::pair<node_id, Stamp>> pairs(clock.begin(), clock.end());
    std::optional<StudentClock> back;

    for (size_t i = pairs.size(); i > 1; i--)
        std::swap(pairs[i - 1], pairs[t.Choose(i)]);
    for (const auto &[node, stamp] : pairs)
        t.ExpectCode(DYN_OK, made.Raise(node, stamp.counter, stamp.time_ms),
                     "vclock_raise");
    ExpectBytes(t, made.Bytes(), BytesOf(clock),
                "the encoding of " + Show(clock));
    t.ExpectCode(DYN_OK, StudentClock::Decode(t, BytesOf(clock), &back),
                 "vclock_decode of a valid encoding");
    ExpectSameClock(t, *back, clock, "the decoded clock");
}

int DecodeClock(Trial &t, const std::string &bytes)
{
    std::optional<StudentClock> clock;

    return StudentClock::Decode(t, bytes, &clock);
}

// The input comes from the network. A decoder that trusts the entry count reads
// out of bounds.
GRADED_TEST(ClockEncoding, RejectsCorruptInput,
            "vclock_decode rejects any input that vclock_encode could not have "
            "produced.")
{
    const std::string good = BytesOf({{1, {1, 5}}, {3, {2, 6}}});
    const auto changed = [&](size_t at, char to) {
        std::string bytes = good;

        bytes[at] = to;
        return bytes;
    };

    t.ExpectCode(DYN_OK, DecodeClock(t, good),
                 "vclock_decode of a valid encoding");
    ExpectCorruptionRejected(
        t, good,
        {{"with a count of 1 but 2 entries", changed(/*at=*/3, /*to=*/1)},
         {"with a count of 3 but 2 entries", changed(/*at=*/3, /*to=*/3)},
         {"with a count of 2^31 + 2 but 2 entries", changed(/*at=*/0, '\x80')},
         {"with a counter of 0", changed(/*at=*/15, /*to=*/0)},
         {"with two entries for node 1", changed(/*at=*/27, /*to=*/1)},
         {"with node 1 listed before node 0", changed(/*at=*/27, /*to=*/0)},
         {"with two entries for node 0",
          changed(/*at=*/7, /*to=*/0).replace(27, 1, 1, '\0')},
         {"whose last entry has a counter of 0", changed(/*at=*/35, /*to=*/0)},
         {"with a count of 2^32 - 1 but no entries",
          std::string("\xff\xff\xff\xff", 4)}},
        DecodeClock);
    ExpectCorruptionRejected(t, BytesOf(Clock{}), {}, DecodeClock);
}

GRADED_TEST(ClockEncoding, ReportsRequiredBufferSize,
            "vclock_encode reports the required length, and writes nothing "
            "if the buffer is too small.")
{
    const Clock clocks[] = {{}, {{9, {1, 2}}}, {{9, {1, 2}}, {10, {3, 4}}}};

    for (const Clock &clock : clocks) {
        const StudentClock made(t, clock);

        ExpectCapacityChecked(
            t, "vclock_encode", BytesOf(clock).size(),
            [&](uint64_t capacity) { return made.Encode(capacity); });
    }
}

GRADED_TEST(BadInput, ClockRejectsNullAndOverflow,
            "Counters use all 64 bits, and never decrease or overflow. NULL "
            "pointers are rejected.")
{
    const Clock low = {{1, {5, 0}}};

    for (const uint64_t counter : {(uint64_t{1} << 32) + 1, kMax - 1}) {
        const Clock high = {{1, {counter, 0}}};
        StudentClock a(t, low), b(t, high);

        ExpectOrder(t, a.Compare(b), low, high);
        t.ExpectCode(DYN_OK, a.Merge(b), "vclock_merge");
        t.ExpectCode(DYN_OK, a.Increment(/*node=*/1, /*time_ms=*/0),
                     "vclock_increment");
        ExpectSameClock(t, a, {{1, {counter + 1, 0}}}, "the clock");
    }
    const Clock full = {{1, {7, 0}}, {3, {kMax, 0}}};
    StudentClock clock(t, full);
    t.ExpectCode(DYN_EINVAL,
                 clock.Raise(/*node=*/1, /*counter=*/7, /*time_ms=*/600),
                 "vclock_raise from 7 to 7");
    t.ExpectCode(DYN_EINVAL,
                 clock.Raise(/*node=*/1, /*counter=*/6, /*time_ms=*/600),
                 "vclock_raise from 7 to 6");
    t.ExpectCode(DYN_EINVAL,
                 clock.Raise(/*node=*/2, /*counter=*/0, /*time_ms=*/600),
                 "vclock_raise from 0 to 0");
    t.ExpectCode(DYN_ERANGE, clock.Increment(/*node=*/3, /*time_ms=*/1),
                 "vclock_increment of 2^64 - 1");
    ExpectClock(t, clock, full, "the clock is unchanged");
    ExpectClockNullsRefused(t);
}

// ---- Part D ----

// Removing a recent entry causes false conflicts with recent versions.
GRADED_PROPERTY(
    Truncation, DropsOldestEntries, /*cases=*/100,
    "Truncation removes the entries with the earliest timestamps until at "
    "most `most` remain.")
{
    const uint64_t nodes = t.Choose(8) == 7 ? 30 : 6;
    const NumberRange range(t);
    Clock clock = ChooseClock(t, nodes, /*most=*/2);

    for (auto &[node, stamp] : clock)
        stamp.time_ms = range.Time(stamp.time_ms);
    const uint64_t most = t.Choose(nodes + 1);
    StudentClock made(t, clock);

    Clock expected = ExpectTruncates(t, &made, clock, most);
    // A truncated clock must still support all other operations.
    StudentClock copy = made.Copy();
    for (const node_id node : {1u, 8u, 9u}) {
        t.ExpectCode(DYN_OK, copy.Increment(node, /*time_ms=*/40),
                     "vclock_increment");
        expected[node] = {CounterOf(expected, node) + 1, 40};
    }
    ExpectClock(t, copy, expected,
                "a copy of the truncated clock, after three more writes");
    t.ExpectCode(DYN_OK, copy.Merge(StudentClock(t, clock)), "vclock_merge");
    ExpectClock(t, copy, Merged(expected, clock),
                "the copy, merged with " + Show(clock));
}

GRADED_TEST(Truncation, CanCauseAFalseConflict,
            "vclock_false_conflict builds a history in which `second` "
            "descends from `first`, but their truncated clocks are "
            "concurrent.")
{
    vclock_history history;

    for (uint64_t most = 1; most <= VCLOCK_PAIRS_MAX; most++) {
        t.ExpectCode(DYN_OK,
                     StudentHistory(t, "vclock_false_conflict", most, &history),
                     "vclock_false_conflict");
        const std::vector<Clock> clocks = ClocksOf(history, most);
        const Clock &first = clocks[history.first],
                    &second = clocks[history.second];

        t.Expect(history.first < history.second &&
                     DescendsFrom(history, history.second, history.first),
                 "`second` descends from `first`, directly or indirectly",
                 Format("write {} does not descend from write {}",
                        history.second, history.first));
        t.Expect(OrderOf(first, second) == VCLOCK_CONCURRENT,
                 Format("the clocks are concurrent when every clock is "
                        "truncated to length {}",
                        most),
                 Format("{} and {} are {}", Show(first), Show(second),
                        ShowOrder(OrderOf(first, second))));
    }
}

GRADED_TEST(
    Truncation, CanLoseAWrite,
    "vclock_lost_write builds a history in which `first` and `second` are "
    "concurrent, but after truncation the clock of `first` is before the "
    "clock of `second`.")
{
    vclock_history history;

    for (uint64_t most = 1; most <= VCLOCK_PAIRS_MAX; most++) {
        t.ExpectCode(DYN_OK,
                     StudentHistory(t, "vclock_lost_write", most, &history),
                     "vclock_lost_write");
        const size_t first = history.first, second = history.second;
        const std::vector<Clock> clocks = ClocksOf(history, most),
                                 whole = ClocksOf(history, /*most=*/0);

        t.Expect(first != second &&
                     !DescendsFrom(history, std::max(first, second),
                                   std::min(first, second)),
                 "neither `first` nor `second` descends from the other",
                 "they are the same write, or the later write descends from "
                 "the earlier write");
        t.Expect(OrderOf(whole[first], whole[second]) == VCLOCK_CONCURRENT,
                 "the clocks are concurrent without truncation",
                 Show(whole[first]) + " and " + Show(whole[second]) + " are " +
                     ShowOrder(OrderOf(whole[first], whole[second])));
        t.Expect(OrderOf(clocks[first], clocks[second]) == VCLOCK_BEFORE,
                 Format("the clock of `first` is before the clock of `second` "
                        "when every clock is truncated to length {}",
                        most),
                 Format("{} and {} are {}", Show(clocks[first]),
                        Show(clocks[second]),
                        ShowOrder(OrderOf(clocks[first], clocks[second]))));
    }
}

GRADED_TEST(BadInput, TruncationRejectsInvalidArguments,
            "NULL pointers are rejected, and the functions that build a "
            "history require `most` to be in 1 .. VCLOCK_PAIRS_MAX.")
{
    vclock_history history;

    ExpectTruncationNullsRefused(t);
    for (const char *function : {"vclock_false_conflict", "vclock_lost_write"})
        for (const uint64_t most : {uint64_t{0}, uint64_t{11}, kMax})
            t.ExpectCode(DYN_EINVAL,
                         StudentHistory(t, function, most, &history), function);
}

} // namespace
} // namespace judge

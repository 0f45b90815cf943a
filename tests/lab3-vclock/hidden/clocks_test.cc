// clocks_test.cc: hidden tests of vclock.h.
#include "judge/api/contract_checks.h"
#include "lab3-vclock/versions_model.h"

namespace judge
{
namespace
{

// ---- Part A ----

GRADED_TEST(ClockOrder, ComparesAllSmallClocks,
            "vclock_compare returns the correct order for every pair of "
            "clocks with three nodes and counters 0 .. 2.")
{
    std::vector<Clock> clocks;
    std::vector<StudentClock> made;

    for (uint64_t i = 0; i < 27; i++) {
        Clock clock;

        for (node_id node = 1; node <= 3; node++) {
            const uint64_t counter = i /
                                     (node == 1   ? 1
                                      : node == 2 ? 3
                                                  : 9) %
                                     3;

            if (counter > 0)
                clock[node] = {counter, i};
        }
        clocks.push_back(clock);
        made.emplace_back(t, clock);
    }
    for (size_t a = 0; a < clocks.size(); a++)
        for (size_t b = 0; b < clocks.size(); b++) {
            const int seen = made[a].Compare(made[b]),
                      expected = OrderOf(clocks[a], clocks[b]);

            t.Expect(seen == expected,
                     Format("{} for {} and {}", ShowOrder(expected),
                            Show(clocks[a]), Show(clocks[b])),
                     ShowOrder(seen));
        }
}

// Catches an implementation that compares counters by subtracting them or
// truncates them to 32 bits. Both work only for small counters.
GRADED_PROPERTY(ClockOrder, HandlesLargeCounters, /*cases=*/150,
                "Counters use all 64 bits and node IDs use all 32 bits. No "
                "value is reserved.")
{
    const Clock a = ChooseWideClock(t, /*extreme=*/true),
                b = ChooseWideClock(t, /*extreme=*/true);
    StudentClock x(t, a);
    const StudentClock y(t, b);
    const int seen = x.Compare(y);

    t.Expect(seen == OrderOf(a, b),
             ShowOrder(OrderOf(a, b)) + " for " + Show(a) + " and " + Show(b),
             ShowOrder(seen));
    t.ExpectCode(DYN_OK, x.Merge(y), "vclock_merge");
    ExpectClock(t, x, Merged(a, b),
                Format("the merge of {} and {}", Show(a), Show(b)));
}

GRADED_PROPERTY(Clock, MatchesModelOnRandomOperations, /*cases=*/50,
                "After any sequence of calls on several clocks, each clock "
                "has exactly the entries that vclock.h specifies.")
{
    std::vector<Clock> expected(3);
    std::vector<StudentClock> clocks;
    const uint64_t calls = t.Choose(14);

    for (int i = 0; i < 3; i++)
        clocks.emplace_back(t);
    for (uint64_t i = 0; i < calls; i++) {
        const size_t at = t.Choose(3), from = (at + t.Between(1, 2)) % 3;
        const node_id node = static_cast<node_id>(t.Between(1, 5));

        switch (t.Choose(3)) {
        case 0:
            expected[at][node] = {CounterOf(expected[at], node) + 1, i};
            t.ExpectCode(DYN_OK, clocks[at].Increment(node, i),
                         "vclock_increment");
            break;
        case 1:
            expected[at] = Merged(expected[at], expected[from]);
            t.ExpectCode(DYN_OK, clocks[at].Merge(clocks[from]),
                         "vclock_merge");
            break;
        default:
            clocks[at] = clocks[from].Copy();
            expected[at] = expected[from];
        }
    }
    for (size_t i = 0; i < clocks.size(); i++)
        ExpectClock(t, clocks[i], expected[i], Format("clock number {}", i));
}

GRADED_PROPERTY(
    ClockEncoding, RejectsOrRoundTripsFuzzedInput, /*cases=*/80,
    "vclock_decode accepts only input that vclock_encode could have produced.")
{
    const std::string valid = BytesOf(ChooseClock(t, /*nodes=*/4, /*most=*/2));
    std::string bytes = Overwritten(t, valid);
    std::optional<StudentClock> clock;

    if (t.Choose(4) == 3)
        bytes.resize(t.Choose(bytes.size() + 8));
    const int code = StudentClock::Decode(t, bytes, &clock);
    if (code == DYN_OK || bytes == valid)
        ExpectDecoded(t, code, clock, bytes);
    else
        t.ExpectCode(DYN_ECORRUPT, code,
                     "vclock_decode of an invalid encoding");
}

// ---- Part D ----

GRADED_PROPERTY(Truncation, HandlesLargeTimestamps, /*cases=*/60,
                "Timestamps use all 64 bits.")
{
    const Clock clock = ChooseWideClock(t, /*extreme=*/true);
    const uint64_t most = t.Choose(5);
    StudentClock made(t, clock);

    const Clock kept = ExpectTruncates(t, &made, clock, most);
    ExpectTruncates(t, &made, kept, UINT64_MAX);
}

} // namespace
} // namespace judge

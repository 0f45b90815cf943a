// clocks_test.cc: hidden tests of vclock.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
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
    Clock models[3];
    StudentClock clocks[] = {StudentClock(t), StudentClock(t), StudentClock(t)};
    const auto advance = [&](uint64_t by) {
        const size_t at = t.Choose(3);
        const auto node = static_cast<node_id>(t.Between(1, 4));
        const Stamp to = {CounterOf(models[at], node) + by, t.Choose(4)};

        models[at][node] = to;
        t.ExpectCode(DYN_OK,
                     by == 1 ? clocks[at].Increment(node, to.time_ms)
                             : clocks[at].Raise(node, to.counter, to.time_ms),
                     by == 1 ? "vclock_increment" : "vclock_raise");
    };
    const auto increment = [&] { advance(1); };
    const auto raise = [&] { advance(2); };
    const auto merge = [&] {
        const auto [at, from] = ChooseTwo(t, 3);

        models[at] = Merged(models[at], models[from]);
        t.ExpectCode(DYN_OK, clocks[at].Merge(clocks[from]), "vclock_merge");
    };
    const auto copy = [&] {
        const auto [at, from] = ChooseTwo(t, 3);

        clocks[at] = clocks[from].Copy();
        models[at] = models[from];
    };
    const auto compare = [&] {
        const auto [a, b] = ChooseTwo(t, 3);
        const int seen = clocks[a].Compare(clocks[b]),
                  order = OrderOf(models[a], models[b]);

        t.Expect(seen == order, ShowOrder(order), ShowOrder(seen));
        ExpectClock(t, clocks[a], models[a], clocks[a].Name());
    };
    const auto reload = [&] {
        const size_t at = t.Choose(3);

        ExpectClock(t, Reload(t, &clocks[at]), models[at], "the decoded clock");
    };

    RunRandomSteps(t, 20, {increment, raise, merge, copy, compare, reload});
    for (size_t i = 0; i < 3; i++)
        ExpectClock(t, clocks[i], models[i], clocks[i].Name());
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

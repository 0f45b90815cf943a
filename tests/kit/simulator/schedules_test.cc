// schedules_test.cc: tests that the schedule enumerator covers every schedule
// within its bound, and prunes only those that are equivalent to another.
#include "judge/cases/schedule_enumerator.h"
#include "kit/simulator/toy_world.h"

#include <gtest/gtest.h>
#include <set>

namespace judge
{
namespace
{

// Runs two concurrent clients. Each client's node sends a message to both other
// nodes, which reply, and every step is logged. The client's request completes
// on one of these replies, or on a timer if losses or crashes are enabled.
void Exchange(Trial &t, uint32_t losses, uint32_t crashes)
{
    const bool by_timer = losses + crashes > 0;
    const std::string first = by_timer ? "; timer 50 {reply}" : "",
                      last = by_timer ? "" : "; reply";
    Setup setup = ScriptedSetup(3);

    setup.order = Order::Chosen;
    setup.max_losses = losses;
    setup.max_crashes = crashes;
    World world(t, setup);
    world.Client({ScriptOp(0, "send 2 {note a; back {note b" + last + "}}; " +
                                  "send 3 {note c; back {note d}}" + first)});
    world.Client({ScriptOp(1, "send 1 {note e; back {note f}}; "
                              "send 3 {note g; back {note h" +
                                  last + "}}" + first)});
    world.Run();
    world.Close();
}

Body Exchange(uint32_t losses, uint32_t crashes)
{
    return [=](Trial &t) { Exchange(t, losses, crashes); };
}

// Returns the observable behaviour of a run: the sequence of notes on each
// node, and the real-time order of the client operations.
std::string ObservedBehaviour(const Trace &trace)
{
    std::string text;
    std::set<uint64_t> answered;
    std::map<uint64_t, std::string> after;

    for (uint64_t node = 1; node <= 3; node++) {
        for (const std::string &note : Notes(trace, node))
            text += note + " ";
        text += "| ";
    }
    for (const TraceEvent &event : trace.events) {
        if (event.kind == "return")
            answered.insert(*event.client);
        if (event.kind == "invoke")
            for (const uint64_t other : answered)
                after[*event.client] += Format("{} ", other);
    }
    for (const auto &[client, others] : after)
        text += Format("{} after {}", client, others);
    return text;
}

struct Explored {
    std::set<std::string> behaviours;
    uint64_t runs = 0, repeated = 0;
};

Explored ByEnumerator(size_t turns, const Body &body)
{
    ScheduleEnumerator enumerator(turns);
    Explored explored;

    while (enumerator.Next())
        try {
            explored.behaviours.insert(
                ObservedBehaviour(TraceOf(enumerator.TheChoices(), body)));
        } catch (const DuplicateState &) {
            continue;
        }
    explored.runs = enumerator.Runs();
    explored.repeated = enumerator.Repeated();
    return explored;
}

// Runs every schedule with at most `turns` non-default choices, without
// pruning.
Explored ByBruteForce(size_t turns, const Body &body)
{
    const uint64_t kAlternatives = 7; // exceeds the number of ready events
    const size_t max_choices = RunOf(Choices({}), body).choices.size() + 6;
    std::vector<std::vector<ScheduleTurn>> lists = {{}};
    Explored explored;

    for (size_t i = 0; i < lists.size(); i++) {
        const std::vector<ScheduleTurn> list = lists[i];

        explored.runs++;
        explored.behaviours.insert(
            ObservedBehaviour(TraceOf(Choices(ChoicesOf(list)), body)));
        // Skip the first three choices, which are the nodes' random seeds.
        for (size_t at = list.empty() ? 3 : list.back().at + 1;
             list.size() < turns && at < max_choices; at++)
            for (uint64_t to = 1; to < kAlternatives; to++) {
                lists.push_back(list);
                lists.back().push_back({at, to});
            }
    }
    return explored;
}

TEST(Schedules, CoverEveryObservableBehaviour)
{
    // If the enumerator skipped a behaviour, it could miss a bug within the
    // bound that it claims to cover.
    for (const size_t turns : {0u, 1u, 2u}) {
        const Explored all = ByBruteForce(turns, Exchange(0, 0)),
                       tried = ByEnumerator(turns, Exchange(0, 0));

        EXPECT_EQ(tried.behaviours, all.behaviours) << turns << " turns";
        EXPECT_LE(tried.runs, all.runs);
    }
}

TEST(Schedules, CoverCrashesAndLosses)
{
    const Explored all = ByBruteForce(1, Exchange(1, 1)),
                   tried = ByEnumerator(1, Exchange(1, 1));

    // A scheduling choice can have more than 7 alternatives here, so the
    // brute-force search finds only a subset of the behaviours.
    for (const std::string &behaviour : all.behaviours)
        EXPECT_EQ(tried.behaviours.count(behaviour), 1u) << behaviour;
    EXPECT_GT(all.behaviours.size(), 10u);
}

TEST(Schedules, ArePrunedWhenEquivalent)
{
    // Without pruning, exploration would be too slow to be useful.
    const Explored tried = ByEnumerator(2, Exchange(0, 0));

    EXPECT_GT(tried.repeated, tried.runs / 4);
}

TEST(Schedules, WithFewerTurnsComeFirst)
{
    // Running the simplest schedules first ensures that the first failure is
    // minimal. Pruning also relies on this order, because each state must first
    // be reached with the largest remaining budget of non-default choices.
    ScheduleEnumerator enumerator(2);
    size_t turns = 0;

    while (enumerator.Next()) {
        EXPECT_GE(enumerator.Turns().size(), turns);
        turns = enumerator.Turns().size();
        try {
            TraceOf(enumerator.TheChoices(), Exchange(0, 0));
        } catch (const DuplicateState &) {
            continue;
        }
    }
    EXPECT_EQ(turns, 2u);
}

TEST(Schedules, CanBeReplayedByNumber)
{
    // The command in a failure report identifies a schedule by number, and must
    // replay the same run.
    ScheduleEnumerator enumerator(1);

    while (enumerator.Next())
        try {
            const RunResult result =
                RunOf(enumerator.TheChoices(), Exchange(1, 1));
            const uint64_t number = NumberOf(enumerator.Turns());

            EXPECT_EQ(
                RunOf(Choices(ChoicesOf(TurnsOf(number))), Exchange(1, 1)).text,
                result.text);
        } catch (const DuplicateState &) {
            continue;
        }
}

TEST(Schedules, HaveUniqueNumbers)
{
    const std::vector<std::vector<ScheduleTurn>> lists = {
        {},
        {{0, 1}},
        {{kMaxTurnIndex, kMaxTurnValue}},
        {{0, 1}, {1, 1}},
        {{1, 1}, {2, 3}, {kMaxTurnIndex, kMaxTurnValue}}};
    std::set<uint64_t> numbers;

    for (const std::vector<ScheduleTurn> &list : lists) {
        EXPECT_EQ(ChoicesOf(TurnsOf(NumberOf(list))), ChoicesOf(list));
        numbers.insert(NumberOf(list));
    }
    EXPECT_EQ(numbers.size(), lists.size());
    EXPECT_THROW(ScheduleEnumerator(kMaxTurns + 1), std::logic_error);
}

TEST(Overtaken, MessagesAreDelayedByAFewEvents)
{
    // A single non-default choice must delay a message long enough to matter,
    // or a small bound would find no bugs. Node 1 sends to nodes 2 and 3. The
    // second message, and all the messages that it triggers, overtake the
    // first.
    auto setup = ScriptedSetup(3);

    setup.order = Order::Chosen;
    const Body body = [&](Trial &t) {
        World world(t, setup);

        world.Client({ScriptOp(0, "send 2 {note late}; "
                                  "send 3 {back {send 2 {note early}}}; "
                                  "timer 50 {reply}")});
        world.Run();
    };
    ScheduleEnumerator enumerator(1);
    std::set<std::vector<std::string>> orders;
    while (enumerator.Next())
        try {
            orders.insert(Notes(TraceOf(enumerator.TheChoices(), body), 2));
        } catch (const DuplicateState &) {
            continue;
        }
    EXPECT_EQ(orders, (std::set<std::vector<std::string>>{{"early", "late"},
                                                          {"late", "early"}}));
}

TEST(Bytes, AreChoicesUntilTheyEnd)
{
    // The fuzzer's input must determine the run.
    const uint8_t bytes[] = {5, 0x34, 0x12, 200};
    Choices choices = Choices::OfBytes(bytes, sizeof bytes);

    EXPECT_EQ(choices.Choose(1), 0u); // consumes no bytes
    EXPECT_EQ(choices.Choose(256), 5u);
    EXPECT_EQ(choices.Choose(65536), 0x1234u);
    EXPECT_EQ(choices.Choose(7), 200u % 7);
    EXPECT_EQ(choices.Choose(100), 0u);
}

} // namespace
} // namespace judge

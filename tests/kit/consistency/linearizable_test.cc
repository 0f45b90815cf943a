// linearizable_test.cc: tests the linearizability checker. Every verdict
// on a register depends on it, so it is also compared with brute-force
// implementations.
#include "consistency/linearizable.h"

#include "consistency/anomaly.h"
#include "consistency/key_history.h"
#include "judge/support/contract.h"
#include "judge/support/violation.h"
#include "kit/consistency/histories.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

using Verdict = Finding::Verdict;
using Ids = std::vector<int>;

void Broken(const History &history, const std::string &pattern,
            const std::string &text, const Ids &operations, uint64_t at)
{
    const Finding finding = Linearizable(history);

    EXPECT_EQ(finding.verdict, Verdict::Broken);
    EXPECT_EQ(finding.pattern, pattern);
    EXPECT_EQ(finding.text, text);
    EXPECT_EQ(finding.operations, operations);
    EXPECT_EQ(finding.at, at);
    EXPECT_TRUE(finding.rule.contains("one order"));
}

void Holds(const History &history)
{
    const Finding finding = Linearizable(history);

    EXPECT_EQ(finding.verdict, Verdict::Holds) << finding.text;
    EXPECT_EQ(finding.text, "");
}

// ---- Hand-written histories ----

TEST(Linearizable, HoldsForSequentialHistories)
{
    Holds({});
    Holds({Get(0, {}, 1, 2), Put(1, "a", 3, 4), Get(2, "a", 5, 6),
           Put(3, "b", 7, 8), Get(4, "b", 9, 10)});
}

TEST(Linearizable, LetsAGetSeeAPutInProgress)
{
    Holds({Put(0, "a", 1, 10), Get(1, {}, 2, 3), Get(2, "a", 4, 5)});
}

TEST(Linearizable, LetsAnUnansweredPutComeLateOrNever)
{
    Holds({Put(0, "a", 1, kNever), Get(1, {}, 2, 3), Get(2, {}, 4, 5)});
    Holds({Put(0, "a", 1, kNever), Put(1, "b", 2, 3), Get(2, "b", 4, 5),
           Get(3, "a", 6, 7), Get(4, "a", 8, 9)});
    Holds({Put(0, "a", 1, 2, DYN_EUNAVAILABLE), Put(1, "b", 3, 4),
           Get(2, "b", 5, 6), Get(3, "a", 7, 8)});
}

TEST(Linearizable, IgnoresUnsuccessfulGets)
{
    Holds({Put(0, "a", 1, 2), Get(1, "z", 3, kNever),
           Get(2, {}, 4, 5, DYN_EUNAVAILABLE)});
}

TEST(Linearizable, DistinguishesEmptyFromMissing)
{
    Holds({Put(0, "", 1, 2), Get(1, "", 3, 4)});
    EXPECT_EQ(Linearizable({Put(0, "", 1, 2), Get(1, {}, 3, 4)}).verdict,
              Verdict::Broken);
}

TEST(Linearizable, ChecksKeysIndependently)
{
    Holds({Put(0, "a", 1, 2), Of(Get(1, {}, 3, 4), "y"), Get(2, "a", 5, 6)});
}

TEST(Linearizable, ReportsAStaleRead)
{
    Broken({Put(1, "a", 1, 12), Get(2, "a", 13, 14), Put(3, "b", 30, 41),
            Get(5, "a", 44, 47), Get(6, "b", 50, 51)},
           "stale read",
           "op 3 (put x \"b\") by client 1 at n1 was acknowledged at #41, and "
           "op 5 (get x) by client 2 at n2, invoked later at #44, did not see "
           "it. op 5 returned \"a\" at #47, the value of op 1 (put x \"a\"), "
           "which was acknowledged at #12 and then overwritten by op 3",
           {5, 3, 1}, 47);
}

TEST(Linearizable, ReportsAReadThatFindsNothing)
{
    Broken(
        {Put(1, "a", 1, 2), Get(2, {}, 3, 4)}, "stale read",
        "op 1 (put x \"a\") by client 1 at n1 was acknowledged at #2, and op 2 "
        "(get x) by client 2 at n2, invoked later at #3, did not see it. op 2 "
        "returned nothing (never written) at #4, as if op 1 had never happened",
        {2, 1}, 4);
}

TEST(Linearizable, ReportsALostWrite)
{
    Broken(
        {Put(1, "a", 1, 2), Put(2, "b", 3, 4), Get(3, "a", 5, 6),
         Get(4, "a", 7, 8), Get(5, "a", 9, 10)},
        "lost write",
        "op 2 (put x \"b\") by client 1 at n1 was acknowledged at #4, and op 3 "
        "(get x) by client 2 at n2, invoked later at #5, did not see it. op 3 "
        "returned \"a\" at #6, the value of op 1 (put x \"a\"), which was "
        "acknowledged at #2 and then overwritten by op 2. None of the 3 gets "
        "invoked after the acknowledgement returned \"b\" or a newer value",
        {3, 2, 1}, 6);
}

TEST(Linearizable, ReportsNewThenOldByTheOrderOfPuts)
{
    Broken({Put(1, "a", 1, 2), Put(2, "b", 3, 20), Get(3, "b", 4, 5),
            Get(4, "a", 6, 7)},
           "new then old",
           "op 3 (get x) by client 2 at n2 returned \"b\" at #5, and op 4 (get "
           "x) by client 2 at n2, invoked later at #6, returned \"a\" at #7. "
           "\"a\" is older: op 1 (put x \"a\") was acknowledged at #2, before "
           "op 2 (put x \"b\") was invoked at #3",
           {4, 3, 1, 2}, 7);
}

TEST(Linearizable, ReportsNewThenOldByAnEarlierGet)
{
    Broken({Put(1, "a", 1, 30), Put(2, "b", 2, 31), Get(3, "a", 3, 4),
            Get(4, "b", 5, 6), Get(5, "a", 7, 8)},
           "new then old",
           "op 4 (get x) by client 2 at n2 returned \"b\" at #6, and op 5 (get "
           "x) by client 2 at n2, invoked later at #7, returned \"a\" at #8. "
           "op 3 (get x) had already returned \"a\" at #4, before op 4 was "
           "invoked at #5, and op 1 (put x \"a\") was the only put of that "
           "value, so either op 4 or op 5 returned a stale value",
           {5, 4, 1, 2, 3}, 8);
}

TEST(Linearizable, ReportsNewThenNothing)
{
    Broken(
        {Put(1, "a", 1, 20), Get(2, "a", 2, 3), Get(3, {}, 4, 5)},
        "new then old",
        "op 2 (get x) by client 2 at n2 returned \"a\" at #3, and op 3 (get x) "
        "by client 2 at n2, invoked later at #4, returned nothing (never "
        "written) at #5. A key that has been written cannot become empty again",
        {3, 2, 1}, 5);
}

TEST(Linearizable, ReportsAnInventedValue)
{
    Broken({Put(1, "a", 1, 2), Get(2, "q", 3, 4)}, "invented value",
           "op 2 (get x) by client 2 at n2 returned \"q\" at #4, but no client "
           "ever wrote that value to the key",
           {2}, 4);
}

TEST(Linearizable, ReportsAReadFromTheFuture)
{
    Broken({Get(1, "a", 1, 2), Put(2, "a", 3, 4)}, "read from the future",
           "op 1 (get x) by client 2 at n2 returned \"a\" at #2, before op 2 "
           "(put x \"a\") by client 1 at n1, the first put of that value, was "
           "invoked at #3",
           {1, 2}, 2);
}

TEST(Linearizable, ReportsSeveralValues)
{
    Operation get = Get(2, "a", 5, 6);

    get.values.push_back("b");
    Broken({Put(0, "a", 1, 2), Put(1, "b", 3, 4), get}, "several values",
           "op 2 (get x) by client 2 at n2 returned 2 values at #6: \"a\" and "
           "\"b\", but a register holds only one value",
           {2}, 6);
}

TEST(Linearizable, ReportsAMinimalConflict)
{
    // Two readers disagree on the order of two concurrent puts. The first two
    // operations are irrelevant and must not be reported.
    Broken({Put(0, "z", 1, 2), Get(1, "z", 3, 4), Put(2, "a", 5, 30),
            Put(3, "b", 6, 31), Get(4, "a", 7, 9), Get(5, "b", 8, 11),
            Get(6, "b", 10, 15), Get(7, "a", 12, 16)},
           "",
           "When op 7 (get x) by client 2 at n2 returned \"a\" at #16, the "
           "history stopped being linearizable. There is no valid order even "
           "for these 6 operations: op 2 (put x \"a\") (#5 to #30), op 3 (put "
           "x \"b\") (#6 to #31), op 4 (get x) -> \"a\" (#7 to #9), op 5 (get "
           "x) -> \"b\" (#8 to #11), op 6 (get x) -> \"b\" (#10 to #15) and op "
           "7 (get x) -> \"a\" (#12 to #16)",
           {7, 2, 3, 4, 5, 6}, 16);
}

TEST(Linearizable, ReportsTheKeyThatBreaksFirst)
{
    const Finding finding =
        Linearizable({Put(0, "a", 1, 2), Get(1, {}, 7, 8),
                      Of(Put(2, "b", 3, 4), "y"), Of(Get(3, {}, 5, 6), "y")});

    EXPECT_EQ(finding.at, 6u);
    EXPECT_TRUE(finding.text.starts_with("op 2 (put y ")) << finding.text;
}

TEST(Linearizable, EscapesUnprintableBytes)
{
    const std::string bytes = "\x1b[31m\n\t\xff" + std::string(1, '\0');
    const Finding finding =
        Linearizable({Of(Get(1, bytes + std::string(1 << 20, 'y'), 1, 2),
                         std::string(1000, 'k'))});

    EXPECT_EQ(finding.text, "op 1 (get \"" + std::string(60, 'k') +
                                "...(1000 bytes)\") by client 2 at n2 returned "
                                "\"\\x1b[31m\\x0a\\x09\\xff\\x00" +
                                std::string(51, 'y') +
                                "...(1048585 bytes)\" at #2, but no client "
                                "ever wrote that value to the key");
}

TEST(Linearizable, RejectsAReturnBeforeItsInvocation)
{
    EXPECT_THROW(Linearizable({Put(0, "a", 2, 1)}), InfraError);
}

// ---- The step limit ----

// Returns a history that is expensive to search, with many concurrent puts and
// few distinct values.
History Hard()
{
    History history;

    for (int i = 0; i < 60; i++) {
        history.push_back(
            Put(2 * i, std::string(1, char('a' + i % 12)), 1 + i, 1000 + i));
        history.push_back(Get(2 * i + 1,
                              std::string(1, char('a' + (i * 7) % 12)),
                              100 + 2 * i, 101 + 2 * i));
    }
    // "once" is written once, but is read both before and after another value,
    // so the history is not linearizable.
    history.push_back(Put(200, "once", 70, 2000));
    for (int i = 0; i < 3; i++)
        history.push_back(
            Get(201 + i, i == 1 ? "l" : "once", 1100 + 2 * i, 1101 + 2 * i));
    return history;
}

TEST(Linearizable, IsUndecidedAtTheStepLimit)
{
    const Finding finding = Linearizable(Hard(), 50);

    EXPECT_EQ(finding.verdict, Verdict::Undecided);
    EXPECT_EQ(
        finding.text,
        "Key \"x\": after 50 steps, the search has not determined whether its "
        "124 operations are linearizable, because too many of them overlap; "
        "use more keys, fewer clients or a higher step limit");
}

TEST(Linearizable, PrefersABrokenKeyToAnUndecidedOne)
{
    History history = Hard();

    history.push_back(Of(Put(300, "a", 3000, 3001), "y"));
    history.push_back(Of(Get(301, {}, 3002, 3003), "y"));
    history.push_back(Of(Get(302, "nobody's", 3004, 3005), "w"));
    EXPECT_EQ(Linearizable(history, 50).verdict, Verdict::Broken);
    EXPECT_EQ(Linearizable(Hard(), 50).verdict, Verdict::Undecided);
}

// ---- Comparison with a brute-force checker ----

// Returns the prefix of the history up to position `end`.
History Until(const History &history, uint64_t end)
{
    History part;

    for (Operation it : history) {
        if (it.invoked > end)
            continue;
        if (it.returned > end) {
            it.returned = kNever;
            it.values.clear();
        }
        part.push_back(it);
    }
    return part;
}

uint64_t FirstViolationByBruteForce(const History &history)
{
    std::set<uint64_t> returns;

    for (const Operation &it : history)
        if (Succeeded(it))
            returns.insert(it.returned);
    for (const uint64_t end : returns)
        if (!HasOrderByBruteForce(Until(history, end)))
            return end;
    return 0;
}

TEST(Linearizable, AgreesWithBruteForceOnSmallHistories)
{
    Choices choices(20071014);
    int broken = 0;
    const int rounds = 100000;

    for (int round = 0; round < rounds; round++) {
        const History history = DrawAny(choices, 6);
        const Finding finding = Linearizable(history);
        const bool order = HasOrderByBruteForce(history);

        ASSERT_EQ(finding.verdict, order ? Verdict::Holds : Verdict::Broken)
            << "history " << round << " " << finding.text;
        if (order)
            continue;
        broken++;
        ASSERT_EQ(finding.at, FirstViolationByBruteForce(history))
            << finding.text;
    }
    EXPECT_GT(broken, rounds / 4);
    EXPECT_LT(broken, rounds * 3 / 4);
}

TEST(Linearizable, AgreesWithBruteForceOnNearlyValidHistories)
{
    // Random histories usually fail very early, so start from a valid history
    // and change a single result.
    Choices choices(1);
    int broken = 0;
    const int rounds = 5000;

    for (int round = 0; round < rounds; round++) {
        History history = DrawReal(choices, {8, 4, 1, 20});

        for (Operation &it : history)
            if (it.is_put)
                it.value = std::string(1, char('a' + it.id % 3));
            else if (!it.values.empty())
                it.values[0] = std::string(
                    1, char('a' + std::stoi(it.values[0].substr(1)) % 3));
        Operation &changed = history[choices.Choose(history.size())];
        if (!changed.is_put)
            changed.values = {std::string(1, char('a' + choices.Choose(3)))};
        const bool order = HasOrderByBruteForce(history);
        ASSERT_EQ(Linearizable(history).verdict,
                  order ? Verdict::Holds : Verdict::Broken)
            << "history " << round;
        broken += !order;
    }
    EXPECT_GT(broken, rounds / 20);
}

TEST(Linearizable, HasNoAnomalyWhereThereIsAnOrder)
{
    Choices choices(3);

    for (int round = 0; round < 30000; round++) {
        const History history = DrawAny(choices, 6);

        if (!HasOrderByBruteForce(history))
            continue;
        for (const auto &[name, key] : SplitByKey(history))
            for (const Operation *get : key.Gets()) {
                if (!Succeeded(*get))
                    continue;
                const auto anomaly = FindAnomaly("", key, *get);
                ASSERT_FALSE(anomaly) << round << " " << anomaly->text;
            }
    }
}

TEST(Linearizable, HasNoAnomalyWhereAValueIsWrittenTwice)
{
    const History history = {Put(0, "a", 1, 20), Put(1, "b", 2, 21),
                             Get(2, "a", 3, 4),  Get(3, "b", 5, 6),
                             Put(4, "a", 7, 22), Get(5, "a", 8, 9)};

    Holds(history);
    for (const auto &[name, key] : SplitByKey(history))
        EXPECT_FALSE(FindAnomaly("", key, history[5]));
}

// ---- Comparison with a breadth-first search ----

// Checks a single-key history by enumerating all reachable pairs of (set of
// linearized operations, register value). This is slow, but faster than trying
// every order.
bool HasOrderByTable(const History &all)
{
    std::vector<const Operation *> operations;
    std::set<std::pair<uint32_t, std::string>> reached = {{0, "none"}}, next;
    uint32_t required = 0;

    for (const Operation &it : all)
        if (it.is_put || Succeeded(it)) {
            required |= Succeeded(it) ? 1u << operations.size() : 0;
            operations.push_back(&it);
        }
    const auto may_be_next = [&](uint32_t done, size_t i) {
        for (size_t other = 0; other < operations.size(); other++)
            if ((done >> other & 1) == 0 &&
                Precedes(*operations[other], *operations[i]))
                return false;
        return (done >> i & 1) == 0;
    };
    while (!reached.empty()) {
        next.clear();
        for (const auto &[done, value] : reached) {
            if ((done & required) == required)
                return true;
            for (size_t i = 0; i < operations.size(); i++) {
                const Operation &it = *operations[i];
                const std::string seen =
                    it.values.empty() ? "none" : it.values.front();

                if (may_be_next(done, i) && (it.is_put || seen == value))
                    next.insert({done | 1u << i, it.is_put ? it.value : value});
            }
        }
        reached.swap(next);
    }
    return false;
}

TEST(Linearizable, AgreesWithBreadthFirstSearchUnderHighConcurrency)
{
    // Write a few values repeatedly, so that the set of linearized operations
    // does not determine the register's value.
    Choices choices(10);
    int broken = 0;
    const int rounds = 1500;

    for (int round = 0; round < rounds; round++) {
        const int values = 2 + static_cast<int>(choices.Choose(3));
        History history = DrawReal(choices, {11, 3 + int(choices.Choose(6)), 1,
                                             int(choices.Choose(60))});
        const auto few = [&](const std::string &value) {
            return std::string(1,
                               char('a' + std::stoi(value.substr(1)) % values));
        };

        for (Operation &it : history)
            if (it.is_put)
                it.value = few(it.value);
            else if (!it.values.empty())
                it.values[0] = few(it.values[0]);
        for (int wrong = 0; wrong < 2; wrong++) {
            Operation &changed = history[choices.Choose(history.size())];
            if (!changed.is_put)
                changed.values = {
                    std::string(1, char('a' + choices.Choose(values)))};
        }
        const bool order = HasOrderByTable(history);
        ASSERT_EQ(Linearizable(history).verdict,
                  order ? Verdict::Holds : Verdict::Broken)
            << "history " << round;
        broken += !order;
    }
    EXPECT_GT(broken, rounds / 20);
}

TEST(Linearizable, CacheKeyIncludesUnacknowledgedPuts)
{
    // The search can linearize the same set of acknowledged puts with or
    // without the unacknowledged put. It must treat these as two different
    // states.
    const History history = {
        Put(0, "a", 1, kNever), Put(1, "b", 2, 5),    Put(2, "a", 3, 4),
        Get(3, "a", 6, 7),      Put(4, "b", 8, 14),   Get(5, "b", 9, 12),
        Get(6, "b", 10, 11),    Put(7, "b", 13, 16),  Put(8, "a", 15, 18),
        Put(9, "b", 17, 20),    Put(10, "b", 19, 21), Get(11, "a", 22, 23)};

    EXPECT_TRUE(HasOrderByTable(history));
    Holds(history);
}

// ---- Histories from a linearizable register ----

TEST(Linearizable, HoldsForGeneratedValidHistories)
{
    Choices choices(4);

    for (int round = 0; round < 1000; round++) {
        const RealRegister config = {60, 1 + int(choices.Choose(10)),
                                     1 + int(choices.Choose(3)),
                                     int(choices.Choose(50))};
        const Finding finding = Linearizable(DrawReal(choices, config));

        ASSERT_EQ(finding.verdict, Verdict::Holds)
            << round << " " << finding.text;
    }
}

TEST(Linearizable, IsOftenBrokenByOneWrongAnswer)
{
    Choices choices(5);
    int broken = 0;
    std::set<std::string> patterns;
    const int rounds = 1000;

    for (int round = 0; round < rounds; round++) {
        History history = DrawReal(choices, {60, 4, 1, 10});
        std::vector<size_t> gets;

        for (size_t i = 0; i < history.size(); i++)
            if (!history[i].is_put)
                gets.push_back(i);
        Operation &changed = history[gets[choices.Choose(gets.size())]];
        const Operation &other = history[gets[choices.Choose(gets.size())]];
        changed.values = other.values;
        const Finding finding = Linearizable(history);
        ASSERT_NE(finding.verdict, Verdict::Undecided);
        if (finding.verdict != Verdict::Broken)
            continue;
        broken++;
        patterns.insert(finding.pattern);
        ASSERT_FALSE(finding.text.empty());
        ASSERT_TRUE(finding.at.has_value());
    }
    EXPECT_GT(broken, rounds * 3 / 4);
    EXPECT_EQ(patterns.count("stale read"), 1u);
    EXPECT_EQ(patterns.count("new then old"), 1u);
    EXPECT_EQ(patterns.count("read from the future"), 1u);
}

// ---- Large histories (not timed, but a slow search would be noticeable) ----

TEST(Linearizable, DecidesLargeHistories)
{
    Choices choices(6);

    EXPECT_EQ(Linearizable(DrawReal(choices, {10000, 3, 100, 0})).verdict,
              Verdict::Holds);
    EXPECT_EQ(Linearizable(DrawReal(choices, {10000, 16, 1, 5})).verdict,
              Verdict::Holds);
    History history = DrawReal(choices, {10000, 3, 1, 0});
    for (size_t i = 9000; i < history.size(); i++)
        if (!history[i].is_put)
            history[i].values = {"v1"};
    EXPECT_EQ(Linearizable(history).verdict, Verdict::Broken);
}

TEST(Linearizable, DecidesManyUnansweredPuts)
{
    History history;

    for (int i = 0; i < 40; i++)
        history.push_back(Put(i, Format("v{}", i), 1 + i, kNever));
    for (int i = 0; i < 40; i++)
        history.push_back(Get(100 + i, Format("v{}", (i * 7) % 40), 100 + 2 * i,
                              101 + 2 * i));
    Holds(history);
    history.push_back(Get(200, "v0", 300, 301)); // read "v0" again
    EXPECT_EQ(Linearizable(history).verdict, Verdict::Broken);
}

} // namespace
} // namespace judge

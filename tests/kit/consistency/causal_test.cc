// causal_test.cc: tests the checker for lost, invented, duplicated and
// obsolete values.
#include "consistency/causal.h"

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
using Values = std::vector<std::string>;

Operation PutAfter(int id, const std::string &value, int context_of,
                   uint64_t invoked, uint64_t returned, int code = 0)
{
    Operation operation = Put(id, value, invoked, returned, code);

    operation.context_of = context_of;
    return operation;
}

Operation GetAll(int id, const Values &values, uint64_t invoked,
                 uint64_t returned)
{
    Operation operation = Get(id, std::nullopt, invoked, returned);

    operation.values = values;
    return operation;
}

Finding Check(const History &history, uint64_t sees_all_from = 0)
{
    return NothingIsLost(history, {sees_all_from});
}

Verdict CheckWithRepeats(const History &history)
{
    return NothingIsLost(history, {.allows_repeats = true}).verdict;
}

// ---- Hand-written histories ----

TEST(Causal, ConcurrentPutsOfOneValueAreSiblings)
{
    const auto ending_with = [](const Values &values) {
        return CheckWithRepeats(
            {Put(1, "a", 1, 2), Put(2, "a", 3, 4), GetAll(3, values, 5, 6)});
    };

    EXPECT_EQ(ending_with({"a", "a"}), Verdict::Holds);
    EXPECT_EQ(ending_with({"a"}), Verdict::Broken);
    EXPECT_EQ(ending_with({"a", "a", "b"}), Verdict::Broken);
}

TEST(Causal, ARepeatedValueMayHaveBeenReplaced)
{
    const auto ending_with = [](const Values &values) {
        return CheckWithRepeats({Put(1, "a", 1, 2), Get(2, "a", 3, 4),
                                 PutAfter(3, "a", 2, 5, 6), Get(4, "a", 7, 8),
                                 PutAfter(5, "b", 4, 9, 10),
                                 GetAll(6, values, 11, 12)});
    };

    EXPECT_EQ(ending_with({"b"}), Verdict::Holds);
    EXPECT_EQ(ending_with({"a"}), Verdict::Broken);
    EXPECT_EQ(ending_with({}), Verdict::Broken);
}

TEST(Causal, AcceptsConcurrentSiblings)
{
    // Two clients read "a" and write concurrently. Both values remain until a
    // client reads and replaces them.
    const History history = {Put(1, "a", 1, 2),
                             Get(2, "a", 3, 4),
                             PutAfter(3, "b", 2, 5, 6),
                             PutAfter(4, "c", 2, 7, 8),
                             GetAll(5, {"c", "b"}, 9, 10),
                             PutAfter(6, "d", 5, 11, 12),
                             Get(7, "d", 13, 14)};

    EXPECT_EQ(Check(history).verdict, Verdict::Holds) << Check(history).text;
}

TEST(Causal, ReportsAConcurrentWriteThatWasLost)
{
    const Finding finding =
        Check({Put(1, "a", 1, 2), Get(2, "a", 3, 4), PutAfter(3, "b", 2, 5, 6),
               PutAfter(4, "c", 2, 7, 8), Get(5, "c", 9, 10)});

    EXPECT_EQ(finding.verdict, Verdict::Broken);
    EXPECT_EQ(finding.rule, "a get returns every acknowledged value, unless a "
                            "client has read that value and replaced it");
    EXPECT_EQ(finding.text,
              "op 3 (put x \"b\") by client 1 at n1 was acknowledged at #6, "
              "and op 5 (get x) by client 2 at n2, invoked later at #9, "
              "returned \"c\" at #10. The result contains neither \"b\" nor a "
              "value that descends from it. op 3 (put x \"b\") carried the "
              "context of op 2, which had returned \"a\". op 4 (put x \"c\") "
              "carried the context of op 2, which had returned \"a\"");
    EXPECT_EQ(finding.operations, (Ids{5, 3, 4, 2}));
    EXPECT_EQ(finding.missing, 3);
    EXPECT_EQ(finding.at, 10u);
    EXPECT_EQ(finding.pattern, "lost write");
}

TEST(Causal, ReportsTheLostSuccessorOfAReplacedValue)
{
    EXPECT_EQ(Check({Put(1, "a", 1, 2), Get(2, "a", 3, 4),
                     PutAfter(3, "b", 2, 5, 6), GetAll(4, {}, 7, 8)})
                  .missing,
              3);
}

TEST(Causal, ListsTheDescendantsOfAPut)
{
    // "b" descends from "a", and "d" from both "b" and "c". "e" has no
    // ancestors.
    const History history = {Put(1, "a", 1, 2),
                             Get(2, "a", 3, 4),
                             PutAfter(3, "b", 2, 5, 6),
                             Put(4, "c", 7, 8),
                             GetAll(5, {"b", "c"}, 9, 10),
                             PutAfter(6, "d", 5, 11, 12),
                             Put(7, "e", 13, 14)};

    EXPECT_EQ(DescendantValues(history, history[0]),
              (std::set<std::string>{"a", "b", "d"}));
    EXPECT_EQ(DescendantValues(history, history[3]),
              (std::set<std::string>{"c", "d"}));
    EXPECT_EQ(DescendantValues(history, history[6]),
              (std::set<std::string>{"e"}));
}

TEST(Causal, DistinguishesStaleReadsFromLostWrites)
{
    const Finding finding =
        Check({Put(1, "a", 1, 2), GetAll(2, {}, 3, 4), Get(3, "a", 5, 6)});

    EXPECT_EQ(finding.pattern, "stale read");
    EXPECT_EQ(finding.at, 4u);
}

TEST(Causal, ReportsAValueThatIsKeptTooLong)
{
    // "d" descends from "c", which descends from "a".
    const Finding finding =
        Check({Put(1, "a", 1, 2), Get(2, "a", 3, 4), PutAfter(3, "c", 2, 5, 6),
               Get(4, "c", 7, 8), PutAfter(5, "d", 4, 9, 10),
               GetAll(6, {"d", "a"}, 11, 12)});

    EXPECT_EQ(finding.verdict, Verdict::Broken);
    EXPECT_EQ(
        finding.rule,
        "a get never returns both a value and the value that replaced it");
    EXPECT_EQ(finding.text,
              "op 6 (get x) by client 2 at n2 returned \"d\" and \"a\" at #12, "
              "but \"d\" replaces \"a\": op 5 (put x \"d\") carried the "
              "context of op 4, which had returned \"c\"; op 3 (put x \"c\") "
              "carried the context of op 2, which had returned \"a\"");
    EXPECT_EQ(finding.operations, (Ids{6, 5, 1}));
    EXPECT_EQ(finding.pattern, "kept too long");
}

TEST(Causal, ReportsADuplicatedPut)
{
    const Finding finding =
        Check({Put(1, "a", 1, 2), GetAll(2, {"a", "a"}, 3, 4)});

    EXPECT_EQ(finding.rule,
              "a put takes effect at most once, even if it is retransmitted");
    EXPECT_EQ(finding.text,
              "op 2 (get x) by client 2 at n2 returned \"a\" and \"a\" at #4: "
              "\"a\" appears more than once, but op 1 (put x \"a\") by client "
              "1 at n1 was the only put of that value");
    EXPECT_EQ(finding.pattern, "doubled write");
}

TEST(Causal, ReportsInventedValues)
{
    EXPECT_EQ(Check({Get(1, "a", 1, 2)}).pattern, "invented value");
    EXPECT_EQ(Check({Get(1, "a", 1, 2), Put(2, "a", 3, 4)}).pattern,
              "read from the future");
}

TEST(Causal, LetsAPutOfUnknownOutcomeComeAtAnyTimeOrNever)
{
    const History puts = {Put(1, "a", 1, 2),
                          PutAfter(3, "b", 2, 5, 6, DYN_EUNAVAILABLE),
                          Put(4, "c", 7, kNever), Get(2, "a", 3, 4)};

    for (const Values &values : {Values{"a"}, {"b"}, {"a", "c"}, {"c", "b"}}) {
        History history = puts;
        history.push_back(GetAll(9, values, 10, 11));
        EXPECT_EQ(Check(history).verdict, Verdict::Holds) << values.front();
    }
    for (const Values &values : {Values{}, {"c"}, {"a", "b"}}) {
        History history = puts;
        history.push_back(GetAll(9, values, 10, 11));
        EXPECT_EQ(Check(history).verdict, Verdict::Broken);
    }
}

TEST(Causal, LetsGetsBeStaleUntilTheReplicasAgree)
{
    const History history = {Put(1, "a", 1, 2), GetAll(2, {}, 3, 4),
                             Put(3, "b", 5, 6), GetAll(4, {"b", "a"}, 7, 8)};

    EXPECT_EQ(Check(history, 0).verdict, Verdict::Broken);
    EXPECT_EQ(Check(history, 5).verdict, Verdict::Holds);
    EXPECT_EQ(Check(history, kNever).verdict, Verdict::Holds);
}

TEST(Causal, IsUndecidedWithoutAFinalRead)
{
    const Finding finding = Check(
        {Put(1, "a", 1, 2), Get(2, "a", 3, 4), Of(Put(3, "b", 5, 6), "y")}, 3);

    EXPECT_EQ(finding.verdict, Verdict::Undecided);
    EXPECT_EQ(finding.text,
              "puts of 1 key (\"y\") were acknowledged, but no successful get "
              "was required to see them; end the run with a get of each key");
}

TEST(Causal, ReportsTheEarliestViolation)
{
    EXPECT_EQ(Check({Get(1, "a", 5, 6), Of(Get(2, "b", 1, 2), "y")}).at, 2u);
}

TEST(Causal, RejectsInvalidHistories)
{
    EXPECT_THROW(Check({Put(1, "a", 1, 2), Put(2, "a", 3, 4)}), InfraError);
    EXPECT_THROW(Check({PutAfter(1, "a", 7, 1, 2)}), InfraError);
    EXPECT_THROW(Check({Get(1, {}, 1, 4), PutAfter(2, "a", 1, 3, 5)}),
                 InfraError);
    EXPECT_THROW(Check({Of(Get(1, {}, 1, 2), "y"), PutAfter(2, "a", 1, 3, 5)}),
                 InfraError);
}

// ---- Comparison with a brute-force checker ----

// Adds all ancestors of `value` to *read, following the definition directly.
void AddRead(const History &history, const std::string &value,
             std::set<std::string> *read)
{
    for (const Operation &put : history) {
        if (!put.is_put || put.value != value || !put.context_of)
            continue;
        for (const Operation &get : history)
            if (get.id == *put.context_of)
                for (const std::string &seen : get.values)
                    if (read->insert(seen).second)
                        AddRead(history, seen, read);
    }
}

// Returns whether the get's result is legal, by trying every subset of the
// puts.
bool IsLegalByBruteForce(const History &history, const Operation &get,
                         uint64_t sees_all_from)
{
    std::vector<const Operation *> puts;
    Values returned = get.values;

    std::ranges::sort(returned);
    for (const Operation &it : history)
        if (it.is_put && it.invoked < get.returned)
            puts.push_back(&it);
    for (uint32_t set = 0; set < 1u << puts.size(); set++) {
        std::set<std::string> read;
        Values left;
        bool complete = true;

        for (size_t i = 0; i < puts.size(); i++) {
            if (set >> i & 1)
                AddRead(history, puts[i]->value, &read);
            else if (get.invoked >= sees_all_from && Precedes(*puts[i], get))
                complete = false;
        }
        for (size_t i = 0; complete && i < puts.size(); i++)
            if (set >> i & 1 && !read.contains(puts[i]->value))
                left.push_back(puts[i]->value);
        std::ranges::sort(left);
        if (complete && left == returned)
            return true;
    }
    return false;
}

// Returns the position of the first illegal get, or 0 if all gets are legal.
uint64_t FirstViolationByBruteForce(const History &history,
                                    uint64_t sees_all_from)
{
    uint64_t first = 0;

    for (const Operation &it : history)
        if (!it.is_put && Succeeded(it) &&
            (first == 0 || it.returned < first) &&
            !IsLegalByBruteForce(history, it, sees_all_from))
            first = it.returned;
    return first;
}

// Generates a short history for one key. The gets return random sets of values,
// most of which were actually written.
History DrawSiblings(Choices &choices)
{
    const size_t count = 2 + choices.Choose(7);
    std::vector<uint64_t> positions(2 * count);
    History history;
    char value = 'a';

    for (size_t i = 0; i < positions.size(); i++)
        positions[i] = i + 1;
    // Swap adjacent positions, so that some operations overlap but most remain
    // sequential.
    for (size_t i = 0; i < 2 * count; i++) {
        const size_t at = choices.Choose(positions.size() - 1);
        std::swap(positions[at], positions[at + 1]);
    }
    for (size_t i = 0; i < count; i++) {
        const auto [from, to] =
            std::minmax(positions[2 * i], positions[2 * i + 1]);
        const uint64_t outcome = choices.Choose(8);
        const int id = static_cast<int>(i);

        if (choices.Choose(2) == 0) {
            history.push_back(Put(id, std::string(1, value++), from,
                                  outcome == 6 ? kNever : to,
                                  outcome == 7 ? DYN_EUNAVAILABLE : DYN_OK));
            std::vector<int> contexts;
            for (const Operation &it : history)
                if (!it.is_put && Succeeded(it) && it.returned < from)
                    contexts.push_back(it.id);
            if (!contexts.empty() && choices.Choose(4) > 0)
                history.back().context_of =
                    contexts[choices.Choose(contexts.size())];
        } else {
            Values values;
            for (char it = 'a'; it < value; it++)
                if (choices.Choose(5) < 2)
                    values.push_back(std::string(1, it));
            if (choices.Choose(40) == 0)
                values.push_back(std::string(1, char('a' + choices.Choose(6))));
            history.push_back(GetAll(id, values, from, to));
        }
    }
    return history;
}

TEST(Causal, AgreesWithBruteForce)
{
    Choices choices(20071014);
    int broken = 0;
    const int rounds = 50000;

    for (int round = 0; round < rounds; round++) {
        const History history = DrawSiblings(choices);
        const uint64_t from =
            std::vector<uint64_t>{0, 0, 9, kNever}[choices.Choose(4)];
        const Finding finding = Check(history, from);
        const uint64_t first = FirstViolationByBruteForce(history, from);

        ASSERT_EQ(finding.verdict == Verdict::Broken, first != 0)
            << "history " << round << " " << finding.text;
        broken += first != 0;
        if (first != 0) {
            ASSERT_EQ(finding.at, first) << finding.text;
        }
    }
    EXPECT_GT(broken, rounds / 4);
    EXPECT_LT(broken, rounds * 3 / 4);
}

// ---- Histories from a model store ----

// A model store with three replicas, R = 2 and W = 2. It interleaves the steps
// of concurrent operations at random. A put replaces the versions in its
// context. If `one_entry` is set, a put also replaces any version on its first
// replica that was written through the same coordinator. This mimics a version
// vector with one entry per coordinator.
class SiblingStore
{
  public:
    SiblingStore(Choices &choices, bool one_entry)
        : choices_(choices), one_entry_(one_entry)
    {
    }

    History Draw(int operations)
    {
        while (int(history_.size()) < operations || !steps_.empty()) {
            if (int(history_.size()) < operations && choices_.Choose(3) == 0) {
                Begin();
            } else if (!steps_.empty()) {
                const size_t at = choices_.Choose(steps_.size());
                const Step step = steps_[at];

                steps_.erase(steps_.begin() + at);
                Execute(step);
            }
        }
        return history_;
    }

  private:
    struct Version {
        int put;
        uint64_t coordinator;
        std::set<int> past; // the IDs of the ancestor puts
    };
    struct Step {
        size_t operation, replica;
    };

    static void Add(std::vector<Version> *set, const Version &version)
    {
        for (const Version &it : *set)
            if (it.put == version.put || it.past.contains(version.put))
                return;
        std::erase_if(*set, [&](const Version &it) {
            return version.past.contains(it.put);
        });
        set->push_back(version);
    }

    void Begin()
    {
        const size_t number = history_.size();
        const int id = static_cast<int>(number);
        std::vector<size_t> seen; // completed gets

        for (size_t i = 0; i < number; i++)
            if (!history_[i].is_put && Succeeded(history_[i]))
                seen.push_back(i);
        const bool is_put = choices_.Choose(2) == 0;
        history_.push_back(is_put ? Put(id, ValueOf(id), now_, kNever)
                                  : Get(id, std::nullopt, now_, kNever));
        now_++;
        versions_.push_back({id, choices_.Choose(3), {}});
        reply_counts_.push_back(0);
        results_.emplace_back();
        if (is_put && !seen.empty() && choices_.Choose(4) > 0) {
            // Use the context of one of the three most recent gets.
            const size_t back = std::min<size_t>(seen.size(), 3);
            const size_t get = seen[seen.size() - 1 - choices_.Choose(back)];

            history_.back().context_of = static_cast<int>(get);
            for (const Version &it : results_[get]) {
                versions_.back().past.insert(it.put);
                versions_.back().past.insert(it.past.begin(), it.past.end());
            }
        }
        for (size_t replica = 0; replica < 3; replica++)
            steps_.push_back({number, replica});
    }

    void Execute(const Step &step)
    {
        Operation &operation = history_[step.operation];
        std::vector<Version> &held = replicas_[step.replica];
        Version &version = versions_[step.operation];

        if (operation.is_put && reply_counts_[step.operation] == 0 &&
            one_entry_)
            for (const Version &it : held)
                if (it.coordinator == version.coordinator)
                    version.past.insert(it.put);
        if (operation.is_put)
            Add(&held, version);
        else if (operation.returned == kNever)
            for (const Version &it : held)
                Add(&results_[step.operation], it);
        if (++reply_counts_[step.operation] != 2)
            return;
        operation.returned = now_++;
        if (!operation.is_put)
            for (const Version &it : results_[step.operation])
                operation.values.push_back(ValueOf(it.put));
    }

    static std::string ValueOf(int put)
    {
        return Format("v{}", put);
    }

    Choices &choices_;
    const bool one_entry_;
    History history_;
    std::vector<Version> versions_; // indexed by operation
    std::vector<int> reply_counts_;
    std::vector<std::vector<Version>> results_; // the result of each get
    std::vector<Step> steps_;
    std::vector<Version> replicas_[3];
    uint64_t now_ = 1;
};

TEST(Causal, HoldsForAStoreThatLosesNothing)
{
    Choices choices(2010);

    for (int round = 0; round < 100; round++) {
        const History history = SiblingStore(choices, false).Draw(120);
        const Finding finding = Check(history);

        ASSERT_EQ(finding.verdict, Verdict::Holds) << round << finding.text;
    }
}

TEST(Causal, DetectsWritesLostByPerCoordinatorClocks)
{
    Choices choices(2007);
    std::set<std::string> patterns;
    int broken = 0;

    for (int round = 0; round < 100; round++) {
        const Finding finding = Check(SiblingStore(choices, true).Draw(100));

        broken += finding.verdict == Verdict::Broken;
        patterns.insert(finding.pattern);
    }
    EXPECT_GT(broken, 90);
    EXPECT_EQ(patterns.count("lost write"), 1u);
    EXPECT_EQ(patterns.count("kept too long"), 0u);
}

} // namespace
} // namespace judge

#include "lab2-quorum/votes_model.h"

#include "judge/support/show_list.h"

#include <algorithm>
#include <tuple>

namespace judge
{
namespace
{

std::string ShowVersion(const version &at)
{
    return Format("{}.{}", at.counter, at.writer);
}

int Ones(uint32_t set)
{
    return __builtin_popcount(set);
}

// Returns the first reply from each node.
std::map<node_id, RegisterReply>
FirstOfEach(const std::vector<RegisterReply> &replies)
{
    std::map<node_id, RegisterReply> first;

    for (const RegisterReply &reply : replies)
        first.insert({reply.from, reply});
    return first;
}

// Returns why `counter` cannot be the result of masking_counter, or an empty
// string if it is the result.
std::string ObjectionTo(uint64_t counter,
                        const std::multiset<uint64_t> &counters, uint32_t f)
{
    const auto nodes_from = [&](auto first) {
        return static_cast<uint64_t>(std::distance(first, counters.end()));
    };
    const uint64_t reached = nodes_from(counters.lower_bound(counter)),
                   exceeded = nodes_from(counters.upper_bound(counter));
    const std::string of = Format(" of {} nodes", counters.size());

    if (reached <= f)
        return Format("too high: reached by only {}{}", reached, of);
    if (exceeded > f)
        return Format("too low: exceeded by {}{}", exceeded, of);
    return "";
}

} // namespace

int VoteModel::Vote(node_id voter, bool yes)
{
    if (!std::ranges::contains(voters_, voter))
        return DYN_ENOENT;
    return votes_.insert({voter, yes}).second ? DYN_OK : DYN_EEXIST;
}

uint64_t VoteModel::Count(bool yes) const
{
    uint64_t count = 0;

    for (const auto &[voter, vote] : votes_)
        count += vote == yes;
    return count;
}

int VoteModel::Decision() const
{
    if (Count(true) >= needed_)
        return QUORUM_REACHED;
    return Count(true) + Silent().size() < needed_ ? QUORUM_IMPOSSIBLE
                                                   : QUORUM_PENDING;
}

std::vector<node_id> VoteModel::Silent() const
{
    std::vector<node_id> silent;

    for (const node_id voter : voters_)
        if (!votes_.contains(voter))
            silent.push_back(voter);
    return silent;
}

void VoteTwin::Vote(node_id voter, bool yes)
{
    const int expected = model.Vote(voter, yes);
    const int seen = quorum.Vote(voter, yes);

    if (expected != DYN_OK && seen < 0 && seen != DYN_ETODO)
        return; // any error will do
    t_.ExpectCode(
        expected, seen,
        expected == DYN_EEXIST ? "quorum_vote for a node that has already voted"
        : expected == DYN_ENOENT ? "quorum_vote for a node that is not a voter"
                                 : "quorum_vote for a voter's first vote");
}

void VoteTwin::CompareDecision()
{
    const int seen = quorum.Decision();

    t_.Expect(seen == model.Decision(),
              Format("{}: {} voted yes, {} voted no, {} did not vote",
                     ShowDecision(model.Decision()), model.Count(true),
                     model.Count(false), model.Silent().size()),
              ShowDecision(seen));
}

void VoteTwin::CompareCounts()
{
    for (const bool yes : {true, false}) {
        const uint64_t seen = quorum.Count(yes);

        t_.Expect(seen == model.Count(yes),
                  Format("{} voted {}", model.Count(yes), yes ? "yes" : "no"),
                  std::to_string(seen));
    }
}

void VoteTwin::CompareSilent(size_t capacity)
{
    std::vector<node_id> silent = model.Silent(), seen;
    const uint64_t count = quorum.Silent(capacity, &seen);

    t_.Expect(count == silent.size(), Format("{} silent voters", silent.size()),
              std::to_string(count));
    std::ranges::sort(silent);
    std::ranges::sort(seen);
    t_.Expect(std::ranges::includes(silent, seen),
              "as many of " + ShowList(silent) + " as fit, in any order",
              ShowList(seen));
}

node_id ChooseNode(Trial &t)
{
    const uint64_t any = t.Choose(14);

    return static_cast<node_id>(any < 12 ? any : any == 12 ? UINT32_MAX : 0);
}

std::vector<node_id> ChooseVoters(Trial &t, size_t min, size_t max)
{
    const size_t count = t.Between(min, max);
    std::vector<node_id> voters;

    while (voters.size() < count) {
        node_id node = ChooseNode(t);

        while (std::ranges::contains(voters, node))
            node++;
        voters.push_back(node);
    }
    return voters;
}

uint32_t FewestShared(uint32_t n, uint32_t a, uint32_t b)
{
    int fewest = static_cast<int>(n);

    for (uint32_t one = 0; one < 1u << n; one++)
        for (uint32_t other = 0; other < 1u << n; other++)
            if (Ones(one) == static_cast<int>(a) &&
                Ones(other) == static_cast<int>(b))
                fewest = std::min(fewest, Ones(one & other));
    return static_cast<uint32_t>(fewest);
}

std::vector<RegisterReply>
WithConsistentDuplicates(std::vector<RegisterReply> replies)
{
    const auto first = FirstOfEach(replies);

    for (RegisterReply &reply : replies)
        reply = first.at(reply.from);
    return replies;
}

Vouched HighestVouched(const std::vector<RegisterReply> &replies, uint32_t f)
{
    using Pair = std::tuple<uint64_t, node_id, std::vector<uint8_t>>;
    std::map<Pair, uint64_t> nodes;
    Vouched highest;

    for (const auto &[from, reply] : FirstOfEach(replies))
        nodes[{reply.at.counter, reply.at.writer, reply.value}]++;
    for (const auto &[pair, count] : nodes) { // in ascending order
        const version at = {std::get<0>(pair), std::get<1>(pair)};

        if (count <= f)
            continue;
        if (at.counter != highest.at.counter || at.writer != highest.at.writer)
            highest.values.clear();
        highest.at = at;
        highest.values.insert(std::get<2>(pair));
    }
    return highest;
}

void CompareChoice(Trial &t, const std::vector<RegisterReply> &replies,
                   uint32_t f)
{
    const Vouched expected = HighestVouched(replies, f);
    uint64_t chosen;
    const int code = StudentChoose(t, replies, f, &chosen);
    const std::string vouchers = Format("{} distinct nodes", uint64_t{f} + 1);

    if (expected.values.empty()) {
        t.Expect(code == DYN_EUNAVAILABLE,
                 "DYN_EUNAVAILABLE, because no (version, value) pair is "
                 "vouched for by " +
                     vouchers,
                 code == DYN_OK ? Show(replies[chosen]) : CodeName(code));
        return;
    }
    const std::string description =
        Format("version {}, the highest version that {} vouch for",
               ShowVersion(expected.at), vouchers);
    t.Expect(code == DYN_OK, description, CodeName(code));
    const RegisterReply &seen = replies[chosen];
    t.Expect(seen.at.counter == expected.at.counter &&
                 seen.at.writer == expected.at.writer &&
                 expected.values.contains(seen.value),
             description, Format("index {}, {}", chosen, Show(seen)));
}

void CompareCounter(Trial &t, const std::vector<RegisterReply> &replies,
                    uint32_t f)
{
    std::multiset<uint64_t> counters;
    uint64_t seen;

    for (const auto &[from, reply] : FirstOfEach(replies))
        counters.insert(reply.at.counter);
    const int code = StudentCounter(t, replies, f, &seen);
    t.ExpectCode(
        counters.size() > f ? DYN_OK : DYN_EUNAVAILABLE, code,
        Format("masking_counter with replies from {} nodes", counters.size()));
    if (code != DYN_OK || ObjectionTo(seen, counters, f).empty())
        return;
    const auto expected = std::ranges::find_if(counters, [&](uint64_t each) {
        return ObjectionTo(each, counters, f).empty();
    });
    t.Fail(Format("{}, the highest counter that {} nodes have reached",
                  *expected, uint64_t{f} + 1),
           Format("{}, which is {}", seen, ObjectionTo(seen, counters, f)));
}

} // namespace judge

#include "consistency/key_history.h"

#include "judge/support/violation.h"

#include <algorithm>

namespace judge
{
namespace
{

// Returns a message fragment that explains why the value returned by `get` is
// older than `newer`.
std::string WhyStale(const KeyHistory &key, const Operation &get,
                     const Operation &newer)
{
    const auto sources = key.Sources(get);

    if (sources.empty())
        return ", as if " + Numbered(newer) + " had never happened";
    const Operation &source = *sources.back();
    return ", the value of " + Name(source) + ", which was acknowledged at " +
           At(source.returned) + " and then overwritten by " + Numbered(newer);
}

} // namespace

KeyHistory::KeyHistory(std::vector<const Operation *> operations)
{
    const auto by_invocation = [](const Operation *a, const Operation *b) {
        return a->invoked < b->invoked;
    };
    const auto by_return = [](const Operation *a, const Operation *b) {
        return a->returned < b->returned;
    };

    std::ranges::stable_sort(operations, by_invocation);
    for (const Operation *operation : operations) {
        if (operation->is_put) {
            puts_.push_back(operation);
            by_value_[operation->value].push_back(operation);
            if (Succeeded(*operation))
                returned_.push_back(operation);
        } else if (operation->returned != kNever) {
            gets_.push_back(operation);
        }
    }
    std::ranges::stable_sort(gets_, by_return);
    std::ranges::stable_sort(returned_, by_return);
    for (const Operation *put : returned_)
        latest_.push_back(latest_.empty() ||
                                  latest_.back()->invoked < put->invoked
                              ? put
                              : latest_.back());
}

const std::vector<const Operation *> &
KeyHistory::PutsOf(const std::string &value) const
{
    const auto found = by_value_.find(value);

    return found == by_value_.end() ? none_ : found->second;
}

std::vector<const Operation *> KeyHistory::Sources(const Operation &get) const
{
    if (get.values.empty())
        return {};
    std::vector<const Operation *> sources = PutsOf(get.values.front());

    while (!sources.empty() && sources.back()->invoked >= get.returned)
        sources.pop_back();
    return sources;
}

const Operation *KeyHistory::Replaced(const Operation *put,
                                      const Operation &get) const
{
    const auto end = std::partition_point(
        returned_.begin(), returned_.end(),
        [&](const Operation *p) { return p->returned < get.invoked; });

    if (end == returned_.begin())
        return nullptr;
    const Operation *latest = latest_[end - returned_.begin() - 1];
    return put == nullptr || Precedes(*put, *latest) ? latest : nullptr;
}

std::map<std::string, KeyHistory> SplitByKey(const History &history)
{
    std::map<std::string, std::vector<const Operation *>> parts;
    std::map<std::string, KeyHistory> keys;

    for (const Operation &operation : history) {
        if (operation.returned <= operation.invoked)
            throw InfraError(
                "invalid history: " + Name(operation) +
                " returned before it was invoked; invocations and returns "
                "must be numbered in order");
        parts[operation.key].push_back(&operation);
    }
    for (auto &[key, operations] : parts)
        keys.emplace(key, KeyHistory(std::move(operations)));
    return keys;
}

std::optional<Finding> SeveralValues(const std::string &rule,
                                     const Operation &get)
{
    if (get.values.size() <= 1)
        return std::nullopt;
    return Finding{
        Finding::Verdict::Broken,
        rule,
        Format("{} returned {} at {}: {}, but a register holds only one value",
               DescribeOperation(get), Count(get.values.size(), "value"),
               At(get.returned), Outcome(get)),
        {get.id},
        get.returned,
        "several values"};
}

std::optional<Finding> Invented(const std::string &rule, const KeyHistory &key,
                                const Operation &get, const std::string &value)
{
    const auto &puts = key.PutsOf(value);

    if (!puts.empty() && puts.front()->invoked < get.returned)
        return std::nullopt;
    const std::string text =
        Format("{} returned {} at {}", DescribeOperation(get), Quoted(value),
               At(get.returned));
    if (!puts.empty())
        return Finding{Finding::Verdict::Broken,
                       rule,
                       text + ", before " + DescribeOperation(*puts.front()) +
                           ", the first put of that value, was invoked at " +
                           At(puts.front()->invoked),
                       {get.id, puts.front()->id},
                       get.returned,
                       "read from the future"};
    return Finding{Finding::Verdict::Broken,
                   rule,
                   text + ", but no client ever wrote that value to the key",
                   {get.id},
                   get.returned,
                   "invented value"};
}

Finding Stale(const std::string &rule, const KeyHistory &key,
              const Operation &get, const Operation &newer)
{
    Finding finding = {
        Finding::Verdict::Broken,
        rule,
        DescribeOperation(newer) + " was acknowledged at " +
            At(newer.returned) + ", and " + DescribeOperation(get) +
            ", invoked later at " + At(get.invoked) + ", did not see it. " +
            Numbered(get) + " returned " + Outcome(get) + " at " +
            At(get.returned) + WhyStale(key, get, newer),
        {get.id, newer.id},
        get.returned,
        "stale read",
        newer.id};

    for (const Operation *source : key.Sources(get))
        finding.operations.push_back(source->id);
    return finding;
}

const Operation *ReplacedForAll(const KeyHistory &key, const Operation &get)
{
    const auto sources = key.Sources(get);
    const Operation *newer =
        get.values.empty() ? key.Replaced(nullptr, get) : nullptr;

    for (const Operation *source : sources) {
        newer = key.Replaced(source, get);
        if (newer == nullptr)
            return nullptr;
    }
    return newer;
}

} // namespace judge

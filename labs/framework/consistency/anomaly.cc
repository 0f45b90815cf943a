#include "consistency/anomaly.h"

#include "judge/support/format.h"

#include <algorithm>

namespace judge
{
namespace
{

using Puts = std::vector<const Operation *>;

// Returns whether every put that `get` may have read was acknowledged before
// `put` was invoked.
bool OlderThan(const KeyHistory &key, const Operation &get,
               const Operation &put)
{
    const Puts sources = key.Sources(get);

    return std::ranges::all_of(sources, [&](const Operation *source) {
        return Precedes(*source, put);
    });
}

// Reports a stale read by `get`. The anomaly is classified as a lost write
// instead if at least two successful gets follow `newer` and all of them return
// older values.
Finding StaleOrLost(const std::string &rule, const KeyHistory &key,
                    const Operation &get, const Operation &newer)
{
    Finding finding = Stale(rule, key, get, newer);
    size_t later = 0;

    for (const Operation *other : key.Gets()) {
        if (!Succeeded(*other) || !Precedes(newer, *other))
            continue;
        if (!OlderThan(key, *other, newer))
            return finding;
        later++;
    }
    if (later < 2)
        return finding;
    finding.pattern = "lost write";
    finding.text += Format(". None of the {} invoked after the acknowledgement "
                           "returned {} or a newer value",
                           Count(later, "get"), Quoted(newer.value));
    return finding;
}

// Explains why `get` cannot return its result after the earlier get `before`
// has completed. Returns an empty string if no contradiction can be shown.
// `first` is the earliest get with the same result as `get`. Sets *cites_first
// if the explanation refers to `first`.
std::string WhyOlder(const KeyHistory &key, const Operation &get,
                     const Operation &before, const Operation &first,
                     bool *cites_first)
{
    const Puts sources = key.Sources(get),
               earlier_sources = key.Sources(before);

    if (before.values.empty() || get.values == before.values)
        return "";
    if (get.values.empty())
        return "A key that has been written cannot become empty again";
    if (sources.empty() || earlier_sources.empty())
        return "";
    if (std::ranges::all_of(earlier_sources, [&](const Operation *put) {
            return OlderThan(key, get, *put);
        }))
        return Outcome(get) + " is older: " + Name(*sources.back()) +
               " was acknowledged at " + At(sources.back()->returned) +
               ", before " + Name(*earlier_sources.front()) +
               " was invoked at " + At(earlier_sources.front()->invoked);
    *cites_first = sources.size() == 1 && Precedes(first, before);
    if (*cites_first)
        return Name(first) + " had already returned " + Outcome(get) + " at " +
               At(first.returned) + ", before " + Numbered(before) +
               " was invoked at " + At(before.invoked) + ", and " +
               Name(*sources.back()) +
               " was the only put of that value, so either " +
               Numbered(before) + " or " + Numbered(get) +
               " returned a stale value";
    return "";
}

std::optional<Finding> NewThenOld(const std::string &rule,
                                  const KeyHistory &key, const Operation &get)
{
    const Operation *first = &get;

    // Gets() is sorted by return time, so the first match is the earliest.
    for (const Operation *other : key.Gets())
        if (Succeeded(*other) && other->values == get.values) {
            first = other;
            break;
        }
    for (auto at = key.Gets().rbegin(); at != key.Gets().rend(); ++at) {
        const Operation &before = **at;
        if (!Precedes(before, get))
            continue;
        bool cites_first = false;
        const std::string why =
            WhyOlder(key, get, before, *first, &cites_first);
        if (why.empty())
            continue;
        Finding finding = {Finding::Verdict::Broken,
                           rule,
                           DescribeOperation(before) + " returned " +
                               Outcome(before) + " at " + At(before.returned) +
                               ", and " + DescribeOperation(get) +
                               ", invoked later at " + At(get.invoked) +
                               ", returned " + Outcome(get) + " at " +
                               At(get.returned) + ". " + why,
                           {get.id, before.id},
                           get.returned,
                           "new then old"};
        for (const Operation *source : key.Sources(get))
            finding.operations.push_back(source->id);
        for (const Operation *source : key.Sources(before))
            finding.operations.push_back(source->id);
        if (cites_first)
            finding.operations.push_back(first->id);
        return finding;
    }
    return std::nullopt;
}

} // namespace

std::optional<Finding> FindAnomaly(const std::string &rule,
                                   const KeyHistory &key, const Operation &get)
{
    auto finding = SeveralValues(rule, get);

    if (!finding && !get.values.empty())
        finding = Invented(rule, key, get, get.values.front());
    if (finding)
        return finding;
    if (const Operation *newer = ReplacedForAll(key, get))
        return StaleOrLost(rule, key, get, *newer);
    return NewThenOld(rule, key, get);
}

} // namespace judge

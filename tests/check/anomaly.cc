#include "check/anomaly.h"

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

    return std::all_of(
        sources.begin(), sources.end(),
        [&](const Operation *source) { return Precedes(*source, put); });
}

// Reports a stale read by `get`. The finding becomes a lost write if at least
// two gets follow `newer` and all of them return older values.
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
    finding.text += ". None of the " + Count(later, "get") +
                    " asked for after the acknowledgement returned " +
                    Quoted(newer.value) + " or anything newer";
    return finding;
}

// Why what `get` returned cannot follow what `before` did; empty if that is not
// known. `first` is the first get that returned what `get` did. Sets *cites_first if the explanation refers to `first`.
std::string WhyOlder(const KeyHistory &key, const Operation &get,
                     const Operation &before, const Operation &first,
                     bool *cites_first)
{
    const Puts old = key.Sources(get), recent = key.Sources(before);

    if (before.values.empty() || get.values == before.values)
        return "";
    if (get.values.empty())
        return "Once written, a key is never unwritten";
    if (old.empty() || recent.empty())
        return "";
    if (std::all_of(recent.begin(), recent.end(), [&](const Operation *put) {
            return OlderThan(key, get, *put);
        }))
        return Outcome(get) + " is older: " + Name(*old.back()) +
               " was acknowledged at " + At(old.back()->returned) +
               ", before " + Name(*recent.front()) + " was asked for at " +
               At(recent.front()->invoked);
    *cites_first = old.size() == 1 && Precedes(first, before);
    if (*cites_first)
        return Name(first) + " had returned " + Outcome(get) + " at " +
               At(first.returned) + " already, before " + Numbered(before) +
               " was asked for at " + At(before.invoked) + ", and " +
               Name(*old.back()) + " wrote it only once: " + Numbered(before) +
               " or " + Numbered(get) + " returned an old value";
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
                           Told(before) + " returned " + Outcome(before) +
                               " at " + At(before.returned) + ", and " +
                               Told(get) + ", asked later, at " +
                               At(get.invoked) + ", returned " + Outcome(get) +
                               " at " + At(get.returned) + ". " + why,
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

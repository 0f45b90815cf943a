#include "consistency/acknowledged.h"

#include "consistency/key_history.h"

#include <algorithm>

namespace judge
{
namespace
{

const char kAcknowledged[] =
    "every acknowledged write is durable until it is overwritten";

// Returns the position after which no put of the key is invoked or
// acknowledged.
uint64_t QuietFrom(const KeyHistory &key)
{
    uint64_t from = 0;

    for (const Operation *put : key.Puts())
        from = std::max(from, Succeeded(*put) ? put->returned : put->invoked);
    return from;
}

std::optional<Finding> CheckAcknowledgedGet(const KeyHistory &key,
                                            const Operation &get)
{
    auto finding = SeveralValues(kAcknowledged, get);

    if (!finding && !get.values.empty())
        finding = Invented(kAcknowledged, key, get, get.values.front());
    if (!finding)
        if (const Operation *newer = ReplacedForAll(key, get)) {
            finding = Stale(kAcknowledged, key, get, *newer);
            finding->pattern = "lost write";
            finding->text +=
                ". No later put of that key was invoked or acknowledged";
        }
    return finding;
}

Finding NoFinalRead(const std::vector<std::string> &keys)
{
    return {
        Finding::Verdict::Undecided,
        kAcknowledged,
        "puts of " + Count(keys.size(), "key") + " (" + Listed(keys) +
            ") were acknowledged, but no get that was invoked after the last "
            "put succeeded; end the run with a get of each key",
        {},
        {},
        ""};
}

} // namespace

Finding AcknowledgedSurvive(const History &history)
{
    Finding first = {Finding::Verdict::Holds, kAcknowledged, "", {}, {}, ""};
    std::vector<std::string> unread;

    for (const auto &[name, key] : SplitByKey(history)) {
        const uint64_t quiet = QuietFrom(key);
        const bool acknowledged = std::ranges::any_of(
            key.Puts(), [](const Operation *put) { return Succeeded(*put); });
        bool was_read = false;

        for (const Operation *get : key.Gets()) {
            if (!Succeeded(*get) || get->invoked < quiet)
                continue;
            const auto finding = CheckAcknowledgedGet(key, *get);
            was_read = true;
            if (finding && (!first.at || *finding->at < *first.at))
                first = *finding;
        }
        if (acknowledged && !was_read)
            unread.push_back(Quoted(name));
    }
    if (first.verdict == Finding::Verdict::Holds && !unread.empty())
        return NoFinalRead(unread);
    return first;
}

} // namespace judge

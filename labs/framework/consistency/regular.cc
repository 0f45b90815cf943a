#include "consistency/regular.h"

#include "consistency/key_history.h"

namespace judge
{
namespace
{

const char kRegular[] = "a get returns the value of the most recent completed "
                        "put, or of a concurrent put";

std::optional<Finding> CheckRegularGet(const KeyHistory &key,
                                       const Operation &get)
{
    if (!Succeeded(get))
        return std::nullopt;
    auto finding = SeveralValues(kRegular, get);
    if (!finding && !get.values.empty())
        finding = Invented(kRegular, key, get, get.values.front());
    if (!finding)
        if (const Operation *newer = ReplacedForAll(key, get))
            finding = Stale(kRegular, key, get, *newer);
    return finding;
}

} // namespace

Finding Regular(const History &history)
{
    Finding first = {Finding::Verdict::Holds, kRegular, "", {}, {}, ""};

    for (const auto &[name, key] : SplitByKey(history))
        for (const Operation *get : key.Gets()) {
            const auto finding = CheckRegularGet(key, *get);

            if (finding && (!first.at || *finding->at < *first.at))
                first = *finding;
        }
    return first;
}

} // namespace judge

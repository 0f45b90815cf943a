// regular.h: checks for a regular register, which is the guarantee that R + W >
// N provides without write-back. Only instructors' own tests use this checker.
#pragma once

#include "consistency/key_history.h"

namespace judge
{

// Checks that each successful get returns the value of the most recent
// completed put, or of a concurrent put. Each get is checked independently.
inline Finding Regular(const History &history)
{
    const char *rule = "a get returns the value of the most recent completed "
                       "put, or of a concurrent put";
    Finding first = {Finding::Verdict::Holds, rule, "", {}, {}, ""};

    for (const auto &[name, key] : SplitByKey(history))
        for (const Operation *get : key.Gets()) {
            if (!Succeeded(*get))
                continue;
            auto finding = SeveralValues(rule, *get);
            if (!finding && !get->values.empty())
                finding = Invented(rule, key, *get, get->values.front());
            if (!finding)
                if (const Operation *newer = ReplacedForAll(key, *get))
                    finding = Stale(rule, key, *get, *newer);
            if (finding && (!first.at || *finding->at < *first.at))
                first = *finding;
        }
    return first;
}

} // namespace judge

#include "consistency/invented_values.h"

#include "consistency/key_history.h"
#include "judge/support/format.h"

namespace judge
{
namespace
{

const char kInvention[] =
    "a get returns only values that were written to that key";

// Returns a message fragment that names a put of `value` under a different key,
// if there is one. Such a put often points to the bug.
std::string PutUnderOtherKey(const std::map<std::string, KeyHistory> &keys,
                             const std::string &value)
{
    for (const auto &[name, key] : keys)
        for (const Operation *put : key.PutsOf(value))
            return Format("; however, {} wrote it to key {}", Name(*put),
                          Quoted(name));
    return "";
}

} // namespace

Finding NoInventedValues(const History &history)
{
    const auto keys = SplitByKey(history);
    Finding first = {Finding::Verdict::Holds, kInvention, "", {}, {}, ""};

    for (const auto &[name, key] : keys)
        for (const Operation *get : key.Gets()) {
            if (!Succeeded(*get))
                continue;
            for (const std::string &value : get->values) {
                auto finding = Invented(kInvention, key, *get, value);

                if (!finding || (first.at && *first.at <= *finding->at))
                    continue;
                if (finding->pattern == "invented value")
                    finding->text += PutUnderOtherKey(keys, value);
                first = *finding;
            }
        }
    return first;
}

} // namespace judge

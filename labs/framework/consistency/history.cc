#include "consistency/history.h"

#include "judge/support/contract.h"
#include "judge/support/format.h"
#include "judge/support/printable.h"
#include "trace/format.h"

#include <algorithm>

namespace judge
{
namespace
{

// Keys and values are truncated to this many bytes, as in traces.
constexpr size_t kQuotedBytesMax = 60;

// Formats a key as the timeline does: without quotes, unless that would be
// ambiguous.
std::string BareKey(const std::string &key)
{
    const std::string quoted = Quoted(key);
    const bool bare = !key.empty() && quoted.size() == key.size() + 2 &&
                      key.find_first_of(" \",:;()[]") == std::string::npos;

    return bare ? key : quoted;
}

} // namespace

Finding Broken(const std::string &rule, const std::string &text,
               const std::optional<std::string> &key)
{
    Finding finding = {Finding::Verdict::Broken, rule, text, {}, {}, ""};

    finding.key = key;
    return finding;
}

Harm HarmOf(const Finding &finding)
{
    if (finding.pattern == "lost write")
        return Harm::LostWrite;
    if (finding.pattern == "doubled write")
        return Harm::DuplicatePut;
    if (finding.pattern == "stale read" || finding.pattern == "new then old")
        return Harm::StaleRead;
    if (finding.pattern == "diverged replicas")
        return Harm::LostRedundancy;
    // A finding without a position is about liveness.
    return finding.at && finding.pattern != "unanswered read" ? Harm::Unsafe
                                                              : Harm::None;
}

bool Succeeded(const Operation &operation)
{
    return operation.returned != kNever && operation.code == DYN_OK;
}

bool Precedes(const Operation &first, const Operation &second)
{
    return Succeeded(first) && first.returned < second.invoked;
}

std::string Quoted(const std::string &bytes)
{
    std::string text = "\"";

    for (const char c : Printable(Utf8Prefix(bytes, kQuotedBytesMax)))
        text += c == '\n' ? "\\x0a" : c == '\t' ? "\\x09" : std::string(1, c);
    if (bytes.size() > kQuotedBytesMax)
        text += Format("...({} bytes)", bytes.size());
    return text + "\"";
}

std::string At(uint64_t event)
{
    return kEventPrefix + std::to_string(event);
}

std::string Numbered(const Operation &operation)
{
    return kOperationPrefix + std::to_string(operation.id);
}

std::string Name(const Operation &operation)
{
    return Numbered(operation) + " (" + (operation.is_put ? "put " : "get ") +
           BareKey(operation.key) +
           (operation.is_put ? " " + Quoted(operation.value) : "") + ")";
}

std::string DescribeOperation(const Operation &operation)
{
    return Name(operation) +
           (operation.client < 0
                ? " by the test"
                : " by client " + std::to_string(operation.client)) +
           " at n" + std::to_string(operation.node);
}

std::string Outcome(const Operation &get)
{
    std::vector<std::string> words;

    for (const std::string &value : get.values)
        words.push_back(Quoted(value));
    return words.empty() ? "nothing (never written)" : Listed(words);
}

std::string Count(size_t number, const char *noun)
{
    return Format("{} {}{}", number, noun, number == 1 ? "" : "s");
}

std::string Listed(const std::vector<std::string> &words, size_t max_shown)
{
    const size_t shown = std::min(words.size(), max_shown);
    const size_t more = words.size() - shown;
    std::string text;

    for (size_t i = 0; i < shown; i++) {
        if (i > 0)
            text += more == 0 && i + 1 == shown ? " and " : ", ";
        text += words[i];
    }
    if (more > 0)
        text += Format(" and {} more", more);
    return text;
}

} // namespace judge

#include "kit/conformance/comparison.h"

#include <algorithm>
#include <cstdio>

namespace judge
{
namespace
{

constexpr int kActionWidth = 40, kNameWidth = 10;

std::string Padded(const std::string &text, int width)
{
    const size_t wanted = static_cast<size_t>(width);

    return text.size() >= wanted
               ? text
               : text + std::string(wanted - text.size(), ' ');
}

// Returns the nth result in a transcript, or "-" if there is none.
Result Nth(const Transcript &transcript, size_t nth)
{
    return nth < transcript.results.size() ? transcript.results[nth] : "-";
}

bool Agree(const Action &action, const Transcripts &clusters, size_t nth)
{
    return std::all_of(clusters.begin(), clusters.end(),
                       [&](const auto &world) {
                           return nth >= world.second.results.size() ||
                                  world.second.results[nth] == action.expected;
                       });
}

// Formats an action, as in:
//     !  12  get "x" at node 1
std::string Line(const char *mark, size_t number, const Action &action)
{
    char head[32];

    std::snprintf(head, sizeof head, "%3s %3zu  ", mark, number);
    return head + action.Show();
}

std::string Disagreement(size_t number, const Action &action,
                         const Transcripts &clusters, size_t nth)
{
    const std::string indent(9, ' ');
    std::string text = Line("!", number, action) + "\n";

    text += indent + Padded("expected", kNameWidth) + action.expected + "\n";
    for (const auto &[name, transcript] : clusters)
        text += indent + Padded(name, kNameWidth) + Nth(transcript, nth) + "\n";
    return text;
}

} // namespace

std::string Differences(const Script &script, const Transcripts &clusters)
{
    std::string text;
    size_t number = 0, nth = 0;
    bool differ = false;

    for (const Action &action : script.Actions()) {
        number++;
        if (!action.HasResult()) {
            text += Line("", number, action) + "\n";
        } else if (Agree(action, clusters, nth++)) {
            text += Padded(Line("", number, action), kActionWidth + 9) +
                    action.expected + "\n";
        } else {
            text += Disagreement(number, action, clusters, nth - 1);
            differ = true;
        }
    }
    for (const auto &[name, transcript] : clusters) {
        if (!transcript.error.empty())
            text +=
                "The " + name + " run was aborted: " + transcript.error + "\n";
        else if (transcript.results.size() != nth)
            text += "The " + name + " run produced " +
                    std::to_string(transcript.results.size()) +
                    " results, but the script expects " + std::to_string(nth) +
                    "\n";
        else
            continue;
        differ = true;
    }
    return differ
               ? script.Name() + ": the results are not as expected:\n" + text
               : "";
}

} // namespace judge

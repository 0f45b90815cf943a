#include "runner/output/compiler_warnings.h"

#include "judge/support/format.h"

#include <algorithm>
#include <fstream>
#include <vector>

namespace judge
{

WarningSummary SummarizeWarnings(const std::string &host)
{
    constexpr size_t kShown = 3;
    const std::string path = host.substr(0, host.rfind('/') + 1) + "warnings";
    const std::string label = " warning:";
    std::ifstream file(path);
    std::vector<std::string> found;

    for (std::string line; std::getline(file, line);) {
        const size_t at = line.find(":" + label);

        // Source excerpts are indented.
        if (at == std::string::npos || line[0] == ' ')
            continue;
        line.erase(at + 1, label.size());
        line.erase(0, line.rfind('/', at) + 1);
        if (!std::ranges::contains(found, line))
            found.push_back(line);
    }
    if (found.empty())
        return {};
    // -Wunused warnings are normal in unfinished code, so list them last.
    std::stable_partition(found.begin(), found.end(), [](const auto &line) {
        return !line.contains("[-Wunused");
    });
    const std::string count = Format("  {} compiler warning{}", found.size(),
                                     found.size() > 1 ? "s" : "");
    std::string text = Format("{} (full text in {}):\n", count, path);
    for (size_t i = 0; i < std::min(found.size(), kShown); i++)
        text += "    " + found[i] + "\n";
    return {text, count + ": " + found[0]};
}

} // namespace judge

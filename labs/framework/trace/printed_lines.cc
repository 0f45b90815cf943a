#include "trace/printed_lines.h"

#include "judge/support/format.h"
#include "judge/support/printable.h"
#include "trace/format.h"

#include <nlohmann/json.hpp>
#include <sstream>

namespace judge
{

std::string PrintedLines(const std::string &events)
{
    std::istringstream lines(events);
    std::string printed;

    for (std::string line; std::getline(lines, line);) {
        if (!line.contains(kPrints))
            continue;
        const auto event = nlohmann::json::parse(line, nullptr, false);

        if (event.is_object() && event.value("e", "") == "note")
            printed += Format("node {} {}\n", event.value("n", 0),
                              Printable(event.value("text", "")));
    }
    return printed;
}

} // namespace judge

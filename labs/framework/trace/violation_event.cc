#include "trace/violation_event.h"

#include "judge/support/json_text.h"
#include "trace/causality.h"

#include <nlohmann/json.hpp>

namespace judge
{

std::string WithViolation(const std::string &trace,
                          const ViolationEvent &violation)
{
    const size_t header_end = trace.find('\n');

    // Quotes inside JSON strings are escaped, so only a field can match.
    if (header_end == std::string::npos || header_end + 1 == trace.size() ||
        trace.contains("\"e\":\"violation\""))
        return trace;
    const TraceEvent last =
        ReadTrace(trace.substr(0, header_end) +
                  trace.substr(trace.rfind('\n', trace.size() - 2)))
            .events.at(0);
    nlohmann::json event = {{"i", last.number + 1},   {"t", last.time_us},
                            {"e", "violation"},       {"rule", violation.rule},
                            {"text", violation.text}, {"ops", violation.ops}};

    if (violation.at)
        event["at"] = *violation.at;
    else if (violation.in_last_handler && BeginsHandler(last))
        event["at"] = last.number;
    return trace + JsonText(event, JsonCharset::Ascii) + "\n";
}

std::string WithWhere(const std::string &trace, const std::string &where)
{
    const size_t end = trace.find("}\n", trace.find("\"e\":\"violation\""));

    if (where.empty() || end == std::string::npos)
        return trace;
    return trace.substr(0, end) +
           ",\"where\":" + JsonText(nlohmann::json(where), JsonCharset::Ascii) +
           trace.substr(end);
}

} // namespace judge

#include "trace/shiviz.h"

#include "judge/support/format.h"
#include "trace/event_text.h"
#include "trace/message_roles.h"

#include <map>

namespace judge
{
namespace
{

const char kExpression[] =
    "(?<host>\\S+) (?<clock>\\{.*\\}) (?<time>[0-9.]+)ms #(?<number>[0-9]+)\\n"
    "(?<event>.*)";

using VectorClock = std::map<std::string, uint64_t>;

void Merge(VectorClock &into, const VectorClock &from)
{
    for (const auto &[host, count] : from)
        if (into[host] < count)
            into[host] = count;
}

std::string Json(const VectorClock &clock)
{
    std::string json;

    for (const auto &[host, count] : clock) // host names need no escaping
        json += Format("{}{}\":{}", json.empty() ? "\"" : ",\"", host, count);
    return "{" + json + "}";
}

} // namespace

std::string ShiViz(const std::string &jsonl)
{
    const Trace trace = ReadTrace(jsonl);
    const TraceLinks links = LinkTraceWithRoles(trace);
    std::vector<VectorClock> clocks(trace.events.size());
    std::map<std::string, VectorClock> latest; // each host's current clock
    std::string out = std::string(kExpression) + "\n\n";

    for (size_t i = 0; i < trace.events.size(); i++) {
        const EventLink &link = links.events[i];
        const EventDescription description = DescribeEvent(trace, links, i);
        const std::string time =
            FormatTraceTime(trace, trace.events[i].time_us);
        VectorClock &clock = clocks[i];

        clock = latest[link.host];
        for (const size_t cause : link.causes)
            Merge(clock, clocks[cause]);
        clock[link.host]++;
        latest[link.host] = clock;
        out += Format("{} {} {}ms #{}\n{}: {}\n", link.host, Json(clock),
                      time.substr(0, time.find(' ')), trace.events[i].number,
                      description.who, description.what);
    }
    return out;
}

} // namespace judge

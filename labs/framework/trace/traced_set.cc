#include "trace/traced_set.h"

#include "trace/escapes.h"
#include "trace/event_text.h"

#include <algorithm>
#include <cstdlib>
#include <sstream>

namespace judge
{
namespace
{

// Parses the entries of a clock, such as "1:2 3:1".
TracedClock ParseClockEntries(const std::string &text)
{
    std::istringstream entries(text);
    TracedClock clock;

    for (std::string entry; entries >> entry;)
        if (const size_t colon = entry.find(':'); colon != std::string::npos)
            clock[entry.substr(0, colon)] =
                std::strtoull(entry.c_str() + colon + 1, nullptr, 10);
    return clock;
}

std::optional<TracedVersion> ParseTracedVersion(const std::string &text,
                                                bool is_dotted)
{
    const size_t close = text.find(is_dotted ? ") " : "> ");

    if (close == std::string::npos || text[0] != (is_dotted ? '(' : '<'))
        return std::nullopt;
    std::string entries = text.substr(1, close - 1);
    const std::string value = text.substr(close + 2);

    if (const size_t comma = entries.find(", "); comma != std::string::npos)
        entries.replace(comma, 2, ":");
    return TracedVersion{text, value == "''" ? "" : value,
                         ParseClockEntries(entries)};
}

} // namespace

bool TracedSet::Covers(const TracedVersion &version) const
{
    if (seen)
        return ClockIncludes(*seen, version.clock);
    return std::ranges::any_of(versions, [&](const TracedVersion &own) {
        return ClockIncludes(own.clock, version.clock);
    });
}

std::optional<TracedSet> ParseTracedSet(const std::string &text)
{
    const std::string separator = " | ", before_clock = " of <";
    TracedSet set = {text, {}, {}};
    std::string versions = text;

    if (text.contains("...("))
        return std::nullopt;
    if (const size_t of = text.rfind(before_clock);
        of != std::string::npos && text[0] != '<') {
        const size_t begin = of + before_clock.size();

        set.seen =
            ParseClockEntries(text.substr(begin, text.find('>', of) - begin));
        versions.erase(of);
    }
    if (versions.empty() || versions == "none" || versions == "nothing")
        return set;
    for (size_t at = 0; at < versions.size();) {
        const size_t end = std::min(versions.find(separator, at), text.size());
        const auto version = ParseTracedVersion(versions.substr(at, end - at),
                                                set.seen.has_value());

        if (!version)
            return std::nullopt;
        set.versions.push_back(*version);
        at = end + separator.size();
    }
    return set;
}

std::optional<TracedSet> SetOfEvent(const TraceEvent &event)
{
    const auto text =
        event.kind == "put" ? event.holds : OtherField(event, "versions");

    return text ? ParseTracedSet(*text) : std::nullopt;
}

bool ClockIncludes(const TracedClock &clock, const TracedClock &other)
{
    return std::ranges::all_of(other, [&](const auto &entry) {
        const auto own = clock.find(entry.first);

        return entry.second <= (own == clock.end() ? 0 : own->second);
    });
}

std::string ValueId(const std::string &value)
{
    constexpr size_t kShownBytes = 40; // see schema.md

    return Unescaped(value).substr(0, kShownBytes);
}

} // namespace judge

#include "trace/reader.h"
#include "judge/support/format.h"
#include "judge/support/printable.h"

#include <map>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <variant>

namespace judge
{
namespace
{

using nlohmann::json;

// The largest integer that JavaScript can represent exactly.
constexpr uint64_t kSafeIntegerMax = (uint64_t(1) << 53) - 1;

using UnsignedField = std::optional<uint64_t> TraceEvent::*;
using Integer = std::optional<int64_t> TraceEvent::*;
using Text = std::optional<std::string> TraceEvent::*;
using Texts = std::vector<std::string> TraceEvent::*;
using UnsignedListField = std::vector<uint64_t> TraceEvent::*;
using Member =
    std::variant<UnsignedField, Integer, Text, Texts, UnsignedListField>;

const std::map<std::string, Member> &Members()
{
    static const std::map<std::string, Member> members = {
        {"n", &TraceEvent::n},
        {"to", &TraceEvent::to},
        {"from", &TraceEvent::from},
        {"m", &TraceEvent::m},
        {"of", &TraceEvent::of},
        {"op", &TraceEvent::op},
        {"request", &TraceEvent::request},
        {"timer", &TraceEvent::timer},
        {"after_ms", &TraceEvent::after_ms},
        {"arg", &TraceEvent::arg},
        {"lost", &TraceEvent::lost},
        {"factor", &TraceEvent::factor},
        {"operation", &TraceEvent::operation},
        {"code", &TraceEvent::code},
        {"ms", &TraceEvent::ms},
        {"client", &TraceEvent::client},
        {"do", &TraceEvent::action},
        {"key", &TraceEvent::key},
        {"value", &TraceEvent::value},
        {"version", &TraceEvent::version},
        {"invalid", &TraceEvent::invalid},
        {"why", &TraceEvent::why},
        {"text", &TraceEvent::text},
        {"rule", &TraceEvent::rule},
        {"name", &TraceEvent::name},
        {"values", &TraceEvent::values},
        {"ops", &TraceEvent::ops},
        {"holds", &TraceEvent::holds},
        {"context_of", &TraceEvent::context_of},
        {"missing", &TraceEvent::missing},
        {"at", &TraceEvent::at}};
    return members;
}

// Returns the fields that the schema requires for each kind of event, in
// addition to e, t and i.
const std::map<std::string, std::vector<const char *>> &RequiredFields()
{
    static const std::map<std::string, std::vector<const char *>> required = {
        {"open", {"n", "code"}},
        {"crash", {"n", "lost"}},
        {"send", {"n", "to", "m", "kind"}},
        {"recv", {"n", "from", "m"}},
        {"lose", {"m", "why"}},
        {"copy", {"m", "of"}},
        {"timer", {"n", "timer", "after_ms", "kind", "arg"}},
        {"fire", {"n", "timer", "kind", "arg"}},
        {"cancel", {"n", "timer"}},
        {"put", {"n", "key", "value"}},
        {"delete", {"n", "key"}},
        {"sync", {"n"}},
        {"note", {"n", "text"}},
        {"invoke", {"op", "client", "n", "do", "key"}},
        {"request", {"n", "op", "request"}},
        {"reply", {"n", "op", "request", "code"}},
        {"return", {"op", "client", "code"}},
        {"abandon", {"op", "client"}},
        {"cut", {"from", "to"}},
        {"join", {"from", "to"}},
        {"pause", {"n"}},
        {"resume", {"n"}},
        {"wipe", {"n"}},
        {"full", {"n"}},
        {"room", {"n"}},
        {"fail", {"n", "what"}},
        {"slow", {"n", "factor"}},
        {"skew", {"n", "ms"}},
        {"phase", {"name"}},
        {"violation", {"rule", "text"}}};
    return required;
}

[[noreturn]] void RejectLine(size_t line, const std::string &why)
{
    throw std::runtime_error(Format(
        "trace line {} {} (see labs/framework/trace/schema.md for the format)",
        line, why));
}

uint64_t ParseUnsigned(size_t line, const char *name, const json &value,
                       uint64_t max = kSafeIntegerMax)
{
    if (!value.is_number_unsigned() || value.get<uint64_t>() > max)
        RejectLine(
            line, Format("has a field '{}' that is not an integer from 0 to {}",
                         PlainText(name), max));
    return value.get<uint64_t>();
}

std::string ParseString(size_t line, const char *name, const json &value)
{
    if (!value.is_string())
        RejectLine(line, std::string("has a field '") + PlainText(name) +
                             "' that is not a string");
    return PlainText(value.get<std::string>());
}

struct Store {
    TraceEvent &event;
    size_t line;
    const char *name;
    const json &value;

    void operator()(UnsignedField member) const
    {
        // The node's program chooses these values, so they may use all 64 bits.
        const bool unrestricted =
            member == &TraceEvent::arg || member == &TraceEvent::timer ||
            member == &TraceEvent::operation || member == &TraceEvent::after_ms;

        event.*member = ParseUnsigned(
            line, name, value, unrestricted ? UINT64_MAX : kSafeIntegerMax);
    }
    void operator()(Integer member) const
    {
        if (!value.is_number_integer())
            RejectLine(line, std::string("has a field '") + PlainText(name) +
                                 "' that is not an integer");
        // A -1 that was written as a uint64_t converts back to -1.
        event.*member = value.get<int64_t>();
    }
    void operator()(Text member) const
    {
        event.*member = ParseString(line, name, value);
    }
    void operator()(Texts member) const
    {
        if (!value.is_array())
            RejectLine(line, std::string("has a field '") + PlainText(name) +
                                 "' that is not an array");
        for (const json &item : value)
            (event.*member).push_back(ParseString(line, name, item));
    }
    void operator()(UnsignedListField member) const
    {
        if (!value.is_array())
            RejectLine(line, std::string("has a field '") + PlainText(name) +
                                 "' that is not an array");
        for (const json &item : value)
            (event.*member).push_back(ParseUnsigned(line, name, item));
    }
};

void SetEventField(TraceEvent &event, size_t line, const std::string &name,
                   const json &value)
{
    const auto member = Members().find(name);

    if (name == "i" || name == "t" || name == "e")
        return;
    if (name == "kind" && value.is_string())
        event.label = PlainText(value.get<std::string>());
    else if (name == "kind" && value.is_number_integer())
        event.timer_kind = value.get<int64_t>();
    else if (name == "symptom")
        event.symptom = value == true;
    else if (member != Members().end())
        std::visit(Store{event, line, name.c_str(), value}, member->second);
    else if (!value.is_structured()) // skip nested values of any depth
        event.others.emplace_back(PlainText(name), PlainText(value.dump()));
}

TraceEvent ParseEvent(size_t line, const json &object)
{
    TraceEvent event;

    for (const char *name : {"e", "t", "i"})
        if (!object.contains(name))
            RejectLine(line, std::string("lacks the field '") + name + "'");
    event.kind = ParseString(line, "e", object["e"]);
    event.time_us = ParseUnsigned(line, "t", object["t"]);
    event.number = ParseUnsigned(line, "i", object["i"]);
    const auto required = RequiredFields().find(event.kind);
    if (required != RequiredFields().end()) // unknown kinds require no fields
        for (const char *name : required->second)
            if (!object.contains(name))
                RejectLine(line, "is an event of kind '" + event.kind +
                                     "' without the field '" + name + "'");
    for (const auto &[name, value] : object.items())
        SetEventField(event, line, name, value);
    if (event.kind == "send" && !event.label)
        RejectLine(line, "is a send event whose 'kind' is not a string");
    if ((event.kind == "timer" || event.kind == "fire") && !event.timer_kind)
        RejectLine(line, "is a timer event whose 'kind' is not an integer");
    return event;
}

TraceRun ParseRunHeader(const json &object)
{
    TraceRun run;

    if (!object.contains("trace") || object["trace"] != 1)
        RejectLine(1, "does not contain \"trace\":1; is this file a trace?");
    for (const auto &[name, text] : {std::pair{"world", &run.world},
                                     {"test", &run.test},
                                     {"program", &run.program},
                                     {"lab", &run.lab},
                                     {"page", &run.page}})
        if (object.contains(name))
            *text = ParseString(1, name, object[name]);
    run.facts = FactsOf(run.program);
    for (int i = 0; i < PROTOCOL_COUNT; i++)
        if (object.value("protocol", json()) == protocol_names[i])
            run.facts.protocol = protocol(i);
#define CONFIG_VALUE(name, min, max, fallback, text)                           \
    if (object.contains(#name))                                                \
        run.name = ParseUnsigned(1, #name, object[#name]);
#define CONFIG_VALUE_LAB4(name, min, max, fallback, text)
#include "dynamo/config.def"
    if (object.contains("seed"))
        run.seed = object["seed"].is_number_unsigned()
                       ? std::to_string(object["seed"].get<uint64_t>())
                       : ParseString(1, "seed", object["seed"]);
    if (object.contains("case"))
        run.case_number = ParseUnsigned(1, "case", object["case"]);
    if (object.contains("tested"))
        run.tested = ParseUnsigned(1, "tested", object["tested"]);
    run.relayed = object.contains("relayed") && object["relayed"] == true;
    if (object.contains("nodes")) {
        if (!object["nodes"].is_array())
            RejectLine(1, "has a field 'nodes' that is not an array");
        for (const json &node : object["nodes"])
            run.nodes.push_back(ParseUnsigned(1, "nodes", node));
    }
    return run;
}

json ParseObject(size_t line, const std::string &text)
{
    json object = json::parse(text, nullptr, false);

    if (object.is_discarded())
        RejectLine(line, "is not valid JSON: '" +
                             PlainText(Utf8Prefix(text, 40)) +
                             (text.size() > 40 ? "...'" : "'"));
    if (!object.is_object())
        RejectLine(line, "is not a JSON object");
    return object;
}

// Decodes the UTF-8 character at `at`, and returns its length and code point.
// Returns {1, -1} for an invalid sequence.
std::pair<size_t, int32_t> Character(const std::string &text, size_t at)
{
    const auto byte = [&](size_t i) {
        return i < text.size() ? static_cast<unsigned char>(text[i]) : 0;
    };
    const unsigned first = byte(at);
    const size_t size = first < 0x80   ? 1
                        : first < 0xc2 ? 0
                        : first < 0xe0 ? 2
                        : first < 0xf0 ? 3
                        : first < 0xf5 ? 4
                                       : 0;
    int32_t number =
        static_cast<int32_t>(size <= 1 ? first : first & (0x7fu >> size));

    if (size == 0)
        return {1, -1};
    for (size_t i = 1; i < size; i++) {
        if ((byte(at + i) & 0xc0) != 0x80)
            return {1, -1};
        number = number << 6 | static_cast<int32_t>(byte(at + i) & 0x3f);
    }
    return {size, number};
}

bool IsHarmless(int32_t number)
{
    return number >= 0x20 && number != 0x7f &&
           !(number >= 0x80 && number < 0xa0) && // C1 control characters
           // zero-width and direction marks
           !(number >= 0x200b && number <= 0x200f) &&
           // separators, bidi overrides
           !(number >= 0x2028 && number <= 0x202e) &&
           !(number >= 0x2060 && number <= 0x206f) && number != 0xfeff;
}

} // namespace

std::string PlainText(const std::string &text)
{
    std::string plain;

    for (size_t at = 0; at < text.size();) {
        const auto [size, number] = Character(text, at);

        if (number >= 0 && IsHarmless(number))
            plain.append(text, at, size);
        else if (number < 0x80)
            plain += Format("\\x{:02x}",
                            number < 0 ? static_cast<unsigned char>(text[at])
                                       : number);
        else
            plain += Format("\\u{{{:x}}}", number);
        at += size;
    }
    return plain;
}

std::string NodeName(uint64_t node)
{
    return "n" + std::to_string(node);
}

Trace ReadTrace(const std::string &jsonl)
{
    Trace trace;
    size_t line = 0;

    for (size_t at = 0; at < jsonl.size();) {
        size_t end = jsonl.find('\n', at);

        if (end == std::string::npos)
            end = jsonl.size();
        const std::string text = jsonl.substr(at, end - at);
        at = end + 1;
        line++;
        if (text.empty() && at >= jsonl.size() && line > 1)
            break; // ignore a trailing empty line
        const json object = ParseObject(line, text);
        if (line == 1) {
            trace.run = ParseRunHeader(object);
            continue;
        }
        TraceEvent event = ParseEvent(line, object);
        if (!trace.events.empty()) {
            const TraceEvent &last = trace.events.back();

            if (event.number <= last.number)
                RejectLine(
                    line,
                    Format(
                        "has event number {} after {}, but 'i' must increase",
                        event.number, last.number));
            if (event.time_us < last.time_us)
                RejectLine(line, Format("goes back in time, from {} to {}",
                                        last.time_us, event.time_us));
        }
        if (event.time_us % 100 != 0)
            trace.time_decimals = 3;
        trace.events.push_back(std::move(event));
    }
    if (line == 0)
        RejectLine(1, "is missing: the file is empty");
    return trace;
}

} // namespace judge

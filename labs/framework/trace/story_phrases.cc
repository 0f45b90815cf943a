#include "trace/story_phrases.h"

#include "judge/support/columns.h"
#include "judge/support/contract.h"
#include "judge/support/format.h"
#include "trace/escapes.h"
#include "trace/event_text.h"
#include "trace/traced_set.h"

#include <algorithm>
#include <cctype>

namespace judge
{
namespace
{

constexpr size_t kMaxPhraseColumns = 70;

// Extracts the values from the text of a version set (encoding_text.h).
std::string SetPhrase(const StoryScope &scope, const std::string &escaped)
{
    const std::string set = Readable(escaped);
    const std::string whole = "{" + Shortened(set, kMaxPhraseColumns) + "}";
    const auto parsed = ParseTracedSet(set);
    std::vector<std::string> values;

    if (set == "none" || set.empty())
        return "nothing";
    if (scope.shows_versions || !parsed || parsed->versions.empty())
        return whole;
    for (const TracedVersion &version : parsed->versions)
        values.push_back("\"" +
                         (version.value.size() > 24
                              ? Shortened(version.value, 11)
                              : version.value) +
                         "\"");
    return values.size() > 5 ? Format("{} siblings", values.size())
                             : ListPhrase(values);
}

std::string RecordPhrase(const StoryScope &scope, const std::string &version,
                         const std::string &quoted)
{
    if (version == "0.0" && quoted == "\"\"")
        return "nothing";
    // Single-node tests use arbitrary versions, so the order of the steps does
    // not show which value is newer.
    return Abbreviated(Readable(quoted)) +
           (!version.empty() && (scope.shows_versions || scope.trace.run.tested)
                ? " (version " + version + ")"
                : "");
}

// A lab's own program has its own record format, but a record usually ends with
// the client's value.
std::string BinaryRecordPhrase(const StoryScope &scope,
                               const std::string &record)
{
    const std::string bytes = Unescaped(record);
    std::string longest;

    for (const auto &[op, it] : scope.links.operations) {
        if (!scope.trace.run.HasOwnProtocol() || !IsPut(scope.trace, it))
            continue;
        const std::string text =
            scope.trace.events[it.invoke].value.value_or("");
        const std::string value = Unescaped(text);

        if (text.size() > longest.size() && value.size() <= bytes.size() &&
            bytes.substr(bytes.size() - value.size()) == value)
            longest = text;
    }
    return longest.empty()
               ? "a new value"
               : "a record with \"" + Abbreviated(Readable(longest)) + "\"";
}

// In a lab's own message, `version` need not be the version of `value`.
std::string OwnMessageValues(const TraceEvent &send)
{
    const std::string value =
        send.value ? Abbreviated(Readable("\"" + *send.value + "\"")) : "";

    if (!send.version)
        return value;
    return send.value ? Format("{} (version {})", value, *send.version)
                      : "version " + *send.version;
}

// Returns whether to show a message's operation number. For violations that
// involve forwarding, only forwarded puts show it. Otherwise it is omitted from
// the tested node's replies, which just echo the request's number.
bool ShowsNumberOf(const StoryScope &scope, size_t send)
{
    const TraceEvent &message = scope.trace.events[send];

    if (scope.trace.run.HasOwnProtocol() && message.operation && !message.key)
        return true; // nothing else identifies the message
    if (!scope.shows_numbers || !message.operation || !message.key)
        return false;
    if (scope.is_about_forwarding)
        return IsForwardLabel(*message.label);
    return !IsReplyLabel(*message.label) || message.n != scope.trace.run.tested;
}

std::string NumberPhrase(uint64_t operation)
{
    const std::string text = DescribeOperationNumber(operation);

    return "number " + text.substr(text.find('=') + 1);
}

} // namespace

void AppendSentence(std::string *text, std::string clause)
{
    if (clause.empty())
        return;
    // Identifiers are case-sensitive.
    if (clause.find_first_of("_.") >= clause.find(' '))
        clause[0] = static_cast<char>(
            std::toupper(static_cast<unsigned char>(clause[0])));
    *text += (text->empty() ? "" : " ") + clause +
             (clause.back() == '.' || clause.back() == '?' ? "" : ".");
}

std::string ListPhrase(const std::vector<std::string> &items)
{
    std::string text;

    for (size_t i = 0; i < items.size(); i++) {
        if (i > 0 && i + 1 < items.size())
            text += ", ";
        else if (i > 0)
            text += !text.contains(" and ") ? " and " : ", and ";
        text += items[i];
    }
    return text;
}

std::string NodesPhrase(const std::set<uint64_t> &nodes)
{
    constexpr size_t kMaxListed = 12;
    std::vector<std::string> numbers;

    if (nodes.size() > kMaxListed)
        return Format("{} nodes", nodes.size());
    for (const uint64_t node : nodes)
        numbers.push_back(std::to_string(node));
    return (nodes.size() == 1 ? "node " : "nodes ") + ListPhrase(numbers);
}

std::string NodesClause(const std::set<uint64_t> &nodes, std::string predicate)
{
    static const std::map<std::string, std::string> irregular = {
        {"is", "are"},
        {"has", "have"},
        {"crashes", "crash"},
        {"misses", "miss"},
        {"replies", "reply"}};
    const std::string verb = predicate.substr(0, predicate.find_first_of(" ,"));

    if (nodes.size() > 1)
        predicate.replace(0, verb.size(),
                          irregular.contains(verb)
                              ? irregular.at(verb)
                              : verb.substr(0, verb.size() - 1));
    return NodesPhrase(nodes) + " " + predicate;
}

std::string KeySuffix(const StoryScope &scope, size_t index)
{
    const auto key = scope.KeyOf(index);

    return !key || (scope.keys.size() == 1 && scope.Follows(index))
               ? ""
               : " for key " + DescribeKey(*key);
}

std::string ValuesPhrase(const StoryScope &scope, const TraceEvent &event)
{
    if (event.holds)
        return SetPhrase(scope, *event.holds);
    if (event.kind == "put") {
        const std::string text =
            DescribeStoredValue(scope.trace.run, *event.value);
        const size_t quote = text.find('"');

        if (quote != 0 && quote != std::string::npos)
            return RecordPhrase(scope, text.substr(0, quote - 1),
                                text.substr(quote));
        return !text.contains("\\x") ? Abbreviated(text)
                                     : BinaryRecordPhrase(scope, *event.value);
    }
    if (const auto set = OtherField(event, "versions"))
        return SetPhrase(scope, *set);
    if (scope.trace.run.HasOwnProtocol())
        return OwnMessageValues(event);
    if (event.label == "version" || event.label == "stored")
        return "version " + VersionOf(event);
    if (event.value || !VersionOf(event).empty())
        return RecordPhrase(scope, VersionOf(event),
                            "\"" + event.value.value_or("") + "\"");
    return "";
}

std::string WritePhrase(const StoryScope &scope, size_t index)
{
    const TraceEvent &write = scope.trace.events[index];
    const StoreKey key = scope.StoreKeyOf(index);
    const std::string suffix = KeySuffix(scope, index);
    const std::string hint =
        key.owner ? " hint for " + NodesPhrase({*key.owner}) : "";

    if (write.kind == "delete")
        return "deletes " + (!key.client_key ? key.name
                             : key.owner     ? "the" + hint + suffix
                                             : "the stored value" + suffix);
    const std::string values = ValuesPhrase(scope, write);
    if (!key.client_key)
        return Format("stores {} as {}", values, key.name);
    return "stores " + values + suffix + (key.owner ? " as a" + hint : "");
}

std::string HoldsPhrase(const StoryScope &scope, size_t index)
{
    const TraceEvent &write = scope.trace.events[index];
    const bool is_hint = scope.StoreKeyOf(index).owner.has_value();

    if (write.kind == "delete")
        return is_hint ? "hint deleted" : "deleted";
    return (is_hint ? "hint: " : "") + ValuesPhrase(scope, write);
}

std::string MessagePhrase(const StoryScope &scope, size_t send)
{
    const TraceEvent &message = scope.trace.events[send];
    const std::string payload = DescribePayload(message).name;
    std::vector<std::string> fields;

    if (message.invalid)
        return *message.invalid;
    if (const std::string values = ValuesPhrase(scope, message);
        !values.empty())
        fields.push_back(values);
    if (const auto numbers = OtherField(message, "numbers"))
        fields.push_back(*numbers);
    if (message.code)
        fields.push_back(dyn_error_name(static_cast<int>(*message.code)));
    for (const std::string name :
         {"context", "owner", "disk", "view", "path", "tree"})
        if (const auto value = OtherField(message, name); value == "the same")
            fields.push_back("no differences");
        else if (value && (name != "context" || scope.shows_versions))
            fields.push_back((name == message.label ? "" : name + " ") +
                             Shortened(*value, kColumns));
    if (ShowsNumberOf(scope, send))
        fields.push_back(NumberPhrase(*message.operation));
    return "\"" + *message.label + (payload.empty() ? "" : ":" + payload) +
           "\"" + KeySuffix(scope, send) +
           (fields.empty() ? "" : " with " + ListPhrase(fields));
}

std::string ReplyRemark(const MessageRelation &relation)
{
    return " (the " + DescribeRelation(relation) + ")";
}

std::string TimerPhrase(const TraceEvent &event)
{
    const std::string name = TimerName(*event.timer_kind);

    return name.empty() ? "a timer" : "the " + name + " timer";
}

std::string OperationPhrase(const StoryScope &scope, uint64_t op)
{
    const size_t index = scope.links.operations.at(op).invoke;

    if (index == kNoEvent)
        return "an earlier operation";
    const TraceEvent &invoke = scope.trace.events[index];
    return (invoke.action == "put"
                ? "the put of \"" + Abbreviated(invoke.value.value_or("")) +
                      "\""
                : "the get at " + NodesPhrase({*invoke.n})) +
           KeySuffix(scope, index);
}

} // namespace judge

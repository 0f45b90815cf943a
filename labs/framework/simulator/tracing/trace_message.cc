#include "simulator/tracing/trace_message.h"

#include "judge/support/bytes.h"
#include "judge/support/encoding_text.h"
#include "judge/support/program_facts.h"
#include "simulator/owned_message.h"
#include "simulator/set_text.h"

extern "C" {
#include "dynamo/gossip.h"
#include "dynamo/view.h"
#include "wire/wire.h"
}

#include <set>

namespace judge
{
namespace
{

// Truncates a long description. A set of versions with long clocks could
// otherwise fill several pages.
std::string Truncate(const std::string &words)
{
    constexpr size_t kMaxLength = 240;

    return words.size() <= kMaxLength
               ? words
               : Format("{}...({} bytes)", words.substr(0, kMaxLength),
                        words.size());
}

// Formats a range name as a list of numbers, such as "1,2,5".
std::string RangeText(std::string_view range)
{
    std::string text;

    for (size_t at = 0; at + 4 <= range.size(); at += 4)
        text += (text.empty() ? "" : ",") +
                std::to_string(FromBigEndian(range.substr(at, 4)));
    return text;
}

// Formats a subtree path as hex digits, such as "3f2", or "all" for the root.
std::string PathText(std::string_view path)
{
    std::string text;

    for (const char nibble : path)
        text +=
            nibble >= 0 && nibble < 16 ? "0123456789abcdef"[int{nibble}] : '?';
    return text.empty() ? "all" : text;
}

// Returns `text`, or a description of `bytes` if they could not be decoded as a
// `noun`.
std::string DecodedOrSize(const DecodedText &text, slice bytes,
                          const char *noun)
{
    return Truncate(text.value_or(std::to_string(bytes.size) +
                                  " bytes (not a valid " + noun + ")"));
}

// The sizes of the header and of each change in an encoded view (view.h).
constexpr size_t kViewHead = 4, kViewChange = 21;

bool IsView(std::string_view view)
{
    return view.size() >= kViewHead &&
           (view.size() - kViewHead) % kViewChange == 0;
}

uint64_t NumberAt(std::string_view bytes, size_t at, size_t size)
{
    return FromBigEndian(bytes.substr(at, size));
}

// Describes a view by its members, as in "members 1 2 5, after 6 changes".
std::string MembersText(std::string_view view)
{
    std::set<uint64_t> members;
    std::string text = "members";

    for (size_t at = kViewHead; at < view.size(); at += kViewChange)
        if (NumberAt(view, at + 16, 1) == VIEW_JOIN)
            members.insert(NumberAt(view, at + 12, 4));
        else
            members.erase(NumberAt(view, at + 12, 4));
    for (const uint64_t member : members)
        text += Format(" {}", member);
    const size_t count = (view.size() - kViewHead) / kViewChange;
    return Format("{}, after {} {}", text, count,
                  count == 1 ? "change" : "changes");
}

} // namespace

void BeginTrace(TraceLog *trace, const std::string &head,
                const NodeSetup &setup, const std::vector<node_id> &nodes)
{
    std::string list;

    for (const node_id id : nodes)
        list += (list.empty() ? "" : ",") + std::to_string(id);
    TraceLog::Line line = trace->Begin(head);

    line.Whole("world", NodeKind())
        .Whole("program", setup.program)
        .Raw("nodes", "[" + list + "]");
    for (const auto &[name, value] : TracedFacts(setup.program))
        line.Whole(name, value);
#define CONFIG_VALUE(name, least, most, usual, text)                           \
    line.Number(#name, setup.name);
#define CONFIG_VALUE_LAB4(name, least, most, usual, text)
#include "dynamo/config.def"
}

void LogEntry(TraceLog::Line *line, std::string_view key,
              std::string_view value)
{
    line->Text("key", key);
    if (key.size() == 1 && static_cast<uint8_t>(key[0]) == GOSSIP_VIEW_KEY &&
        IsView(value))
        line->Whole("value", MembersText(value));
    else {
        line->Text("value", value);
        if (const auto set = ShortSetText(value))
            line->Whole("holds", *set);
    }
}

namespace
{

// LogDecodedFields handles the fields up to this number. Fields with higher
// numbers are logged generically, based on their type.
constexpr int kLastDecodedField = 15;

void LogDecodedFields(TraceLog::Line *line, const message &m)
{
    line->Number("operation", m.operation);
    if (m.kind == MESSAGE_ASK_TREE || m.kind == MESSAGE_TREE) {
        line->Whole("range", RangeText(View(m.range)));
        line->Whole("path", PathText(View(m.path)));
        if (m.kind == MESSAGE_TREE)
            line->Whole("tree", m.tree.size == 0
                                    ? "the same"
                                    : DecodedOrSize(SubtreeText(View(m.tree)),
                                                    m.tree, "description"));
        return;
    }
    if (m.kind == MESSAGE_SYNC) {
        line->Text("payload", View(m.payload));
        return;
    }
    if (m.kind == MESSAGE_ASK_VIEW || m.kind == MESSAGE_VIEW) {
        if (m.kind == MESSAGE_VIEW)
            line->Whole("view", DecodedOrSize(ViewText(View(m.view), 2), m.view,
                                              "view"));
        return;
    }
    if (m.kind != MESSAGE_PING && m.kind != MESSAGE_PONG)
        line->Text("key", View(m.key));
    if (m.version.counter != 0 || m.version.writer != 0)
        line->Version("version", m.version);
    if (m.value.size > 0)
        line->Text("value", View(m.value));
    if (m.kind == MESSAGE_VERSIONS || m.kind == MESSAGE_MERGE ||
        m.kind == MESSAGE_HINT)
        line->Whole("versions", Truncate(SetText(m.versions)));
    if (m.context.size > 0)
        line->Whole("context", DecodedOrSize(ContextText(View(m.context)),
                                             m.context, "context"));
    if (m.kind == MESSAGE_FORWARDED)
        line->Signed("code", m.code);
    if (m.kind == MESSAGE_HINT || m.kind == MESSAGE_HINTED ||
        m.kind == MESSAGE_STAND_IN)
        line->Number("owner", m.owner);
    if (m.disk != 0)
        line->Number("disk", m.disk);
}

template <class T>
void LogField(TraceLog::Line *line, const char *name, T value)
{
    if constexpr (std::is_same_v<T, slice>)
        line->Text(name, View(value));
    else if constexpr (std::is_same_v<T, version>)
        line->Version(name, value);
    else if constexpr (std::is_signed_v<T>)
        line->Signed(name, value);
    else
        line->Number(name, value);
}

} // namespace

void LogMessage(TraceLog::Line *line, slice bytes)
{
    struct message m;

    if (message_decode(&m, bytes) != DYN_OK) {
        line->Whole("kind", "?").Whole("invalid", ProblemOf(bytes));
        return;
    }
    // The tools know nothing about the contents of a lab's own messages.
    const bool is_declared = int{m.kind} >= LAB_KIND_FIRST;
    const uint64_t fields = message_fields(&m) & ~uint64_t{LAB_NUMBER_FIELDS};
    char numbers[MESSAGE_NUMBERS_SIZE];

    line->Whole("kind", message_label(m.kind));
    if (!is_declared)
        LogDecodedFields(line, m);
    else if (message_numbers(&m, numbers))
        line->Whole("numbers", numbers);
#define MESSAGE_FIELD(number, type, name, text)                                \
    if ((is_declared || number > kLastDecodedField) && (fields >> number & 1)) \
        LogField(line, #name, m.name);
#include "dynamo/message.def"
}

} // namespace judge

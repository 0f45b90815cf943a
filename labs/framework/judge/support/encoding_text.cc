#include "judge/support/encoding_text.h"

#include "judge/support/actor_text.h"
#include "judge/support/format.h"

extern "C" {
#include "dynamo/view.h"
}

#include <map>

namespace judge
{
namespace
{

constexpr size_t kMd5Bytes = 16;

// Reads big-endian numbers and byte strings. Reading past the end sets an error
// flag.
class EncodingReader
{
  public:
    explicit EncodingReader(std::string_view bytes) : left_(bytes)
    {
    }
    uint64_t Number(size_t size)
    {
        uint64_t number = 0;

        for (const unsigned char byte : Take(size))
            number = number << 8 | byte;
        return number;
    }
    std::string_view Take(uint64_t size)
    {
        if (size > left_.size()) {
            truncated_ = true;
            return {};
        }
        const std::string_view taken = left_.substr(0, size);
        left_.remove_prefix(size);
        return taken;
    }
    bool Good() const
    {
        return !truncated_;
    }
    // Returns `text` if exactly the whole input has been read.
    DecodedText Finish(const std::string &text) const
    {
        return !truncated_ && left_.empty() ? DecodedText(text) : std::nullopt;
    }

  private:
    std::string_view left_;
    bool truncated_ = false;
};

using Counters = std::map<uint64_t, uint64_t>; // by node

DecodedText ReadClock(std::string_view bytes, Counters *counters)
{
    EncodingReader in(bytes);
    std::string text = "<";

    for (uint64_t left = in.Number(4); left > 0 && in.Good(); left--) {
        const uint64_t node = in.Number(4), counter = in.Number(8);

        in.Number(8); // skip the timestamp
        (*counters)[node] = counter;
        text += (text.size() > 1 ? " " : "") + ActorText(node) + ":" +
                std::to_string(counter);
    }
    return in.Finish(text + ">");
}

std::string HexByte(unsigned char byte)
{
    return {"0123456789abcdef"[byte >> 4], "0123456789abcdef"[byte & 15]};
}

// Formats a key or value with the same escapes as a trace. Long input is
// truncated and ends with "...".
std::string EscapedPrefix(std::string_view bytes)
{
    constexpr size_t kShownBytes = 40;
    std::string text;

    for (const char c : bytes.substr(0, kShownBytes))
        text += c >= 0x20 && c < 0x7f && c != '\\' ? std::string(1, c)
                                                   : "\\x" + HexByte(c);
    if (bytes.size() > kShownBytes)
        text += "...";
    return text.empty() ? "''" : text;
}

DecodedText ReadSiblings(std::string_view bytes, ValueFormat format,
                         std::vector<std::string> *values)
{
    EncodingReader in(bytes);
    std::string text;

    for (uint64_t left = in.Number(4); left > 0 && in.Good(); left--) {
        const auto clock = ClockText(in.Take(in.Number(4)));
        const std::string_view value = in.Take(in.Number(4));

        if (!clock)
            return std::nullopt;
        values->emplace_back(value);
        text += (text.empty() ? "" : " | ") + *clock + " " + format(value);
    }
    return in.Finish(text);
}

DecodedText ReadDotted(std::string_view bytes, ValueFormat format,
                       std::vector<std::string> *values)
{
    EncodingReader in(bytes);
    std::string text, unseen;
    Counters seen;
    const auto clock = ReadClock(in.Take(in.Number(4)), &seen);

    if (!clock)
        return std::nullopt;
    for (uint64_t left = in.Number(4); left > 0 && in.Good(); left--) {
        const uint64_t node = in.Number(4), counter = in.Number(8);
        const std::string_view value = in.Take(in.Number(4));
        const std::string dot =
            "(" + ActorText(node) + ", " + std::to_string(counter) + ")";

        values->emplace_back(value);
        text += (text.empty() ? "" : " | ") + dot + " " + format(value);
        if (counter > seen[node] && unseen.empty())
            unseen = ", which does not cover " + dot;
    }
    return in.Finish((text.empty() ? "nothing" : text) + " of " + *clock +
                     unseen);
}

} // namespace

DecodedText ClockText(std::string_view bytes)
{
    Counters ignored;

    return ReadClock(bytes, &ignored);
}

DecodedText ContextText(std::string_view bytes)
{
    if (bytes.size() < kMd5Bytes)
        return std::nullopt;
    return ClockText(bytes.substr(0, bytes.size() - kMd5Bytes));
}

DecodedText VersionSetText(std::string_view bytes,
                           std::vector<std::string> *values)
{
    return FormatVersionSet(bytes, EscapedPrefix, values);
}

DecodedText FormatVersionSet(std::string_view bytes, ValueFormat format,
                             std::vector<std::string> *values)
{
    for (const auto read : {ReadSiblings, ReadDotted}) {
        std::vector<std::string> found;

        if (const DecodedText text = read(bytes, format, &found)) {
            if (values != nullptr)
                *values = found;
            return text;
        }
    }
    return std::nullopt;
}

DecodedText ViewText(std::string_view bytes, size_t max_changes)
{
    EncodingReader in(bytes);
    const uint64_t count = in.Number(4);
    std::string text =
        count > max_changes ? Format("{} changes, ending with ", count) : "";
    const char *separator = "";

    for (uint64_t left = count; left > 0 && in.Good(); left--) {
        const uint64_t number = in.Number(8), by = in.Number(4);
        const uint64_t node = in.Number(4), kind = in.Number(1);
        const uint64_t weight = in.Number(4);

        if (kind != VIEW_JOIN && kind != VIEW_LEAVE)
            return std::nullopt;
        if (left > max_changes)
            continue;
        text += Format("{}{} by {}: {} {}", separator, number, by, node,
                       kind == VIEW_JOIN ? "joins" : "leaves");
        if (kind == VIEW_JOIN || weight != 0)
            text += Format(", weight {}", weight);
        separator = "; ";
    }
    return in.Finish("[" + text + "]");
}

DecodedText SubtreeText(std::string_view bytes)
{
    constexpr uint64_t kMaxKeysShown = 8, kChildren = 16;
    EncodingReader in(bytes);
    const std::string_view tag = in.Take(1);

    if (tag == "N") {
        in.Take(kChildren * kMd5Bytes);
        return in.Finish("the hashes of 16 subtrees");
    }
    if (tag != "L")
        return std::nullopt;
    const uint64_t count = in.Number(2);
    std::string text = std::to_string(count) + (count == 1 ? " key" : " keys");

    for (uint64_t i = 0; i < count && in.Good(); i++) {
        const std::string_view key = in.Take(in.Number(2));

        in.Take(kMd5Bytes);
        if (i < kMaxKeysShown)
            text += (i == 0 ? ": " : ", ") + EscapedPrefix(key);
    }
    return in.Finish(text + (count > kMaxKeysShown ? ", ..." : ""));
}

DecodedText AnyEncodingText(std::string_view bytes)
{
    // Empty clocks, sibling sets and views have the same encoding.
    if (bytes == std::string(4, '\0'))
        return "no entries";
    for (const DecodedText &text : {VersionSetText(bytes), ClockText(bytes),
                                    ViewText(bytes), SubtreeText(bytes)})
        if (text)
            return text;
    const DecodedText clock = ContextText(bytes);
    return clock ? DecodedText(*clock + " and a checksum") : std::nullopt;
}

std::string ShowHex(std::string_view bytes)
{
    constexpr size_t kMaxBytes = 64;
    std::string text = Format("{} bytes", bytes.size());

    for (size_t at = 0; at < bytes.size() && at < kMaxBytes; at++)
        text += (at % 4 == 0 ? " " : "") + HexByte(bytes[at]);
    return text + (bytes.size() > kMaxBytes ? " ..." : "");
}

} // namespace judge

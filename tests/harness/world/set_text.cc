#include "harness/world/set_text.h"

#include "harness/base/bytes.h"
#include "harness/world/node_host.h"
#include "harness/world/trace_log.h"

#include <map>

namespace judge
{
namespace
{

// This many bytes are enough to show a dozen versions with long clocks.
constexpr size_t kMaxSetText = 4000;

// Reads big-endian numbers and byte strings. Reading past the end sets an error
// flag.
class Bytes
{
  public:
    explicit Bytes(std::string_view bytes) : left_(bytes)
    {
    }
    uint64_t Number(size_t size)
    {
        return FromBigEndian(Take(size));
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
    bool AtEnd() const
    {
        return !truncated_ && left_.empty();
    }

  private:
    std::string_view left_;
    bool truncated_ = false;
};

using Counters = std::map<uint64_t, uint64_t>; // by node

std::optional<std::string> ClockText(std::string_view bytes,
                                     Counters *counters = nullptr)
{
    Bytes in(bytes);
    std::string text = "<";

    for (uint64_t left = in.Number(4); left > 0 && in.Good(); left--) {
        const uint64_t node = in.Number(4), counter = in.Number(8);

        in.Number(8); // skip the timestamp
        if (counters != nullptr)
            (*counters)[node] = counter;
        text += (text.size() > 1 ? " " : "") + std::to_string(node) + ":" +
                std::to_string(counter);
    }
    return in.AtEnd() ? std::optional(text + ">") : std::nullopt;
}

std::string ValueText(std::string_view value)
{
    return value.empty() ? "''" : TraceBytes(value.substr(0, 40));
}

std::optional<std::string>
SiblingsText(std::string_view bytes, std::vector<std::string> *values = nullptr)
{
    Bytes in(bytes);
    std::string text;

    for (uint64_t left = in.Number(4); left > 0 && in.Good(); left--) {
        const auto clock = ClockText(in.Take(in.Number(4)));
        const std::string_view value = in.Take(in.Number(4));

        if (!clock)
            return std::nullopt;
        if (values != nullptr)
            values->emplace_back(value);
        text += (text.empty() ? "" : " | ") + *clock + " " + ValueText(value);
    }
    return in.AtEnd() ? std::optional(text) : std::nullopt;
}

std::optional<std::string>
DottedText(std::string_view bytes, std::vector<std::string> *values = nullptr)
{
    Bytes in(bytes);
    std::string text, unseen;
    Counters seen;
    const auto clock = ClockText(in.Take(in.Number(4)), &seen);

    if (!clock)
        return std::nullopt;
    for (uint64_t left = in.Number(4); left > 0 && in.Good(); left--) {
        const uint64_t node = in.Number(4), counter = in.Number(8);
        const std::string_view value = in.Take(in.Number(4));
        const std::string dot =
            "(" + std::to_string(node) + ", " + std::to_string(counter) + ")";

        if (values != nullptr)
            values->emplace_back(value);
        text += (text.empty() ? "" : " | ") + dot + " " + ValueText(value);
        if (counter > seen[node] && unseen.empty())
            unseen = ", which does not cover " + dot;
    }
    return in.AtEnd() ? std::optional((text.empty() ? "nothing" : text) +
                                      " of " + *clock + unseen)
                      : std::nullopt;
}

std::optional<std::string> AnySetText(std::string_view bytes)
{
    const auto text = SiblingsText(bytes);

    return text ? text : DottedText(bytes);
}

} // namespace

std::string SetText(slice bytes)
{
    const std::string_view all = View(bytes);

    if (all.empty())
        return "none";
    if (const auto text = AnySetText(all))
        return *text;
    return std::to_string(all.size()) + " bytes (not a valid set)";
}

std::optional<std::string> ShortSetText(std::string_view bytes)
{
    const auto text = AnySetText(bytes);

    if (!text || text->empty() || text->size() > kMaxSetText)
        return std::nullopt;
    return text;
}

std::vector<std::string> SetValues(std::string_view bytes)
{
    std::vector<std::string> siblings, dotted;

    if (SiblingsText(bytes, &siblings))
        return siblings;
    return DottedText(bytes, &dotted) ? dotted : std::vector<std::string>{};
}

} // namespace judge

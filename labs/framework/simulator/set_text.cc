#include "simulator/set_text.h"

#include "judge/support/encoding_text.h"
#include "simulator/node_host.h"

namespace judge
{

std::string SetText(slice bytes)
{
    if (bytes.size == 0)
        return "none";
    return VersionSetText(View(bytes))
        .value_or(std::to_string(bytes.size) + " bytes (not a valid set)");
}

std::optional<std::string> ShortSetText(std::string_view bytes)
{
    // This many bytes are enough to show a dozen versions with long clocks.
    constexpr size_t kMaxLength = 4000;
    const auto text = VersionSetText(bytes);

    if (!text || text->empty() || text->size() > kMaxLength)
        return std::nullopt;
    return text;
}

std::vector<std::string> SetValues(std::string_view bytes)
{
    std::vector<std::string> values;

    VersionSetText(bytes, &values);
    return values;
}

} // namespace judge

#include "simulator/set_text.h"

#include "judge/support/encoding_text.h"
#include "simulator/key_text.h"
#include "simulator/messages/version_set.h"
#include "simulator/node_host.h"
#include "trace/reader.h"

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

StaleReplica DescribeStaleReplica(const std::string &key, bool dotted,
                                  const std::map<node_id, std::string> &sets,
                                  node_id suspect)
{
    stores::SetDecoder decoder(key, dotted, /*max_clock_entries=*/SIZE_MAX);
    std::vector<node_id> candidates = {suspect};

    for (const auto &[node, bytes] : sets)
        candidates.push_back(node);
    for (const node_id node : candidates)
        for (const auto &[holder, bytes] : sets) {
            const stores::SetRef own = decoder.Decode(sets.at(node)),
                                 other = decoder.Decode(bytes);

            if (own == nullptr || other == nullptr)
                continue;
            for (const stores::Version *version : other->versions)
                if (!Covers(*own, version))
                    return {node, holder,
                            NodeName(node) + " still lacks " +
                                (own->versions.empty()
                                     ? ""
                                     : "the version " + Text(*version, dotted) +
                                           " of ") +
                                KeyText(key) + ", which " + NodeName(holder) +
                                " has"};
        }
    // The sets are equal, too large to compare, or differ in some other way.
    const std::string &own = sets.at(suspect);
    const std::string text =
        Format("{} holds {} for {}", NodeName(suspect),
               own.empty() ? "nothing" : SetText(Slice(own)), KeyText(key));

    for (const auto &[holder, bytes] : sets)
        if (bytes != own)
            return {suspect, holder,
                    Format("{}, but {} holds {}", text, NodeName(holder),
                           SetText(Slice(bytes)))};
    return {suspect, {}, text + ", and no other reachable owner has more"};
}

} // namespace judge

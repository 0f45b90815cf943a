#include "lab4-failure/similar_inputs_fixture.h"

#include "lab4-failure/merkle_model.h"
#include "lab4-failure/set_model.h"

extern "C" {
#include "dynamo/handoff.h"
}

#include <algorithm>

namespace judge
{

std::vector<std::string> KeysOfADeepSubtree()
{
    std::vector<std::string> keys;

    // KeysWithCommonPrefix would take seconds to find these.
    for (const uint64_t number :
         {110065, 120392, 517370, 581614, 897526, 1214211, 1232090, 1603032,
          2148041, 2765718, 2870317, 2898797, 3084333, 3422404, 3589404,
          4454975, 4832187})
        keys.push_back(ManyKey(number));
    return keys;
}

std::vector<node_id> SimilarNodeIds(size_t count)
{
    const node_id strides[] = {1, 256, 1024, 65536, 1000};
    std::vector<node_id> nodes;

    for (node_id i = 0; nodes.size() < count; i++)
        for (const node_id stride : strides)
            if (const node_id node = 1 + i * stride;
                nodes.size() < count && !std::ranges::contains(nodes, node))
                nodes.push_back(node);
    return nodes;
}

std::vector<node_id> RetiredActors(size_t count)
{
    std::vector<node_id> actors;

    for (node_id generation = 0; generation < count; generation++)
        actors.push_back(generation * HANDOFF_NODES + 7);
    return actors;
}

std::map<std::string, std::vector<std::string>> SubtleUpdates()
{
    const auto set_of = [](size_t retired, uint64_t counter,
                           const std::string &value) {
        std::vector<node_id> actors = RetiredActors(retired + 1);
        const node_id current = actors.back();

        actors.pop_back();
        return SetOf({{current, counter, value}}, actors);
    };
    // Pad the set to 2^16 + 4 bytes, so that its size reads as 4 if the size is
    // truncated to 8 or 16 bits.
    const std::string padding((1 << 16) + 4 - set_of(600, 1, "").size(), 'v');
    std::map<std::string, std::vector<std::string>> sets;

    // Truncating these counters to 8, 16 or 32 bits makes two consecutive ones
    // equal.
    for (const uint64_t counter :
         {0x1ull, 0x101ull, 0x10101ull, 0x100010101ull})
        sets["counters"].push_back(set_of(/*retired=*/0, counter, "a"));
    for (const uint64_t counter : {1, 2, 3}) {
        sets["long-clock"].push_back(set_of(/*retired=*/12, counter, "a"));
        sets["long-set"].push_back(set_of(/*retired=*/600, counter, padding));
    }
    return sets;
}

} // namespace judge

#include "simulator/replay/replay_settings.h"

#include "judge/support/options.h"

#include <sstream>

namespace judge
{
namespace
{

constexpr int64_t kInitialClockMs = 1000;
constexpr uint64_t kMaxRingSetting = 1 << 16;

std::string FormatSetting(const std::string &name,
                          const std::vector<uint64_t> &numbers)
{
    std::string list;

    for (const uint64_t number : numbers)
        list += (list.empty() ? "" : ",") + std::to_string(number);
    return Format(" {} {}", name, list);
}

[[noreturn]] void RejectSetting(const std::string &name)
{
    throw NemesisError("the 'cluster' line has an invalid value for '" + name +
                       "'; remove that setting, or rerun the test that wrote "
                       "the file");
}

// Parses `count` numbers, or any number of them if `count` is 0.
std::vector<uint64_t> ParseSetting(const std::string &name,
                                   const std::string &value, size_t count,
                                   uint64_t max)
{
    std::istringstream in(value);
    std::vector<uint64_t> numbers;

    for (std::string word; std::getline(in, word, ',');) {
        const auto number = ReadNumber(word);

        if (!number || *number > max)
            RejectSetting(name);
        numbers.push_back(*number);
    }
    if (count != 0 && numbers.size() != count)
        RejectSetting(name);
    return numbers;
}

} // namespace

std::string FormatReplaySettings(const Setup &setup,
                                 std::vector<uint64_t> seeds)
{
    const ring_config &ring = setup.ring;
    std::vector<uint64_t> liars(setup.nodes);
    std::vector<uint64_t> clocks(setup.nodes, kInitialClockMs);

    while (seeds.size() > 1 && seeds.back() == 0)
        seeds.pop_back();
    for (const auto &[node, mode] : setup.liars)
        liars[node] = static_cast<uint64_t>(mode);
    for (const auto &[node, ms] : setup.ahead_ms)
        clocks[node] = static_cast<uint64_t>(kInitialClockMs + ms);
    return FormatSetting("ring", {ring.strategy, ring.tokens, ring.partitions,
                                  ring.seed}) +
           FormatSetting("seeds", seeds) +
           (setup.liars.empty() ? "" : FormatSetting("liars", liars)) +
           (setup.ahead_ms.empty() ? "" : FormatSetting("clocks", clocks));
}

bool IsReplaySetting(const std::string &name)
{
    return name == "ring" || name == "seeds" || name == "liars" ||
           name == "clocks";
}

void ApplyReplaySetting(const std::string &name, const std::string &value,
                        Setup *setup, Choices *choices)
{
    if (name == "seeds") {
        *choices = Choices(ParseSetting(name, value, 0, UINT64_MAX));
    } else if (name == "ring") {
        const auto ring = ParseSetting(name, value, 4, kMaxRingSetting);
        const bool by_tokens = ring[0] == RING_TOKENS && ring[1] > 0;

        if (!by_tokens && !(ring[0] == RING_PARTITIONS && ring[2] > 0))
            RejectSetting(name);
        setup->ring = {by_tokens ? RING_TOKENS : RING_PARTITIONS,
                       uint32_t(ring[1]), uint32_t(ring[2]), ring[3]};
    } else if (name == "liars") {
        const auto modes = ParseSetting(name, value, setup->nodes,
                                        uint64_t(ByzantineMode::Replay));

        for (uint32_t node = 0; node < setup->nodes; node++)
            if (modes[node] != 0)
                setup->liars[node] = static_cast<ByzantineMode>(modes[node]);
    } else {
        const auto clocks = ParseSetting(name, value, setup->nodes, UINT32_MAX);

        for (uint32_t node = 0; node < setup->nodes; node++)
            if (clocks[node] != kInitialClockMs)
                setup->ahead_ms[node] = int64_t(clocks[node]) - kInitialClockMs;
    }
}

} // namespace judge

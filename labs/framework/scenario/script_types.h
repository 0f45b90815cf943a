// script_types.h: the types for parsed script lines and parse errors.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

namespace judge
{

// The maximum length of the fault phase in virtual time. This is also the upper
// limit for times in a script.
constexpr uint64_t kMaxFaultPhaseMs = 20 * 1000;

// An invalid script. The message gives the file and line, describes the
// problem, and suggests a fix.
struct NemesisError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

struct NemesisNodes {
    // Any picks a random node. Each picks the next node on every repetition of
    // an `every` line. Matching picks the nodes that report a certain value.
    enum class Who { Listed, All, Any, Each, Others, Matching };

    Who who = Who::Listed;
    std::vector<uint32_t> listed; // node IDs, for Who::Listed
    std::string selector = {};    // such as "role=leader", for Who::Matching
};

struct CommandSpec; // commands.h

struct NemesisLine {
    const CommandSpec *command = nullptr;
    size_t number = 0; // line number in the file
    std::string text;  // source text of the line

    bool scheduled = false; // the line starts with at, every or from
    uint64_t at_us = 0;
    // The number of simulator events with timestamp at_us that must run before
    // this line.
    uint64_t after_events = 0;
    uint64_t every_us = 0, until_us = 0; // the interval and end of `every`
    std::optional<uint64_t> for_us;      // the duration of a fault

    // The arguments, as described in syntax.h.
    std::string client, key, value;
    NemesisNodes nodes, others;
    std::vector<std::string> words;
    std::vector<std::string> message_numbers; // such as "term=5"
    // Maps each keyword in the line to the number that follows it, or to 0.
    std::map<std::string, int64_t> keywords;
    // Maps a keyword to the selector that follows it in place of a node.
    std::map<std::string, std::string> node_selectors;
    uint32_t highest_node = 0; // the highest node ID in any argument

    bool Has(const std::string &keyword) const
    {
        return keywords.contains(keyword);
    }
    int64_t Number(const std::string &keyword, int64_t fallback = 0) const
    {
        return Has(keyword) ? keywords.at(keyword) : fallback;
    }
    // Returns the time at which the line's last action runs
    // or its last timed fault ends.
    uint64_t EndUs() const
    {
        return at_us + (Rounds() - 1) * every_us + for_us.value_or(0);
    }
    // Returns the number of times that the line runs.
    uint64_t Rounds() const
    {
        return every_us == 0 ? 1 : (until_us - at_us + every_us - 1) / every_us;
    }
};

} // namespace judge

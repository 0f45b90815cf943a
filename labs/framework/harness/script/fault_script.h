// fault_script.h: the language of fault scripts, scenario files and the
// cluster's prompt.
//
// The language is documented in tests/nemesis/README.md. A line without a time
// runs after the previous line has finished. A line with a time, in
// milliseconds, is scheduled:
//
//      alice put cart milk at 2
//      cut 1 2 from 3 4 5
//      at 120 crash 3 for 200
//      from 0 to 900 lose 30 copy 10 delay 50 by 200   # per 1,000 messages
//
// This module only parses scripts. The interpreter (scenario/interpreter.h) can
// run any script. A graded test has its own clients, so it accepts only
// scheduled faults (world/world_fault_scripts.cc).
#pragma once

#include "harness/script/script_types.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// A command that injects or repairs a fault. tests/README.md describes how to
// add a verb.
struct NemesisVerb {
    const char *name;
    // If true, the verb takes two groups of nodes, as in "1 2 from 3" or "1 to
    // 2 3". Otherwise it takes one group.
    bool affects_links;
    // The range of the `by` argument. Both are 0 if the verb does not take
    // `by`.
    int64_t by_min, by_max;
    bool can_interrupt_handler; // the verb accepts `after` and `keep`
    const char *example;
    bool repairs = false; // the verb ends a fault, and does not accept `for`
};
const std::vector<NemesisVerb> &NemesisVerbs();

// The faults that `strike` can inject (see Faults in world/world.h).
enum class NemesisStrike { Crash, Cut, OneWay, Pause, Slow, Skew };

struct NemesisNodes {
    // Any picks a random node. Each picks the next node on every repetition of
    // an `every` line.
    enum class Who { Listed, All, Any, Each, Others } who = Who::Listed;
    std::vector<uint32_t> listed; // node IDs, for Who::Listed
};

// Formats a key or value for a script, with quotes if it is a keyword or
// contains special characters.
std::string ScriptWord(const std::string &bytes);
// Returns the arguments of `expect` that match a get that returns these values,
// in any order.
std::string ExpectedValues(std::vector<std::string> values);

struct NemesisLine {
    enum class Kind { Act, Chances, Strikes, Step } kind = Kind::Act;
    size_t number = 0;     // line number in the file
    std::string text;      // source text of the line
    bool scheduled = true; // the line starts with at, every or from
    ScenarioStep step;
    uint64_t at_us = 0;
    // The number of simulator events with timestamp at_us that must run before
    // this line.
    uint64_t after_events = 0;
    // every_us is the interval of a repeated action. until_us is the end time
    // of a repeated action or of a period of random faults.
    uint64_t every_us = 0, until_us = 0;

    const NemesisVerb *verb = nullptr;
    NemesisNodes nodes, others;
    bool one_way = false;
    // The duration of the fault. If not set, the fault lasts until the cluster
    // is healed.
    std::optional<uint64_t> for_us;
    int64_t by = 0;
    // The node crashes after its handlers have produced `after` more effects,
    // or immediately if `after` is not set. `keep` is the number of unsynced
    // writes that survive.
    std::optional<uint64_t> after;
    uint64_t keep = 0;

    // Probabilities out of 1,000. `lose`, `copy` and `delay` apply to each
    // message, and `strike` applies to each fault tick.
    uint32_t lose = 0, copy = 0, delay = 0, strike = 0;
    uint64_t delay_by_ms = 200, jitter_us = 0;
    std::vector<NemesisStrike> strikes;
};

// The faults that apply to one specific message.
struct MessageFaults {
    bool lost = false;
    // If set, a duplicate is delivered after this delay.
    std::optional<uint64_t> copied_us;
    uint64_t late_us = 0;
};

struct Nemesis {
    std::string file;
    // The settings of the `cluster` line, such as {"nodes", "3"}.
    std::vector<std::pair<std::string, std::string>> cluster;
    std::vector<NemesisLine> lines;
    // Faults for individual messages, by the message's number in the trace.
    std::map<uint64_t, MessageFaults> messages;
    // For each test name, the random choices that the test made before its run
    // started. They replace the choices that the seed would produce.
    std::map<std::string, std::vector<uint64_t>> drawn;
};

// The maximum length of the fault phase in virtual time, with or without a
// script.
constexpr uint64_t kMaxFaultPhaseMs = 20 * 1000;

// Both functions throw a NemesisError for an invalid script. The error message
// starts with the file name and the line number, unless `file` is empty.
Nemesis ParseNemesis(const std::string &text, const std::string &file);
Nemesis ReadNemesis(const std::string &path);

// LoadNemesis sets the fault script for this process, and throws a NemesisError
// if the script is invalid. LoadedFaultScript returns that script, or null if
// none has been loaded.
void LoadNemesis(const std::string &path);
std::shared_ptr<const Nemesis> LoadedFaultScript();
// Returns the random choices that the loaded script records for a test. Returns
// null if there are none, or if no script is loaded.
const std::vector<uint64_t> *RecordedChoices(const std::string &test);

// Formats a time in milliseconds as in a script, such as "120.5".
std::string NemesisMs(uint64_t us);

} // namespace judge

// fault_script.h: the language of fault scripts, scenario files and the cluster's prompt.
//
// tests/nemesis/README.md is the reference. A line without a time runs after the line before
// it has finished. A line with a time, in milliseconds, is scheduled:
//
//     alice put cart milk at 2
//     cut 1 2 from 3 4 5
//     at 120 crash 3 for 200
//     from 0 to 900 lose 30 copy 10 delay 50 by 200   # of 1,000 messages
//
// This file parses scripts. scenario/interpreter.h runs any script. A graded test accepts only
// scheduled faults (world/world_nemesis.cc), since it has its own clients.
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

// A fault, or the repair of one. tests/README.md describes how to add a verb.
struct NemesisVerb {
    const char *name;
    bool of_links; // "A B from C" or "A to B C"; else "A B"
    // What `by` takes; both 0: it takes none.
    int64_t by_least, by_most;
    bool in_handlers; // takes `after` and `keep`
    const char *example;
    bool repairs = false; // it ends faults, and takes no `for`
};
const std::vector<NemesisVerb> &NemesisVerbs();

// What `strike` draws from, as Faults names them.
enum class NemesisStrike { Crash, Cut, OneWay, Pause, Slow, Skew };

struct NemesisNodes {
    // Each: one after the other, in an `every`; Any: drawn.
    enum class Who { Listed, All, Any, Each, Others } who = Who::Listed;
    std::vector<uint32_t> listed; // by number
};

// A key or value as a script writes it: in quotes if it is a keyword or has special characters.
std::string ScriptWord(const std::string &bytes);
// The words after `expect` for a get that returns these values, in any order.
std::string ExpectedValues(std::vector<std::string> values);

struct NemesisLine {
    enum class Kind { Act, Chances, Strikes, Step } kind = Kind::Act;
    size_t number = 0;     // in the file
    std::string text;      // as written
    bool scheduled = true; // it starts with at, every or from
    ScenarioStep step;
    uint64_t at_us = 0;
    // At at_us, after so many of the events of that moment.
    uint64_t after_things = 0;
    // A repeated act: how often, and until when. Chances and strikes: their end.
    uint64_t every_us = 0, until_us = 0;

    const NemesisVerb *verb = nullptr;
    NemesisNodes nodes, others;
    bool one_way = false;
    std::optional<uint64_t> for_us; // none: until all is healed
    int64_t by = 0;
    // The node crashes after so many more effects of its next handlers (none: at once), and
    // `keep` of its unsynced writes survive.
    std::optional<uint64_t> after;
    uint64_t keep = 0;

    // Chances in 1,000: of each message, and of a strike at each fault tick.
    uint32_t lose = 0, copy = 0, delay = 0, strike = 0;
    uint64_t delay_by_ms = 200, jitter_us = 0;
    std::vector<NemesisStrike> strikes;
};

// The faults of one message.
struct MessageFaults {
    bool lost = false;
    std::optional<uint64_t> copied_us; // a copy comes, so much later
    uint64_t late_us = 0;
};

struct Nemesis {
    std::string file;
    // The settings of the `cluster` line, such as {"nodes", "3"}.
    std::vector<std::pair<std::string, std::string>> cluster;
    std::vector<NemesisLine> lines;
    std::map<uint64_t, MessageFaults> messages; // by their numbers on the trace
    // By test: the choices before its run began, in place of those of a seed.
    std::map<std::string, std::vector<uint64_t>> drawn;
};

// The most of virtual time that faults last, in a script as in any run.
constexpr uint64_t kFaultsMs = 20 * 1000;

// Error messages start with `file` and the line number, unless `file` is empty. Both throw
// NemesisError.
Nemesis ParseNemesis(const std::string &text, const std::string &file);
Nemesis ReadNemesis(const std::string &path);

// The script that this process follows; none: NULL. LoadNemesis throws NemesisError.
void LoadNemesis(const std::string &path);
std::shared_ptr<const Nemesis> TheNemesis();
// What that script says that a test drew. NULL: nothing, or there is no script.
const std::vector<uint64_t> *DrawnInScript(const std::string &test);

// "120.5": milliseconds as scripts write them.
std::string NemesisMs(uint64_t us);

} // namespace judge

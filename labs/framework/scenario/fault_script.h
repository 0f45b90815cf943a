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
// This module only parses scripts; commands.def lists the commands. A graded
// test has its own clients, so it accepts only scheduled faults.
#pragma once

#include "scenario/script_types.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Formats a key or value for a script, with quotes if it is a keyword or
// contains special characters.
std::string ScriptWord(const std::string &bytes);
// Returns the arguments of `expect` that match a get that returns these values,
// in any order.
std::string ExpectedValues(std::vector<std::string> values);

// The faults that apply to one specific message.
struct MessageFaults {
    bool lost = false;
    // If set, a duplicate is delivered after this delay.
    std::optional<uint64_t> copied_us;
    uint64_t late_us = 0;
    size_t line = 0; // the script line that names the message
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
    bool scripted = false; // the file has a `scripted` line

    // Returns whether the script is a recording of a test's random faults.
    bool ReplaysRandomFaults() const
    {
        return !drawn.empty() && !scripted;
    }
};

// Both functions throw a NemesisError for an invalid script. The error message
// starts with the file name and the line number, unless `file` is empty, which
// means that the text was typed at the prompt.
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

// options.h: the judge's command-line options.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

struct Options {
    std::string host; // the executable that contains the student's code
    // The host executable for every second node of a simulated cluster. If
    // empty, all nodes use `host`.
    std::string peers;
    std::vector<std::string> wrap; // command prefix for hosts (a sandbox)
    // The symbolizer command, to which addresses are appended.
    std::vector<std::string> symbolizer;
    std::string lab;     // path of lab.toml
    std::string results; // JSON Lines output file, if not empty
    // Whether `results` includes the traces of simulated failures. Traces of
    // failures on real processes are always included.
    bool all_traces = false;
    std::string steps = "build/failures"; // directory for failure files
    std::string source; // the value of SRC= in printed commands
    std::string trace;  // with --case, the file to write the trace to
    std::string direct; // the explorer executable, if not empty
    // Set if this process is an explorer (explore.h). An explorer starts at
    // case number `first`.
    bool explore = false;
    uint64_t first = 0;
    // The fault script for simulated clusters (fault_script.h), if not empty.
    std::string nemesis;
    // The names of the protocol monitors to disable, for testing nodes that
    // deliberately give up a guarantee.
    std::set<std::string> unmonitored;
    uint64_t cases = 0; // if nonzero, overrides the test's number of cases
    uint64_t seed = 0;
    bool seed_given = false;
    // Whether to run the cases that determine a grade, which are the same for
    // every seed. This is the default if no seed is given.
    bool standard_cases = false;
    // Whether to repeat a test after a minor error, and whether this process is
    // a real node in such a repetition (see judge/calls/minor_errors.h).
    bool classify_minor_errors = false, ignore_minor_errors = false;
    // The secret seed for GRADED_RACE tests. It is passed in a file because
    // other users can read a process's arguments.
    std::optional<uint64_t> race;
    std::optional<uint64_t> only_case;
    // The time limit for shrinking the first failure, in seconds. The nth
    // failure gets 1/n of this limit, so that shrinking ten failures does not
    // take ten times as long.
    uint64_t shrink_s = 5;
    // The number of worker processes. If 0, the tests run in the main process.
    uint64_t jobs = 0;
    bool changes = false; // print only results that differ from the last run
    bool quiet = false;
    bool verdicts_only = false; // do not replay failures to build their reports
};

const Options &TheOptions();

// Prints the text for --help.
void PrintUsage(const char *program);

// Parses a number such as "42" or "0x2a". Returns nullopt if `text` is not a
// valid number.
std::optional<uint64_t> ReadNumber(const std::string &text);

// Parses the judge's options and removes them from argv, as GoogleTest does
// with its own. If an option is invalid, prints an error and exits with status
// 3.
void ParseOptions(int *argc, char **argv);
// Like the above, but takes the arguments as a vector.
void ParseOptions(std::vector<std::string> arguments);

} // namespace judge

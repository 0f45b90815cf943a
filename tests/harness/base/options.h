// options.h: what the judge's command line says.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

struct Options {
    std::string host;  // the program that holds student code
    std::string peers; // that of every second node of a world; empty: the same
    std::vector<std::string> wrap;        // argv put before it (a sandbox)
    std::vector<std::string> symbolizer;  // argv that addresses are appended to
    std::string lab;                      // path of lab.toml
    std::string results;                  // JSON Lines, one a test; empty: none
    std::string steps = "build/failures"; // where scripts of failures go
    std::string source;                   // SRC, for the commands we print
    std::string trace;  // with --case: the run's trace goes to this file
    std::string direct; // the program that explores; empty: none
    // In that program (explore.h): which cases.
    bool explore = false;
    uint64_t first = 0;
    std::string
        nemesis; // a script that worlds follow (fault_script.h); empty: none
    uint64_t cases = 0; // elsewhere: instead of the number that a test has
    uint64_t seed = 0;
    bool seed_given = false;
    // The secret seed of races. It comes in a file, as other users can read the arguments of
    // a process.
    std::optional<uint64_t> race;
    std::optional<uint64_t> only_case;
    // The first failure may be simplified for so long, the second for half of that, the third
    // for a third, so that ten failures do not take ten times as long.
    uint64_t shrink_s = 20;
    uint64_t jobs = 0; // workers that run tests; 0: the judge runs them itself
    bool changes = false; // print only what went otherwise than last time
    bool quiet = false;
};

const Options &TheOptions();

// "42" or "0x2a"; nothing if the text is no such number.
std::optional<uint64_t> ReadNumber(const std::string &text);

// Takes our flags out of argv, as GoogleTest does with its own. On a wrong one
// prints a sentence and exits with status 3.
void ParseOptions(int *argc, char **argv);

} // namespace judge

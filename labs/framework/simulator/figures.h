// figures.h: helpers for the programs that measure a student's nodes to produce
// figures (tests/labN-*/figures_main.cc).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace judge
{

// A command-line option of the form --NAME=NUMBER.
struct NumberFlag {
    std::string name;
    uint64_t *value;
    uint64_t min, max;
};

// Parses the command line. If it is invalid, prints the usage and exits with
// status 2. `more` is an optional second usage line.
void ReadFlags(int argc, char **argv, const std::vector<NumberFlag> &flags,
               const std::string &more = "");

// Shows a progress message on the terminal, overwriting the previous one.
void ShowProgress(const std::string &what);
void ClearProgress();

// Clears the progress message, prints an error, and exits with status 1.
[[noreturn]] void StopFigures(const std::string &sentence);

// Prints the string that `measure` returns, and returns the program's exit
// status. If the student's code fails, exits with an error message that
// suggests running `command`. `code` is the name of the student's code in that
// message, such as "the register".
int PrintFigures(const std::function<std::string()> &measure,
                 const std::string &code, const std::string &command);

} // namespace judge

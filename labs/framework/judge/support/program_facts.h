// program_facts.h: C++ access to the table of programs (base/programs.h).
#pragma once

extern "C" {
#include "base/programs.h"
}

#include <string>
#include <utility>
#include <vector>

namespace judge
{

inline const program_facts &FactsOf(const std::string &program)
{
    return *program_named(program.c_str());
}

inline bool Speaks(const std::string &program, protocol expected)
{
    return FactsOf(program).protocol == expected;
}

// Returns the fields that describe a program in the first line of a trace. The
// result is empty for the kit's built-in programs.
inline std::vector<std::pair<const char *, const char *>>
TracedFacts(const std::string &program)
{
    const program_facts &facts = FactsOf(program);

    if (!facts.is_declared)
        return {};
    return {{"protocol", protocol_names[facts.protocol]},
            {"guarantee", guarantee_names[facts.guarantee]}};
}

} // namespace judge

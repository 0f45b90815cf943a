// rule_advice.h: explains a write to a global variable or a use of a forbidden
// library symbol, and suggests an alternative.
#pragma once

#include <string>

namespace judge
{

struct RuleAdvice {
    std::string problem, remedy;
};

RuleAdvice AdviceForVariable(const std::string &name);

// `symbol` is the linker's name, which may differ from the name in the source.
RuleAdvice AdviceForSymbol(const std::string &symbol);

} // namespace judge

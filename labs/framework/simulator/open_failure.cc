#include "simulator/open_failure.h"

#include "judge/api/graded_test.h"
#include "judge/support/printable.h"
#include "judge/support/regex.h"

#include <optional>

namespace judge
{

static std::optional<std::string> LastNote(const Effects &effects)
{
    for (size_t i = effects.count; i-- > 0;)
        if (effects.list[i].kind == EFFECT_NOTE)
            return Printable(std::string(View(effects.list[i].bytes)));
    return std::nullopt;
}

std::string DescribeOpenFailure(const NodeSetup &setup, int code,
                                const Effects &effects,
                                const std::string &subject)
{
    const std::string text = subject + " returned " + CodeName(code);

    if (const auto note = LastNote(effects))
        return text + "; its last note was: " + *note;
    if (code == DYN_ETODO)
        return text + ": the program \"" + setup.program +
               "\" is not fully implemented yet";
    return text;
}

// When a function returns an error, the provided C code logs a note of the form
// "FUNCTION fails" or "FUNCTION of FILE.c fails". Students already have that
// code, so the format is part of the released interface. The notes are written
// by dynamo/coordinator.h and the provided nodes of labs 1 and 4, and parsed
// only here.
Unimplemented UnimplementedInOpen(const NodeSetup &setup,
                                  const Effects &effects)
{
    const auto match =
        Match(LastNote(effects).value_or(""), R"((\w+)( of (\w+\.c))? fails$)");

    if (match.empty())
        return {"", "", setup.program};
    return {match[1], match[3], setup.program};
}

Violation OpenViolation(const std::string &expected, const NodeSetup &setup,
                        int code, const Effects &effects)
{
    Violation violation{ViolationKind::Expectation, expected,
                        DescribeOpenFailure(setup, code, effects)};

    if (code == DYN_ETODO)
        violation.unimplemented = UnimplementedInOpen(setup, effects);
    return violation;
}

} // namespace judge

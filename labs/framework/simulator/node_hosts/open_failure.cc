#include "simulator/node_hosts/open_failure.h"

#include "judge/api/graded_test.h"
#include "judge/support/printable.h"

namespace judge
{

static const effect *LastNote(const Effects &effects)
{
    for (size_t i = effects.count; i-- > 0;)
        if (effects.list[i].kind == EFFECT_NOTE)
            return &effects.list[i];
    return nullptr;
}

std::string DescribeOpenFailure(const NodeSetup &setup, int code,
                                const Effects &effects,
                                const std::string &subject)
{
    const std::string text = subject + " returned " + CodeName(code);

    if (const effect *note = LastNote(effects))
        return text + "; its last note was: " +
               Printable(std::string(View(note->bytes)));
    if (code == DYN_ETODO)
        return Format("{}: the program \"{}\" is not fully implemented yet",
                      text, setup.program);
    return text;
}

Unimplemented UnimplementedInOpen(const NodeSetup &setup,
                                  const Effects &effects)
{
    const effect *note = LastNote(effects);
    const std::string origin =
        note == nullptr ? "" : Printable(std::string(View(note->key)));
    const size_t colon = origin.rfind(':');

    if (colon == std::string::npos)
        return {"", "", setup.program};
    return {origin.substr(colon + 1), origin.substr(0, colon), setup.program};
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

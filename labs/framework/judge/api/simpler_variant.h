// simpler_variant.h: shrinking for directed tests, which make no choices.
#pragma once

#include "judge/api/graded_test.h"

#include <functional>
#include <optional>

namespace judge
{

// Runs scenario(false), which alone decides the verdict. When a wrong result is
// replayed for its report, also tries scenario(true), a variant with small
// numbers and no faults. That variant is reported if it fails in the same way.
inline void
RunWithSimplerVariant(Trial &t,
                      const std::function<void(bool is_simple)> &scenario)
{
    const auto run = [&](bool is_simple) -> std::optional<Violation> {
        t.Guards(Harm::None);
        try {
            scenario(is_simple);
        } catch (const Violation &violation) {
            return violation;
        }
        return std::nullopt;
    };
    const std::optional<Violation> graded = run(false);

    if (!graded)
        return;
    if (t.Tracing() && graded->kind == ViolationKind::Expectation) {
        const std::optional<Violation> simple = run(true);

        if (simple && simple->kind == graded->kind &&
            simple->harm == graded->harm &&
            simple->expected == graded->expected)
            throw *simple;
        (void)run(false); // the report shows the trace of the latest run
    }
    throw *graded;
}

} // namespace judge

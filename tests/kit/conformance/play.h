// play.h: one world in which a script is played, and what came of it.
#pragma once

#include "harness/scenario/stage.h"
#include "kit/conformance/script.h"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace judge
{

// What the clients of a script were told: one text for each action that has an
// answer, in order. When the world broke down, fewer, and why.
struct Transcript {
    std::vector<Result> told;
    std::string broke;
};

// Runs the script on the stage that `create` returns. `finish` runs after the last action, and
// throws a Violation if something failed that no client noticed.
Transcript Play(const Script &script, const std::function<Stage &()> &create,
                const std::function<void()> &finish);

// The same in the simulator, with isolated or direct nodes, whichever the program links. The
// seed decides how long messages take.
Transcript PlaySimulated(const Script &script, uint64_t seed);

// {"broke":"...","told":["..."]} in one line, and back. The second throws an
// InfraError for anything else.
std::string Encode(const Transcript &transcript);
Transcript Decode(const std::string &line);

} // namespace judge

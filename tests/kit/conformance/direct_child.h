// direct_child.h: runs a script on direct nodes. This needs a separate program,
// because code under test must never run in the judge's process.
#pragma once

#include "kit/conformance/script_runner.h"

namespace judge
{

// Runs the script in a child process. If the child prints no valid transcript,
// the result's `error` describes how it exited.
Transcript RunDirect(const Script &script, const std::string &program,
                     uint64_t seed);

} // namespace judge

// student_sloppy.h: test-side proxy for sloppy.h. The student's code runs in
// the host process.
#pragma once

#include "judge/api/graded_test.h"

extern "C" {
#include "dynamo/err.h"
#include "dynamo/sloppy.h"
}

#include <string>
#include <vector>

namespace judge
{

// Formats a list of targets. In "1, 4 for 2", node 4 is the fallback node for
// owner 2.
std::string ShowTargets(const std::vector<target> &targets);

// Calls sloppy_targets and sets *targets if the call succeeds. `null` selects
// the argument to pass as NULL: 0 for none, 1 for list, 2 for suspected, 3 for
// targets.
int SloppyTargets(Trial &t, const std::vector<node_id> &list,
                  const std::vector<bool> &suspected, size_t n,
                  std::vector<target> *targets, int null = 0);

} // namespace judge

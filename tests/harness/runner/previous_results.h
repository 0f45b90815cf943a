// previous_results.h: how tests ended when they ran last, and how long they took: a file of the
// folder --steps.
#pragma once

#include "harness/report/verdict.h"

#include <string>

namespace judge
{

class LastRun
{
  public:
    // Without those that are not written yet: they fail for no reason that anybody
    // waits to see again.
    static bool Failed(const std::string &test);

    // Milliseconds; 0 if it has not run yet.
    static long Ms(const std::string &test);

    // Remembers a verdict. Returns whether the test ended otherwise last time.
    static bool Note(const Verdict &verdict);
};

} // namespace judge

// previous_results.h: the result and duration of each test's most recent run,
// stored in a file in the --steps directory.
#pragma once

#include "runner/output/verdict.h"

#include <string>

namespace judge
{

class LastRun
{
  public:
    // Returns true if the test failed or reached a stub last time.
    static bool Failed(const std::string &test);

    // Returns the test's last duration in milliseconds, or 0 if it has never
    // run.
    static long Ms(const std::string &test);

    // Saves a verdict. Returns true if the result differs from the previous
    // one.
    static bool Update(const Verdict &verdict);

    // Discards the saved failure of a test that did not run, so that scripts do
    // not mistake it for a failure of this run.
    static void ForgetFailure(const std::string &test);
};

} // namespace judge

// failure_list.h: groups similar failures, and selects the one to show.
#pragma once

#include "runner/output/verdict.h"

#include <functional>
#include <string>
#include <vector>

namespace judge
{

class FailureList
{
  public:
    void Add(const Verdict &verdict);
    // Replaces the verdict of a listed test. Returns false for any other test.
    bool Replace(const Verdict &verdict);

    // Returns the first test that failed in the same way, or "" if no test did
    // so before this one.
    std::string FirstAlike(const Verdict &failure) const;
    // Returns the number of other tests that failed in the same way. Tests that
    // failed differently may still have the same cause.
    int CountAlike(const Verdict &failure) const;

    // Returns the most informative of the eligible failures in the earliest
    // step or part, or null if there is none: a memory error, then a crash or
    // hang, then a directed test, then a random run. Ties are broken by the
    // suggested order of work.
    const Verdict *
    Best(const std::function<bool(const Verdict &)> &is_eligible) const;

    const std::vector<Verdict> &All() const
    {
        return failures_;
    }

  private:
    std::vector<Verdict> failures_;
};

} // namespace judge

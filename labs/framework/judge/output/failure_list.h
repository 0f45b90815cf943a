// failure_list.h: groups failed tests by cause, and selects the one to show.
#pragma once

#include "judge/output/verdict.h"

#include <string>
#include <vector>

namespace judge
{

class FailureList
{
  public:
    // Returns the first test that failed for the same reason, or "" if this
    // failure has a new cause.
    std::string Add(const Verdict &verdict);

    // Returns the most informative failure, or null if there is none: the most
    // frequent memory error, then a crash or hang, then a directed test, then a
    // random run. Ties are broken by the suggested order of work.
    const Verdict *Best() const;

    // Returns a note such as "and 36 more like it; 2 other causes above" about
    // the failures besides Best(), or "" if there are none.
    std::string DescribeOthers() const;

  private:
    // Returns the number of other failures with the same cause.
    int CountAlike(const Verdict &failure) const;

    std::vector<Verdict> failures_;
    size_t causes_ = 0;
};

// Returns the first field of a failure's summary as a single line.
std::string Gist(const Verdict &verdict);

} // namespace judge

// score_summary.h: the points that are printed at the end of a run.
#pragma once

#include "harness/base/lab_file.h"
#include "harness/report/verdict.h"

#include <map>
#include <string>

namespace judge
{

class ScoreSummary
{
  public:
    void Add(const Verdict &verdict, const GradedTest &test);

    // Prints each part's points, and the rules of grader/results/score.py that
    // apply. It prints no final score, which depends on tests that did not run.
    void Print() const;

  private:
    struct Points {
        double earned = 0, available = 0;
    };

    std::map<std::string, Points> parts_;
    bool unsafe_ = false;
    int monitor_failures_ = 0; // failed tests that pass without monitors
};

} // namespace judge

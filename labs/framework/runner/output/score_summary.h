// score_summary.h: the table of parts that is printed at the end of a run.
#pragma once

#include "judge/support/lab_file.h"
#include "runner/output/verdict.h"

#include <map>
#include <set>
#include <string>

namespace judge
{

// Returns the name of a test's part, padded to the width of the longest name.
std::string PartColumn(const std::string &id);

class ScoreSummary
{
  public:
    void Add(const Verdict &verdict, const GradedTest &test);

    // Prints how many tests of each part pass. In a class, also prints what the
    // part is worth, and the rules of grader/results/score.py that apply. It
    // prints no score, which depends on tests that did not run. Side trips in
    // which every test reached a stub are listed only if `with_side_trips`.
    void Print(bool with_side_trips) const;

  private:
    struct Counts {
        int passed = 0, stubs = 0, ran = 0, selected = 0;
    };

    // Returns the counts of a part, which are 0 if none of its tests ran.
    Counts CountsOf(const Part &part) const;
    // Returns the number of the part's tests that this judge contains.
    int Available(const Part &part) const;
    void PrintPart(const Part &part) const;
    void PrintGradingRules() const;

    std::map<std::string, Counts> parts_;
    std::set<std::string> suites_; // "public" or "hidden"
    bool unsafe_ = false, has_minor_error_ = false;
    int monitor_failures_ = 0; // tests that a monitor stopped
};

} // namespace judge

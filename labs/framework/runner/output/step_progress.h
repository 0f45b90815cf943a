// step_progress.h: tracks how far a student has come in the handout's steps.
#pragma once

#include "judge/support/lab_file.h"
#include "runner/output/verdict.h"

#include <map>
#include <string>
#include <vector>

namespace judge
{

class StepProgress
{
  public:
    void Add(const Verdict &verdict);

    // Returns whether an earlier test of the same part has reached a stub.
    bool FollowsStub(const GradedTest &test) const;
    // Returns whether the student has evidently not got to this test yet: it
    // follows a stub, and a test of its own step has reached a stub too.
    bool IsUnwritten(const GradedTest &test) const;

    // Returns a sentence such as "Steps 1 to 4 of 8 pass.", or "" if the run
    // had no test that belongs to a step.
    std::string Describe() const;

  private:
    std::vector<GradedTest> stub_tests_;
    std::map<size_t, bool> passes_; // by step number
};

} // namespace judge

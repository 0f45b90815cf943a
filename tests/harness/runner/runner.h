// runner.h: one graded test and its verdict.
#pragma once

#include "harness/api/graded_test.h"
#include "harness/report/verdict_printer.h"

namespace judge
{

Verdict Judged(const TrialInfo &info, TrialBody body);

} // namespace judge

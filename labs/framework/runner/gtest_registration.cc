// gtest_registration.cc: registers graded tests with GoogleTest.
#include "judge/api/graded_test.h"
#include "judge/support/options.h"
#include "runner/gtest_report.h"
#include "runner/output/verdict_printer.h"
#include "runner/runner.h"
#include "runner/workers.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

void RunAndRecord(const TrialInfo &info, TrialBody body)
{
    if (ReplayVerdict(std::string(info.suite) + "." + info.name) ||
        DeferToWorkers(info, body))
        return;
    if (TheOptions().explore) {
        RunAsExplorer(info, body);
        return;
    }
    if (IsRunStopped()) {
        RecordSkipped(info);
        return;
    }
    const Verdict verdict = RunGradedTest(info, body);

    RecordOrExit(verdict);
    // The report is already printed, so GoogleTest only needs the outcome.
    if (CountsAsFailure(verdict))
        ADD_FAILURE() << verdict.KindText();
}

class GoogleTest : public testing::Test
{
  public:
    GoogleTest(const TrialInfo &info, TrialBody body) : info_(info), body_(body)
    {
    }

  private:
    void TestBody() override
    {
        RunAndRecord(info_, body_);
    }

    TrialInfo info_;
    TrialBody body_;
};

} // namespace

bool RegisterGradedTest(const TrialInfo &info, TrialBody body, const char *file,
                        int line)
{
    testing::RegisterTest(
        info.suite, info.name, nullptr, nullptr, file, line,
        [=]() -> testing::Test * { return new GoogleTest(info, body); });
    return true;
}

} // namespace judge

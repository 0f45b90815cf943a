// gtest_registration.cc: graded tests as GoogleTest knows them.
#include "harness/api/graded_test.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

class GoogleTest : public testing::Test
{
  public:
    GoogleTest(const TrialInfo &info, TrialBody body) : info_(info), body_(body)
    {
    }

  private:
    void TestBody() override
    {
        RunGraded(info_, body_);
    }

    TrialInfo info_;
    TrialBody body_;
};

} // namespace

bool TellGoogleTest(const TrialInfo &info, TrialBody body, const char *file,
                    int line)
{
    testing::RegisterTest(
        info.suite, info.name, nullptr, nullptr, file, line,
        [=]() -> testing::Test * { return new GoogleTest(info, body); });
    return true;
}

} // namespace judge

// await_test.cc: tests the timeouts of real clusters.
#include "harness/cluster/await.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

TEST(AwaitTest, TimesOut)
{
    const auto never = [] { return false; };

    EXPECT_THROW(Await("", never, std::chrono::milliseconds(20)), InfraError);
}

TEST(AwaitTest, DoesNotCountASuspension)
{
    int calls = 0;
    const auto stalls_once = [&] {
        if (++calls == 1)
            poll(nullptr, 0, 1200);
        return calls > 1;
    };

    EXPECT_NO_THROW(Await("", stalls_once, std::chrono::milliseconds(1100)));
}

} // namespace
} // namespace judge

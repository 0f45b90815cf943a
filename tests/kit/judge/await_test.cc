// await_test.cc: tests the timeouts of real clusters.
#include "cluster/await.h"

#include <gtest/gtest.h>
#include <thread>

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
    // Await reads its clock once after the stall, and that reading advances by
    // exactly one second, however slow the machine is.
    const auto stalls_once = [&] {
        if (++calls == 1)
            std::this_thread::sleep_for(std::chrono::milliseconds(1200));
        return calls > 1;
    };

    EXPECT_NO_THROW(Await("", stalls_once, std::chrono::milliseconds(1100)));
}

} // namespace
} // namespace judge

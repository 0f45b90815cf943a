// overload_test.cc: tests the runtime's overload controls with a fake clock.
extern "C" {
#include "runtime/budget.h"
#include "runtime/retry_filter.h"
#include "runtime/uploads.h"
}

#include <gtest/gtest.h>
#include <vector>

namespace
{

class NodeBudget : public testing::Test
{
  protected:
    NodeBudget()
    {
        budget_init(&budget_);
    }

    // Starts as many requests as possible, and returns how many were started.
    uint64_t Fill()
    {
        const uint64_t before = started_;

        while (budget_available(&budget_))
            budget_acquire(&budget_, ++started_, 1000);
        return started_ - before;
    }

    void FinishAll(bool succeeded)
    {
        while (finished_ < started_)
            budget_release(&budget_, ++finished_, succeeded);
    }

    budget budget_;
    uint64_t started_ = 0, finished_ = 0;
};

TEST_F(NodeBudget, GrowsOnlyUnderSustainedLoad)
{
    for (const uint64_t expected : {32u, 64u, 128u, 128u}) {
        EXPECT_EQ(expected, Fill());
        FinishAll(true);
    }
    budget_trim(&budget_);
    EXPECT_EQ(32u, Fill());
}

TEST_F(NodeBudget, LimitsLargeValuesUntilSmallRequestsSucceed)
{
    budget_observe(&budget_, 1 << 20, 1000);
    EXPECT_EQ(4u, Fill());
    FinishAll(false);
    EXPECT_EQ(4u, Fill());
    FinishAll(true);
    EXPECT_GT(Fill(), 4u);
}

TEST_F(NodeBudget, ExpiresStuckRequestsLaterUnderLoad)
{
    Fill();
    budget_observe(&budget_, 1 << 20, 1400);
    budget_expire(&budget_, 1500);
    EXPECT_FALSE(budget_available(&budget_));
    budget_expire(&budget_, 2400);
    EXPECT_TRUE(budget_available(&budget_));
}

TEST(Uploads, PassSlotsOnInOrderOfArrival)
{
    uploads all{};
    std::vector<upload> each(19);

    for (upload &one : each)
        upload_begin(&all, &one, 0);
    upload_end(&all, &each[16], 0);
    upload_expire(&all, &each[0], 499);
    EXPECT_EQ(UPLOAD_PAUSED, each[17].state);
    upload_expire(&all, &each[0], 500);
    EXPECT_EQ(UPLOAD_ACTIVE, each[17].state);
    upload_end(&all, &each[0], 500);
    EXPECT_EQ(UPLOAD_PAUSED, each[18].state);
    upload_end(&all, &each[1], 500);
    EXPECT_EQ(UPLOAD_ACTIVE, each[18].state);
}

TEST(RetryFilter, DropsOnlyRapidRetriesOfLargeMessages)
{
    retry_filter filter{};
    std::vector<uint8_t> bytes(1 << 20);
    const slice large = {bytes.data(), bytes.size()},
                small = {bytes.data(), 99};

    EXPECT_TRUE(retry_filter_admit(&filter, small, 0));
    EXPECT_TRUE(retry_filter_admit(&filter, small, 0));
    EXPECT_TRUE(retry_filter_admit(&filter, large, 0));
    EXPECT_FALSE(retry_filter_admit(&filter, large, 499));
    EXPECT_TRUE(retry_filter_admit(&filter, large, 500));
    bytes[3]++;
    EXPECT_TRUE(retry_filter_admit(&filter, large, 500));
}

} // namespace

// timers_test.cc: tests timers of 0 ms that are set by a timer's callback.
#include <functional>
#include <gtest/gtest.h>
#include <vector>

extern "C" {
#include "runtime/timers.h"
}

namespace judge
{
namespace
{

// The parameter selects the system clock (0) or a stepped clock.
class ZeroTimers : public testing::TestWithParam<uint64_t>
{
  protected:
    ZeroTimers()
    {
        uv_loop_init(&loop_);
        timers_ = timers_open(
            &loop_, GetParam(),
            [](void *owner, timer_id id, int, uint64_t) {
                auto *test = static_cast<ZeroTimers *>(owner);

                test->fired_.push_back(id);
                test->on_timer_(id);
            },
            this);
        Set(1);
    }

    ~ZeroTimers() override
    {
        timers_close(timers_);
        uv_run(&loop_, UV_RUN_DEFAULT);
        EXPECT_EQ(uv_loop_close(&loop_), 0);
    }

    void Set(timer_id id)
    {
        EXPECT_EQ(timers_set(timers_, id, 0, 0, 0), 0);
    }

    uv_loop_t loop_;
    timers *timers_;
    std::function<void(timer_id)> on_timer_;
    std::vector<timer_id> fired_;
};

TEST_P(ZeroTimers, AChainDoesNotBlockTheLoop)
{
    on_timer_ = [&](timer_id id) {
        if (id < 100)
            Set(id + 1);
    };
    for (int i = 0; i < 10; i++)
        uv_run(&loop_, UV_RUN_NOWAIT);
    EXPECT_GE(fired_.size(), 10u);
    EXPECT_LE(fired_.size(), 20u); // some versions run timers twice per call
}

TEST_P(ZeroTimers, FireInOrderUnlessCancelled)
{
    on_timer_ = [&](timer_id id) {
        if (id != 1)
            return;
        for (const timer_id next : {2, 3, 4})
            Set(next);
        timers_cancel(timers_, 3);
        Set(5);
    };
    uv_run(&loop_, UV_RUN_DEFAULT);
    EXPECT_EQ(fired_, (std::vector<timer_id>{1, 2, 4, 5}));
}

INSTANTIATE_TEST_SUITE_P(Clocks, ZeroTimers, testing::Values(0, 1000));

} // namespace
} // namespace judge

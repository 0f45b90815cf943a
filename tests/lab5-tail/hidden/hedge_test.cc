// hedge_test.cc: hidden graded tests for hedge.h.
#include "lab5-tail/hedge_model.h"

namespace judge
{
namespace
{

// ---- Part D ----

GRADED_TEST(Hedge, HandlesMaximumValues,
            "Times, replica IDs, delays and budgets may be as large as "
            "hedge.h allows.")
{
    const uint64_t late = (uint64_t{1} << 63) - 1 - HEDGE_US_MAX;
    CheckedHedge hedge(t, {/*per_million=*/1000000, /*first_us=*/HEDGE_US_MAX,
                           /*budget=*/1000});
    std::vector<uint32_t> all;

    for (uint32_t i = 0; i < HEDGE_REPLICAS_MAX; i++)
        all.push_back(UINT32_MAX - i);
    hedge.Begin(/*now_us=*/0, {0, UINT32_MAX});
    hedge.Begin(late, all);
    hedge.Next();
    hedge.AskAll(late);
    hedge.Next();
    hedge.AskAll(late + HEDGE_US_MAX - 1);
    hedge.AskAll(late + HEDGE_US_MAX);
    hedge.Answer(/*read=*/1, UINT32_MAX - 1, late + HEDGE_US_MAX);
    hedge.Answer(/*read=*/0, UINT32_MAX, late + HEDGE_US_MAX);
    hedge.ExpectCoordinator(UINT32_MAX);
    hedge.Answer(/*read=*/0, /*replica=*/0, late + HEDGE_US_MAX);
    hedge.ExpectLatency();
    hedge.ExpectFirst();
}

GRADED_TEST(
    Hedge, HandlesZeroDelayAndZeroBudget,
    "With a delay of 0, a read queries both replicas immediately. With a "
    "budget of 0, only the initial credit may be spent.")
{
    CheckedHedge immediate(
        t, {/*per_million=*/0, /*first_us=*/0, /*budget=*/1000});
    CheckedHedge never(t, {/*per_million=*/0, /*first_us=*/0, /*budget=*/0});

    for (uint64_t i = 0; i < 12; i++) {
        immediate.Begin(10 * i, {1, 2});
        immediate.AskAll(10 * i);
        never.Begin(10 * i, {1, 2});
        never.Next();
        never.AskAll(10 * i + 5);
    }
    immediate.Next();
}

GRADED_TEST(
    Hedge, HandlesManyConcurrentReads,
    "A hedge object can track a thousand concurrent reads, each identified "
    "by its number.")
{
    CheckedHedge hedge(
        t, {/*per_million=*/950000, /*first_us=*/5000, /*budget=*/500});

    for (uint64_t i = 0; i < 1000; i++)
        hedge.Begin(i, {1, 2});
    hedge.AskAll(5400);
    for (uint64_t i = 0; i < 1000; i += 3)
        hedge.Answer(i, /*replica=*/1, 5500 + i);
    hedge.AskAll(7000);
    for (uint64_t i = 0; i < 1000; i += 5)
        hedge.GiveUp(999 - i, /*now_us=*/8000);
    hedge.Next();
    hedge.ExpectLatency();
    hedge.ExpectFirst();
}

} // namespace
} // namespace judge

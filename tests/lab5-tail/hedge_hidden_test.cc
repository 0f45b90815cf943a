// hedge_hidden_test.cc: hidden graded tests for hedge.h.
#include "lab5-tail/hedge_model.h"

namespace judge
{
namespace
{

// ---- Part D ----

const uint32_t kBudget = 1000; // one hedged request per read

GRADED_TEST(Hedge, KnowsTheLargestNumbers,
            "Times, replica IDs, delays and budgets may be as large as "
            "hedge.h allows.")
{
    const uint64_t late = (uint64_t{1} << 63) - 1 - HEDGE_US_MAX;
    HedgeTwin hedge(t, {1000000, HEDGE_US_MAX, 1000});
    std::vector<uint32_t> all;

    for (uint32_t i = 0; i < HEDGE_REPLICAS_MAX; i++)
        all.push_back(UINT32_MAX - i);
    hedge.Begin(0, {0, UINT32_MAX});
    hedge.Begin(late, all);
    hedge.Next();
    hedge.AskAll(late);
    hedge.Next();
    hedge.AskAll(late + HEDGE_US_MAX - 1);
    hedge.AskAll(late + HEDGE_US_MAX);
    hedge.Answer(1, UINT32_MAX - 1, late + HEDGE_US_MAX);
    hedge.Coordinator();
    hedge.Answer(0, UINT32_MAX, late + HEDGE_US_MAX);
    hedge.Coordinator();
    hedge.Answer(0, 0, late + HEDGE_US_MAX);
    hedge.ExpectLatency();
    hedge.ExpectFirst();
    // HEDGE_US_MAX limits first_us, but not a delay that was learned.
    const uint64_t hours = uint64_t{1} << 33;
    HedgeTwin slow(t, {500000, 10, 1000});
    for (uint64_t read = 0; read < HEDGE_LEARNED; read++)
        slow.Begin(0, {1});
    for (uint64_t read = 0; read < HEDGE_LEARNED; read++)
        slow.GiveUp(read, hours);
    slow.Begin(hours, {1, 2});
    slow.Next();
    slow.Answer(HEDGE_LEARNED + (uint64_t{1} << 32), 1, hours);
    slow.ExpectLatency();
}

GRADED_TEST(
    Hedge, MayAskAtOnceOrNever,
    "With a delay of 0, a read queries both replicas immediately. With a "
    "budget of 0, no hedged request is ever sent.")
{
    HedgeTwin immediate(t, {0, 0, 1000});
    HedgeTwin never(t, {0, 0, 0});

    for (uint64_t i = 0; i < 3; i++) {
        immediate.Begin(10 * i, {1, 2});
        immediate.AskAll(10 * i);
        never.Begin(10 * i, {1, 2});
        never.Next();
        never.AskAll(10 * i + 5);
    }
    immediate.Next();
}

GRADED_TEST(
    Hedge, HasAnyNumberOfReadsUnderWay,
    "A hedge object can track a thousand concurrent reads, each identified "
    "by its number.")
{
    HedgeTwin hedge(t, {950000, 5000, 500});

    for (uint64_t i = 0; i < 1000; i++)
        hedge.Begin(i, {1, 2});
    hedge.AskAll(5400);
    for (uint64_t i = 0; i < 1000; i += 3)
        hedge.Answer(i, 1, 5500 + i);
    hedge.AskAll(7000);
    for (uint64_t i = 0; i < 1000; i += 5)
        hedge.GiveUp(999 - i, 8000);
    hedge.Next();
    hedge.ExpectLatency();
    hedge.ExpectFirst();
}

// Each delay is fixed when its read starts, so the delay of a later read may
// expire first.
GRADED_PROPERTY(
    HedgeDelay, MayBeShorterForALaterRead, 12,
    "A read keeps the delay that it started with, even if later samples "
    "change the percentile.")
{
    HedgeTwin hedge(t, {static_cast<uint32_t>(t.Between(300000, 1000000)),
                        t.Choose(3000), kBudget});
    uint64_t now = 0;

    for (uint64_t i = 0; i < HEDGE_LEARNED; i++) {
        const uint64_t read = hedge.Begin(now, {1, 2});
        hedge.Answer(read, 1, now += t.Between(1, 2000));
    }
    now += 2000;
    for (uint64_t i = t.Between(2, 12); i > 0; i--) {
        hedge.Begin(now, {1, 2});
        std::vector<uint64_t> reads;
        for (uint64_t more = t.Choose(40); more > 0; more--)
            reads.push_back(hedge.Begin(now, {2, 1}));
        for (const uint64_t read : reads)
            hedge.Answer(read, 2, now += t.Choose(3));
        now += t.Choose(100) + 50;
        hedge.Next();
        hedge.AskAll(now);
    }
    hedge.AskAll(now + 1000);
    hedge.AskAll(now + 4000);
}

} // namespace
} // namespace judge

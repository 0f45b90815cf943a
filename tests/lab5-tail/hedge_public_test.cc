// hedge_public_test.cc: public graded tests for hedge.h.
#include "harness/api/contract_checks.h"
#include "lab5-tail/hedge_model.h"

#include <algorithm>
#include <numeric>
#include <random>

namespace judge
{
namespace
{

// ---- Part D ----

const uint32_t kFullBudget = 1000; // one hedged request per read

GRADED_TEST(Hedge, AsksASecondReplicaAfterTheDelay,
            "If a read has received no reply when its delay expires, it "
            "queries its second replica exactly once. If it has received a "
            "reply, it sends no hedged request.")
{
    HedgeTwin hedge(t, {950000, 500, kFullBudget});

    hedge.Next();
    hedge.Begin(100, {4, 7, 9});
    hedge.Next();
    for (const uint64_t now : {100, 599, 600, 601, 5000})
        hedge.AskAll(now);
    hedge.Next();
    hedge.Begin(6000, {7, 4});
    hedge.Answer(1, 7, 6400);
    hedge.Next();
    hedge.AskAll(6500);
    hedge.Begin(7000, {3});
    hedge.Next();
    hedge.AskAll(9000);
    hedge.Answer(0, 7, 9100);
    hedge.Answer(0, 4, 9200);
    hedge.Answer(2, 3, 9300);
}

GRADED_TEST(Hedge, AsksFirstForTheReadWhoseDelayWasOverFirst,
            "If several reads are eligible for a hedged request, the read "
            "whose delay expired first is chosen. Ties go to the lowest read "
            "number.")
{
    HedgeTwin hedge(t, {500000, 1000, kFullBudget});
    uint64_t slow = 0;

    for (const uint64_t now : {0, 10, 20, 20})
        hedge.Begin(now, {1, 2});
    hedge.Answer(1, 1, 900);
    hedge.AskAll(1010);
    hedge.AskAll(4000);
    // Start one more read with the initial delay, and then bring the median
    // down to 30 us. A read that starts later then becomes eligible first.
    slow = hedge.Begin(5000, {1, 2});
    std::vector<uint64_t> reads;
    for (uint64_t i = 0; i < HEDGE_LEARNED; i++)
        reads.push_back(hedge.Begin(5000, {3, 1}));
    for (const uint64_t read : reads)
        hedge.Answer(read, 3, 5030);
    hedge.Begin(5100, {2, 3});
    hedge.Next();
    hedge.AskAll(7000);
    hedge.Answer(slow, 1, 7010);
}

GRADED_TEST(HedgeBudget, IsWhatReadsHaveSaved,
            "Each read adds `budget` to the credit, and each hedged request "
            "costs 1,000.")
{
    HedgeTwin hedge(t, {950000, 10, 300});

    for (uint64_t i = 0; i < 9; i++) {
        // Reads without a second replica add credit too.
        if (i % 3 == 1)
            hedge.Begin(100 * i, {1});
        else
            hedge.Begin(100 * i, {1, 2});
        hedge.Next();
        hedge.AskAll(100 * i + 50);
    }
    hedge.Next();
}

GRADED_TEST(HedgeBudget, IsNotSavedForEver,
            "The credit is capped at ten hedged requests, so that a long "
            "quiet period is not followed by a flood of hedged requests when "
            "all replicas slow down.")
{
    HedgeTwin hedge(t, {950000, 10, 700});

    for (uint64_t i = 0; i < 20; i++) {
        const uint64_t read = hedge.Begin(100 * i, {1, 2});
        hedge.Answer(read, 1, 100 * i + 5);
    }
    for (uint64_t i = 20; i < 40; i++)
        hedge.Begin(100 * i, {1, 2});
    hedge.AskAll(5000);
    hedge.Next();
    // Check that no fractional credit above the cap was saved either.
    hedge.Begin(6000, {1, 2});
    hedge.AskAll(7000);
}

GRADED_TEST(HedgeDelay, IsWhatMostFirstRequestsTook,
            "Once hedge_first has HEDGE_LEARNED samples, a read's delay is "
            "the configured percentile of hedge_first at the time the read "
            "starts.")
{
    HedgeTwin hedge(t, {900000, 7777, kFullBudget});
    uint64_t now = 0;

    for (uint64_t i = 1; i <= HEDGE_LEARNED; i++) {
        const uint64_t read = hedge.Begin(now, {1, 2});

        if (i >= HEDGE_LEARNED - 1)
            hedge.Next();
        now += 20 * i;
        hedge.Answer(read, 1, now);
    }
    // Each read uses the delay that applied when it started.
    hedge.Begin(now, {1, 2});
    hedge.Next();
    std::vector<uint64_t> reads;
    for (int i = 0; i < 60; i++)
        reads.push_back(hedge.Begin(now, {2, 1}));
    for (const uint64_t read : reads)
        hedge.Answer(read, 2, now + 3);
    hedge.Begin(now + 3, {1, 2});
    hedge.Next();
    // Only one of the two reads is due, although both have waited about equally
    // long.
    hedge.AskAll(*hedge.model.Next());
    hedge.AskAll(now + 4000);
}

GRADED_TEST(HedgeDelay, LearnsFromFirstRequestsAlone,
            "A fast hedged request does not shorten later delays. Delays are "
            "based on the first replica's latency, even if another replica "
            "replied earlier.")
{
    HedgeTwin hedge(t, {500000, 100, kFullBudget});
    uint64_t now = 0;

    for (uint64_t i = 0; i < HEDGE_LEARNED; i++) {
        const uint64_t read = hedge.Begin(now, {1, 2});

        hedge.AskAll(now + 100);
        hedge.Answer(read, 2, now + 110);
        hedge.Answer(read, 1, now + 900 + i);
        now += 2000;
    }
    hedge.Begin(now, {1, 2});
    hedge.Next();
    hedge.ExpectFirst();
    hedge.ExpectLatency();
}

GRADED_TEST(HedgeAnswers, OfWhoeverIsFirstAreTheReads,
            "hedge_latency measures the time until a read's first reply from "
            "any replica. hedge_first measures the time until the reply from "
            "its first replica.")
{
    HedgeTwin hedge(t, {950000, 50, kFullBudget});

    hedge.Begin(0, {5, 6});
    hedge.AskAll(60);
    hedge.Answer(0, 6, 80);
    hedge.ExpectLatency();
    hedge.ExpectFirst();
    hedge.Answer(0, 5, 300);
    hedge.Begin(1000, {6, 5});
    hedge.AskAll(1070);
    hedge.Answer(1, 6, 1090);
    hedge.Answer(1, 5, 1500);
    hedge.ExpectLatency();
    hedge.ExpectFirst();
}

GRADED_TEST(HedgeAnswers, AreOfReadsThatAreUnderWay,
            "hedge_answered returns DYN_ENOENT if the replica was not "
            "queried, the replica has already replied, or the read is not in "
            "progress.")
{
    HedgeTwin hedge(t, {950000, 50, kFullBudget});

    hedge.Begin(0, {5, 6});
    hedge.Answer(0, 6, 10); // replica 6 has not been queried yet
    hedge.Answer(0, 7, 10);
    hedge.Answer(1, 5, 10); // read 1 has not started
    hedge.AskAll(50);
    hedge.Answer(0, 5, 60);
    hedge.Answer(0, 5, 61);
    hedge.Answer(0, 6, 70);
    hedge.Answer(0, 6, 71);
    hedge.Begin(100, {0});
    hedge.Answer(1, 5, 110);
    hedge.Answer(1, 0, 120);
    hedge.Answer(1, 0, 121);
    hedge.GiveUp(1, 130);
    hedge.GiveUp(9, 130);
    hedge.Begin(200, {5, 6});
    hedge.Answer(2, 5, 210);
    hedge.GiveUp(2, 220);
    hedge.ExpectLatency();
    hedge.ExpectFirst();
}

// The delay is the highest sample here, so each new sample changes it. Catches
// an implementation that caches the delay and misses one source of samples.
void ExpectEverySampleChangesTheDelay(Trial &t)
{
    HedgeTwin hedge(t, {1000000, 50, kFullBudget});
    uint64_t now = 0, read = 0;

    for (; read < HEDGE_LEARNED; read++) {
        hedge.Begin(now, {1, 2});
        hedge.Answer(read, 1, now += 10);
    }
    for (uint64_t round = 1; round <= 7; round++, read++) {
        hedge.Begin(now, {1, 2});
        hedge.Next();
        hedge.AskAll(now += 100 * round);
        // Alternate between an abandoned read, a late reply and a first reply.
        if (round % 3 == 2)
            hedge.Answer(read, 2, now);
        if (round % 3 == 1)
            hedge.GiveUp(read, now);
        else
            hedge.Answer(read, 1, now);
    }
}

GRADED_TEST(HedgeAnswers, ThatNeverComeCountAsWell,
            "An abandoned read is recorded with the time spent waiting. "
            "Otherwise, a replica that never replies would appear fast.")
{
    HedgeTwin hedge(t, {950000, 50, kFullBudget});

    for (int i = 0; i < 3; i++)
        hedge.Begin(0, {1, 2});
    hedge.AskAll(50);
    hedge.Answer(1, 2, 70);
    hedge.Answer(2, 1, 90);
    for (uint64_t read = 0; read < 3; read++)
        hedge.GiveUp(read, 4000 + read);
    hedge.Coordinator();
    hedge.Answer(0, 1, 5000);
    hedge.GiveUp(0, 5000);
    hedge.Next();
    hedge.ExpectLatency();
    hedge.ExpectFirst();
    ExpectEverySampleChangesTheDelay(t);
}

// The caller calls hedge_coordinator after each first reply and saves the
// result in that read's context. Catches an implementation that returns a
// different replica, which may lack the value that was read or may not hold the
// key at all.
GRADED_TEST(HedgeCoordinator, IsWhoAnsweredTheLastReadFirst,
            "hedge_coordinator returns the replica that replied first to the "
            "latest answered read. That replica should coordinate the "
            "following write.")
{
    HedgeTwin hedge(t, {950000, 50, kFullBudget});

    hedge.Coordinator();
    hedge.Begin(0, {5, 6});
    hedge.Begin(1, {7, 5});
    hedge.Coordinator();
    hedge.AskAll(60);
    hedge.Answer(1, 7, 70);
    hedge.Coordinator();
    hedge.Answer(0, 6, 75);
    hedge.Coordinator();
    // These replies are more recent, but neither is the first reply to its
    // read.
    hedge.Answer(1, 5, 80);
    hedge.Coordinator();
    hedge.Answer(0, 5, 95);
    hedge.Coordinator();
    hedge.Begin(100, {0, 1});
    hedge.Answer(2, 0, 110);
    hedge.Coordinator();
    // Concurrently read two keys that have no replica in common.
    hedge.Begin(200, {1, 2, 3});
    hedge.Begin(200, {7, 8, 9});
    hedge.Answer(3, 1, 210);
    hedge.Coordinator();
    hedge.Answer(4, 7, 220);
    hedge.Coordinator();
}

// One request in a hundred hits a replica that stalls for 200 ms.
GRADED_TEST(HedgeTail, IsCutToAFifthByOneRequestInTwenty,
            "If replicas stall occasionally, hedging cuts the 99.9th "
            "percentile latency by a factor of five, at the cost of 5 % more "
            "requests.")
{
    std::mt19937_64 rng(5);
    const Workload workload = {
        3000, 1000, [&rng](uint64_t, uint32_t, uint64_t) {
            const uint64_t stall_us = rng() % 100 == 0 ? 200000 : 0;
            return 1000 + rng() % 2000 + stall_us;
        }};
    StudentHedge hedge(t, {950000, 3000, 50});
    const WorkloadResult without = SimulateReads(t, nullptr, workload);
    const WorkloadResult with = SimulateReads(t, &hedge, workload);
    const uint64_t slow = without.Percentile(999000),
                   quick = with.Percentile(999000);

    t.Expect(with.hedges * 20 <= workload.reads,
             "at most " + std::to_string(workload.reads / 20) +
                 " hedged requests for " + std::to_string(workload.reads) +
                 " reads",
             std::to_string(with.hedges));
    t.Expect(quick * 5 <= slow,
             "a 99.9th percentile latency of at most " +
                 std::to_string(slow / 5) + " us, which is a fifth of the " +
                 std::to_string(slow) + " us measured without hedging",
             std::to_string(quick) + " us, with " +
                 std::to_string(with.hedges) + " hedged requests");
}

// The replicas are overloaded, so each extra request delays all later requests.
GRADED_TEST(HedgeTail, IsNotFedByItself,
            "If replicas are slow because they are overloaded, hedged "
            "requests stay within their budget.")
{
    std::mt19937_64 rng(6);
    // The time at which each replica's queue becomes empty.
    std::vector<uint64_t> free_us(3, 0);
    const Workload workload = {
        2000, 1000, [&](uint64_t, uint32_t replica, uint64_t now_us) {
            uint64_t &free = free_us[replica];

            free = std::max(free, now_us) + 2500 + rng() % 1200;
            return free - now_us;
        }};
    StudentHedge hedge(t, {950000, 3000, 50});
    const WorkloadResult with = SimulateReads(t, &hedge, workload);

    t.Expect(with.hedges * 20 <= workload.reads,
             "at most " + std::to_string(workload.reads / 20) +
                 " hedged requests for " + std::to_string(workload.reads) +
                 " reads",
             std::to_string(with.hedges));
    t.Expect(with.hedges > 0, "at least one hedged request", "none");
}

// Brings hedge_first to just below HEDGE_LEARNED samples, and returns the
// number of reads. The last two reads get a reply only from their second
// replica, so hedge_latency has more samples than hedge_first.
uint64_t AlmostLearn(Trial &t, HedgeTwin &hedge, uint64_t *now)
{
    const uint64_t reads = HEDGE_LEARNED - t.Choose(3), step = t.Choose(4);

    for (uint64_t read = 0; read < reads; read++)
        hedge.Begin(*now, {0, 1});
    for (uint64_t read = 0; read + 2 < reads; read++)
        if (read % 10 == 0)
            hedge.GiveUp(read, *now += step);
        else
            hedge.Answer(read, 0, *now += step);
    hedge.AskAll(*now += hedge.config.first_us);
    hedge.Answer(reads - 2, 1, *now);
    hedge.Answer(reads - 1, 1, *now);
    return reads;
}

GRADED_PROPERTY(Hedge, IsRightWhateverHappens, 50,
                "For any sequence of started, answered and abandoned reads, "
                "hedged requests are sent exactly when hedge.h specifies.")
{
    const uint32_t shares[] = {500000, 0, 1000000, 950000, 123456};
    HedgeTwin hedge(t, {shares[t.Choose(5)], t.Choose(300),
                        static_cast<uint32_t>(1000 - t.Choose(900))});
    uint64_t now = t.Choose(1000);
    uint64_t reads = t.Choose(4) == 3 ? AlmostLearn(t, hedge, &now) : 0;

    for (uint64_t steps = t.Choose(70); steps > 0; steps--) {
        // Choose one of the latest reads, or the one that has not started yet.
        const uint64_t read =
            reads - t.Choose(std::min<uint64_t>(reads, 5) + 1);
        const auto replica = static_cast<uint32_t>(t.Choose(3));

        switch (t.Choose(10)) {
        case 0:
        case 1: {
            std::vector<uint32_t> replicas = {replica, (replica + 1) % 3,
                                              (replica + 2) % 3};

            replicas.resize(3 - t.Choose(5) / 2);
            hedge.Begin(now, replicas);
            reads++;
            break;
        }
        case 2:
        case 3:
        case 4:
        case 5:
            hedge.Answer(read, replica, now);
            hedge.Coordinator();
            break;
        case 6:
            hedge.Due(now);
            break;
        case 7:
            // Call hedge_due just before or exactly at the next due time.
            now = std::max(now + 1,
                           hedge.model.Next().value_or(0) + 1 - t.Choose(2)) -
                  1;
            hedge.AskAll(now);
            break;
        case 8:
            if (t.Choose(2) == 1) {
                hedge.GiveUp(read, now);
                hedge.Coordinator();
            }
            break;
        default:
            now += t.Choose(200);
        }
        hedge.Next();
    }
    hedge.ExpectLatency();
    hedge.ExpectFirst();
}

GRADED_TEST(HedgeInput, IsRefusedOutOfRange,
            "NULL pointers and out-of-range values are rejected with "
            "DYN_EINVAL and change nothing.")
{
    std::vector<uint32_t> many(HEDGE_REPLICAS_MAX + 1);
    uint64_t read;

    std::iota(many.begin(), many.end(), 1);
    for (const hedge_config &config :
         {hedge_config{1000001, 1, 1}, hedge_config{1, HEDGE_US_MAX + 1, 1},
          hedge_config{1, 1, 1001}})
        t.ExpectCode(DYN_EINVAL, StudentHedge::Open(t, config), "hedge_open");
    HedgeTwin hedge(t, {950000, 50, 300});
    for (const std::vector<uint32_t> &replicas :
         {std::vector<uint32_t>{}, std::vector<uint32_t>{3, 3},
          std::vector<uint32_t>{3, 3, 4}, many})
        t.ExpectCode(DYN_EINVAL, hedge.seen.Begin(0, replicas, &read),
                     "hedge_begin");
    // The rejected calls must not have used up a read number or added credit.
    hedge.Begin(10, {1, 2, 2, 1});
    hedge.Next();
    hedge.Answer(0, 1, 20);
    hedge.Begin(30, {1, 2, 1});
    hedge.Begin(30, {1, 2});
    hedge.Next();
    ExpectHedgeNullsRefused(t);
}

} // namespace
} // namespace judge

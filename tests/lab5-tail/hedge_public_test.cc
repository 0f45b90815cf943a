// hedge_public_test.cc: public graded tests for hedge.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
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

GRADED_TEST(Hedge, SendsHedgedRequestAfterDelay,
            "If a read has received no reply when its delay expires, it "
            "queries another replica exactly once. If it has received a "
            "reply, it sends no hedged request.")
{
    CheckedHedge hedge(t,
                       {/*per_million=*/950000, /*first_us=*/500, kFullBudget});

    hedge.Next();
    hedge.Begin(/*now_us=*/100, {4, 7, 9});
    hedge.Next();
    for (const uint64_t now : {100, 599, 600, 601, 5000})
        hedge.AskAll(now);
    hedge.Next();
    hedge.Begin(/*now_us=*/6000, {7, 4});
    hedge.Answer(/*read=*/1, /*replica=*/7, /*now_us=*/6400);
    hedge.Next();
    hedge.AskAll(6500);
    hedge.Begin(/*now_us=*/7000, {3});
    hedge.Next();
    hedge.AskAll(9000);
    hedge.Answer(/*read=*/0, /*replica=*/7, /*now_us=*/9100);
    hedge.Answer(/*read=*/0, /*replica=*/4, /*now_us=*/9200);
    hedge.Answer(/*read=*/2, /*replica=*/3, /*now_us=*/9300);
}

GRADED_TEST(HedgeBudget, LimitsHedgeRate,
            "Each read adds `budget` to the credit, and each hedged request "
            "costs 1,000.")
{
    CheckedHedge hedge(
        t, {/*per_million=*/950000, /*first_us=*/10, /*budget=*/300});

    for (uint64_t i = 0; i < 30; i++) {
        hedge.Begin(100 * i, {1, 2});
        hedge.AskAll(100 * i + 50);
    }
}

GRADED_TEST(HedgeBudget, CapsBurstSize,
            "The credit is capped at ten hedged requests, so that a long "
            "quiet period is not followed by a flood of hedged requests when "
            "all replicas slow down.")
{
    CheckedHedge hedge(
        t, {/*per_million=*/950000, /*first_us=*/10, /*budget=*/700});

    for (uint64_t i = 0; i < 20; i++) {
        const uint64_t read = hedge.Begin(100 * i, {1, 2});
        hedge.Answer(read, /*replica=*/1, 100 * i + 5);
    }
    for (uint64_t i = 20; i < 40; i++)
        hedge.Begin(100 * i, {1, 2});
    hedge.AskAll(5000);
}

GRADED_TEST(HedgeDelay, TracksConfiguredPercentile,
            "Once hedge_first has HEDGE_LEARNED samples, the delay "
            "follows its configured percentile, lagging by at most "
            "HEDGE_LEARNED samples.")
{
    CheckedHedge hedge(
        t, {/*per_million=*/900000, /*first_us=*/7777, kFullBudget});
    uint64_t now = 0;

    // The replicas become slower halfway through.
    for (uint64_t i = 0; i < 5 * HEDGE_LEARNED; i++) {
        const uint64_t read = hedge.Begin(now, {1, 2});

        now += (i < 250 ? 20 : 200) * (1 + i * 7 % 25);
        hedge.AskAll(now);
        hedge.Answer(read, /*replica=*/1, now);
    }
}

GRADED_TEST(HedgeDelay, UsesOnlyFirstRequestLatency,
            "A fast hedged request does not shorten later delays. Delays are "
            "based on the first replica's latency, even if another replica "
            "replied earlier.")
{
    CheckedHedge hedge(t,
                       {/*per_million=*/500000, /*first_us=*/100, kFullBudget});
    uint64_t now = 0;

    for (uint64_t i = 0; i < 2 * HEDGE_LEARNED; i++) {
        const uint64_t read = hedge.Begin(now, {1, 2});

        hedge.AskAll(now + 100);
        hedge.Answer(read, /*replica=*/2, now + 110);
        hedge.Answer(read, /*replica=*/1, now + 900 + i);
        now += 2000;
    }
    hedge.Begin(now, {1, 2});
    hedge.Next();
    hedge.ExpectFirst();
    hedge.ExpectLatency();
}

GRADED_TEST(HedgeReplies, RecordsReadAndReplicaLatency,
            "hedge_latency measures the time until a read's first reply from "
            "any replica. hedge_first measures the time until the reply from "
            "its first replica.")
{
    CheckedHedge hedge(t,
                       {/*per_million=*/950000, /*first_us=*/50, kFullBudget});

    hedge.Begin(/*now_us=*/0, {5, 6});
    hedge.AskAll(60);
    hedge.Answer(/*read=*/0, /*replica=*/6, /*now_us=*/80);
    hedge.ExpectLatency();
    hedge.ExpectFirst();
    hedge.Answer(/*read=*/0, /*replica=*/5, /*now_us=*/300);
    hedge.Begin(/*now_us=*/1000, {6, 5});
    hedge.AskAll(1070);
    hedge.Answer(/*read=*/1, /*replica=*/6, /*now_us=*/1090);
    hedge.Answer(/*read=*/1, /*replica=*/5, /*now_us=*/1500);
    hedge.ExpectLatency();
    hedge.ExpectFirst();
}

GRADED_TEST(HedgeReplies, IgnoresUnexpectedReplies,
            "Duplicate and unsolicited replies have no effect. A read "
            "ends when every queried replica has replied.")
{
    CheckedHedge hedge(t,
                       {/*per_million=*/950000, /*first_us=*/50, kFullBudget});

    hedge.Begin(/*now_us=*/0, {5, 6});
    // Replica 6 has not been queried yet.
    hedge.Answer(/*read=*/0, /*replica=*/6, /*now_us=*/10);
    hedge.Answer(/*read=*/0, /*replica=*/7, /*now_us=*/10);
    hedge.AskAll(50);
    hedge.Answer(/*read=*/0, /*replica=*/5, /*now_us=*/60);
    hedge.Answer(/*read=*/0, /*replica=*/5, /*now_us=*/61);
    hedge.Answer(/*read=*/0, /*replica=*/6, /*now_us=*/70);
    hedge.Answer(/*read=*/0, /*replica=*/6, /*now_us=*/71);
    hedge.Begin(/*now_us=*/100, {0});
    hedge.Answer(/*read=*/1, /*replica=*/5, /*now_us=*/110);
    hedge.Answer(/*read=*/1, /*replica=*/0, /*now_us=*/120);
    hedge.Answer(/*read=*/1, /*replica=*/0, /*now_us=*/121);
    hedge.ExpectLatency();
    hedge.ExpectFirst();
    // Reads that never end would use more and more memory.
    hedge.Answer(hedge.Begin(/*now_us=*/200, {5, 6}), /*replica=*/5,
                 /*now_us=*/210);
    for (const uint64_t read : {0, 1, 2})
        t.ExpectCode(DYN_ENOENT, hedge.seen.GiveUp(read, 220),
                     "hedge_give_up of a read that has ended");
}

GRADED_TEST(HedgeReplies, RecordsTimeouts,
            "An abandoned read is recorded with the time spent waiting. "
            "Otherwise, a replica that never replies would appear fast.")
{
    CheckedHedge hedge(t,
                       {/*per_million=*/950000, /*first_us=*/50, kFullBudget});

    for (int i = 0; i < 3; i++)
        hedge.Begin(/*now_us=*/0, {1, 2});
    hedge.AskAll(50);
    hedge.Answer(/*read=*/1, /*replica=*/2, /*now_us=*/70);
    hedge.Answer(/*read=*/2, /*replica=*/1, /*now_us=*/90);
    for (uint64_t read = 0; read < 3; read++)
        hedge.GiveUp(read, 4000 + read);
    hedge.Answer(/*read=*/0, /*replica=*/1, /*now_us=*/5000);
    hedge.Next();
    hedge.ExpectLatency();
    hedge.ExpectFirst();
    // These samples must reach the delay too, even if it is cached.
    for (uint64_t i = 1; i < 3 * HEDGE_LEARNED; i++)
        if (const uint64_t read = hedge.Begin(10000 * i, {1});
            i <= HEDGE_LEARNED)
            hedge.Answer(read, /*replica=*/1, 10000 * i + 10);
        else
            hedge.GiveUp(read, 10000 * i + 900);
    hedge.Begin(/*now_us=*/3000000, {1, 2});
    hedge.Next();
}

// Any other replica may be slow, or may lack the value that was read.
GRADED_TEST(HedgeCoordinator, ReturnsFirstResponder,
            "Right after a read's first reply, hedge_coordinator returns "
            "the replica that sent it.")
{
    CheckedHedge hedge(t,
                       {/*per_million=*/950000, /*first_us=*/50, kFullBudget});

    hedge.Begin(/*now_us=*/0, {5, 6});
    hedge.Begin(/*now_us=*/30, {0, 5});
    hedge.AskAll(60);
    hedge.Answer(/*read=*/1, /*replica=*/0, /*now_us=*/70);
    hedge.ExpectCoordinator(0);
    hedge.Answer(/*read=*/0, /*replica=*/6, /*now_us=*/70);
    hedge.ExpectCoordinator(6);
}

void ExpectWithinBudget(Trial &t, const WorkloadResult &result, uint32_t budget)
{
    const uint64_t reads = result.latencies_us.size();
    const uint64_t allowed = (reads * budget + HEDGE_CREDIT) / 1000;

    t.Expect(result.hedges <= allowed,
             Format("at most {} hedged requests for {} reads", allowed, reads),
             std::to_string(result.hedges));
}

// One request in a hundred hits a replica that stalls for 200 ms.
GRADED_TEST(HedgeTail, ReducesTailLatency,
            "If replicas stall occasionally, hedging cuts the 99.9th "
            "percentile latency by a factor of five within a budget of 10 "
            "%.")
{
    std::mt19937_64 rng(5);
    std::vector<uint64_t> service_us(3 * 3000); // by read and replica

    for (uint64_t &us : service_us) {
        us = 1000 + rng() % 2000;
        us += rng() % 100 == 0 ? 200000 : 0;
    }
    const Workload workload = {3000, 1000,
                               [&](uint64_t read, uint32_t replica, uint64_t) {
                                   return service_us[3 * read + replica];
                               }};
    StudentHedge hedge(
        t, {/*per_million=*/950000, /*first_us=*/3000, /*budget=*/100});
    const WorkloadResult without = SimulateReads(t, nullptr, workload);
    const WorkloadResult with = SimulateReads(t, &hedge, workload);
    const uint64_t slow = without.Percentile(999000),
                   quick = with.Percentile(999000);

    ExpectWithinBudget(t, with, /*budget=*/100);
    t.Expect(quick * 5 <= slow,
             Format("a 99.9th percentile latency of at most {} us, which is a "
                    "fifth of the {} us measured without hedging",
                    slow / 5, slow),
             Format("{} us, with {} hedged requests", quick, with.hedges));
}

// The replicas are overloaded, so each extra request delays all later requests.
GRADED_TEST(HedgeTail, StaysWithinBudgetUnderOverload,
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
    StudentHedge hedge(
        t, {/*per_million=*/950000, /*first_us=*/3000, /*budget=*/50});
    const WorkloadResult with = SimulateReads(t, &hedge, workload);

    ExpectWithinBudget(t, with, /*budget=*/50);
    t.Expect(with.hedges > 0, "at least one hedged request", "none");
}

GRADED_PROPERTY(Hedge, RandomOperations, 50,
                "For any sequence of started, answered and abandoned reads, "
                "slow reads are hedged within the budget, and every read is "
                "measured.")
{
    CheckedHedge hedge(
        t, {/*per_million=*/950000, /*first_us=*/t.Choose(300),
            /*budget=*/static_cast<uint32_t>(1000 - t.Choose(900))});
    uint64_t now = t.Choose(2) << 40, last = hedge.Begin(now, {0, 1});
    const auto recent = [&] {
        return last - t.Choose(std::min<uint64_t>(last + 1, 5));
    };
    const auto begin = [&] {
        std::vector<uint32_t> replicas = {0, 1, 2};

        std::ranges::rotate(replicas, replicas.begin() + t.Choose(3));
        replicas.resize(3 - t.Choose(5) / 2);
        last = hedge.Begin(now, replicas);
    };
    const auto answer = [&] {
        const auto replica = static_cast<uint32_t>(t.Choose(3));

        if (hedge.Answer(recent(), replica, now))
            hedge.ExpectCoordinator(replica);
    };
    // Calls hedge_due just before or exactly at the next due time.
    const auto await_due = [&] {
        const uint64_t due = std::min(hedge.Next().value_or(0), now + 300);

        now = std::max(now + 1, due + 1 - t.Choose(2)) - 1;
        hedge.AskAll(now);
    };

    // Some cases start with almost enough samples to use the measured delay.
    for (int left = t.Choose(8) == 7 ? HEDGE_LEARNED - 3 : 0; left > 0;
         left--) {
        last = hedge.Begin(now, {0});
        hedge.Answer(last, /*replica=*/0, now += left);
    }
    RunRandomSteps(t, 90,
                   {begin, begin, answer, answer, answer, await_due,
                    [&] { hedge.Due(now); }, [&] { hedge.Next(); },
                    [&] { hedge.GiveUp(recent(), now); },
                    [&] { now += t.Choose(200); }});
    hedge.ExpectLatency();
    hedge.ExpectFirst();
    // Timeouts must not replenish the credit.
    for (int i = 0; i < 20; i++) {
        const uint64_t read = hedge.Begin(now, {0, 1});

        hedge.AskAll(now += 300);
        hedge.GiveUp(read, now);
    }
}

GRADED_TEST(HedgeInput, RejectsInvalidArguments,
            "NULL pointers and out-of-range values are rejected with "
            "DYN_EINVAL and change nothing.")
{
    std::vector<uint32_t> many(HEDGE_REPLICAS_MAX + 1);
    uint64_t read;

    std::ranges::iota(many, 1);
    for (const hedge_config &config :
         {hedge_config{1000001, 1, 1}, hedge_config{1, HEDGE_US_MAX + 1, 1},
          hedge_config{1, 1, 1001}})
        t.ExpectCode(DYN_EINVAL, StudentHedge::Open(t, config), "hedge_open");
    CheckedHedge hedge(
        t, {/*per_million=*/950000, /*first_us=*/50, /*budget=*/300});
    for (const std::vector<uint32_t> &replicas :
         {std::vector<uint32_t>{}, many})
        t.ExpectCode(DYN_EINVAL, hedge.seen.Begin(0, replicas, &read),
                     "hedge_begin");
    hedge.Begin(/*now_us=*/10, {1, 2});
    ExpectHedgeNullsRefused(t);
}

// Catches a hedge delay that creeps up when hedging does not help, and unused
// credit that accumulates until it overflows.
GRADED_TEST(Hedge, HedgesAtAnyAge,
            "A slow read is hedged on time, after thousands of reads that "
            "needed no hedged request or that got no reply.")
{
    constexpr uint64_t kFastUs = 100;
    // The delay is the lowest latency, so timeouts do not raise it.
    CheckedHedge hedge(
        t, {/*per_million=*/0, /*first_us=*/kFastUs, /*budget=*/1000});

    for (uint64_t i = 0; i < 2000; i++) {
        const uint64_t now_us = i * 10 * kFastUs;
        const uint64_t read = hedge.Begin(now_us, {1, 2});

        if (i < 1000) {
            hedge.Answer(read, /*replica=*/1, now_us + kFastUs);
        } else {
            hedge.Due(now_us + 2 * kFastUs);
            hedge.GiveUp(read, now_us + 5 * kFastUs);
        }
    }
}

} // namespace
} // namespace judge

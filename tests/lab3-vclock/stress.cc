// stress.cc: lab3-stress, a long-running test of lab 3's store. The simulator
// and the nodes run in the same process.
//
//       lab3-stress --lab=FILE [--seed=1] [--cases=10000] [--jobs=1]
//
// The first stage enumerates every schedule within the printed bounds. Two
// clients each get and put twice through the same coordinator. Plain vector
// clocks are expected to lose a put, and dotted version vectors must not.
//
// The second stage runs random workloads with random faults, using `cases`
// seeds starting at `seed`.
//
// The exit status is 1 if a put is lost unexpectedly, or if the expected loss
// is not found.
#include "runner/stress.h"
#include "judge/cases/case_sequence.h"
#include "judge/support/options.h"
#include "lab3-vclock/store_fixture.h"
#include "simulator/generator.h"

#include <chrono>
#include <cstdio>

namespace
{

using namespace judge;
using Clock = std::chrono::steady_clock;

double SecondsSince(Clock::time_point begun)
{
    return std::chrono::duration<double>(Clock::now() - begun).count();
}

// ---- Exhaustive schedule enumeration ----

enum class Expected { LostPut, NoLoss };

struct Bounds {
    const char *program, *fault;
    uint32_t crashes, cuts;
    size_t turns;
};

// Runs schedules until one of them violates a rule, and prints the result.
// Returns true if the outcome is as expected.
bool Explore(const Bounds &bounds, Expected expected)
{
    Setup setup =
        StoreOf(bounds.program, /*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);
    Cases cases = Cases::Schedules(bounds.turns, UINT64_MAX);
    const auto begun = Clock::now();
    uint64_t schedules = 0, repeated = 0;
    std::string broken;

    setup.order = Order::Chosen;
    setup.max_crashes = bounds.crashes;
    setup.max_cuts = bounds.cuts;
    while (broken.empty() && cases.Next()) {
        Trial t(nullptr, cases.TheChoices());

        schedules++;
        try {
            ExpectRacingPutsLoseNothing(t, setup);
        } catch (const DuplicateState &) {
            repeated++;
        } catch (const Violation &violation) {
            broken = TextOf(violation);
        }
    }
    std::printf("%s, %s: ", bounds.program, bounds.fault);
    if (broken.empty())
        std::printf(
            "no put is lost in any of the %llu schedules with at most %zu "
            "turns (%llu pruned as duplicate states)",
            static_cast<unsigned long long>(schedules), bounds.turns,
            static_cast<unsigned long long>(repeated));
    else
        std::printf("a put is lost in schedule %llu (CASE=%llu)",
                    static_cast<unsigned long long>(schedules),
                    static_cast<unsigned long long>(cases.Number()));
    std::printf(", %.2f s\n", SecondsSince(begun));
    if (!broken.empty())
        std::printf("    %s\n", broken.c_str());
    std::fflush(stdout);
    return broken.empty() == (expected == Expected::NoLoss);
}

// ---- Random workloads and faults ----

constexpr uint32_t kSteps = 200;

void RunRandomCase(Trial &t)
{
    ExpectGuarantees(t, {.setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2),
                         .faults = Everything(),
                         .features = kAllFeatures,
                         .steps = kSteps});
}

} // namespace

int main(int argc, char **argv)
{
    bool good = true;

    judge::ParseOptions(&argc, argv);
    std::printf(
        "Two clients each get and put twice through the same one of 3 nodes; "
        "N=3, R=2, W=2. A turn is any scheduling choice other than "
        "delivering the oldest message.\n");
    good &=
        Explore({"vclock", "no faults", /*crashes=*/0, /*cuts=*/0, /*turns=*/3},
                Expected::LostPut);
    good &=
        Explore({"dvv", "no faults", /*crashes=*/0, /*cuts=*/0, /*turns=*/2},
                Expected::NoLoss);
    good &= Explore(
        {"dvv", "one node crashes", /*crashes=*/1, /*cuts=*/0, /*turns=*/2},
        Expected::NoLoss);
    good &= Explore(
        {"dvv", "one node is isolated", /*crashes=*/0, /*cuts=*/1, /*turns=*/2},
        Expected::NoLoss);
    good &= RunSeeds(
        Format("dvv, any cluster, about {} requests and faults", kSteps),
        RunRandomCase);
    return good ? 0 : 1;
}

// figures_main.cc: prints the data for lab 3's figures as JSON. It measures how
// many writes plain vector clocks and dotted version vectors lose when clients
// share a coordinator, and how many siblings a get returns.
//
//       lab3-figures [--rounds=2000] [--seed=1]
//
// This program runs student code in its own process, without isolation, so it
// must not be used for grading.
#include "lab3-vclock/figures_measure.h"

#include "judge/cases/choices.h"
#include "judge/support/violation.h"
#include "simulator/figures.h"

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

using nlohmann::json;

const uint32_t kCrowds[] = {1, 2, 3, 4, 6, 8, 12, 16};
// Mean think time between a client's rounds, in the experiment that varies the
// number of clients.
constexpr uint32_t kBusyMs = 20;
const uint32_t kPausesMs[] = {3, 10, 30, 100, 300, 1000, 3000};
// The experiment that varies the think time runs this many times more rounds,
// because conflicts are rare in it.
constexpr uint64_t kLowLoadMultiplier = 5;

struct Arguments {
    uint64_t rounds = 2000, seed = 1;
    // A flag such as --crowds=0 skips that experiment.
    uint64_t crowds = 1, pauses = 1;
};

json Numbers(const Crowd &crowd)
{
    ShowProgress(Format("{}, {} clients, {} ms", crowd.program, crowd.clients,
                        crowd.pause_ms));
    const Measured of = Measure(crowd);

    return {{"program", crowd.program},
            {"clients", crowd.clients},
            {"one", crowd.one_coordinator},
            {"pause_ms", crowd.pause_ms},
            {"puts", of.puts},
            {"lost", of.lost},
            {"gets", of.gets},
            {"versions", of.versions}};
}

// Returns false if dvv_program still has stubs. Students measure the lost
// writes of plain vector clocks before they implement dots.
bool HasDots()
{
    try {
        Measure({"dvv", /*clients=*/1, /*one_coordinator=*/true, kBusyMs,
                 /*rounds=*/1, /*seed=*/1});
    } catch (const Violation &violation) {
        if (!violation.unimplemented)
            throw;
        ClearProgress();
        std::fprintf(stderr, "figures: skipping the experiments with dots, "
                             "because dvv.c is not implemented yet.\n");
        return false;
    }
    return true;
}

json AllOf(const Arguments &arguments)
{
    json crowds = json::array(), pauses = json::array();
    uint64_t number = 0;
    // Skipped runs also consume a seed, so the other results do not change.
    const auto next_seed = [&] { return MixSeed(arguments.seed, number++); };
    const auto measure_crowds = [&](const char *program) {
        for (const bool one : {true, false})
            for (const uint32_t clients : kCrowds) {
                const uint64_t rounds =
                    std::max<uint64_t>(1, arguments.rounds / clients);
                const uint64_t seed = next_seed();

                if (arguments.crowds)
                    crowds.push_back(Numbers(
                        {program, clients, one, kBusyMs, rounds, seed}));
            }
    };

    measure_crowds("vclock");
    const bool has_dots = HasDots();
    if (has_dots)
        measure_crowds("dvv");
    if (has_dots && arguments.pauses)
        for (const uint32_t pause_ms : kPausesMs)
            pauses.push_back(Numbers(
                {"dvv", /*clients=*/2, /*one_coordinator=*/false, pause_ms,
                 arguments.rounds * kLowLoadMultiplier, next_seed()}));
    ClearProgress();
    return {{"seed", arguments.seed},
            {"has_dots", has_dots},
            {"crowds", crowds},
            {"pauses", pauses}};
}

Arguments Parse(int argc, char **argv)
{
    Arguments arguments;

    ReadFlags(argc, argv,
              {{"rounds", &arguments.rounds, 10, 1000000},
               {"crowds", &arguments.crowds, 0, 1},
               {"pauses", &arguments.pauses, 0, 1},
               {"seed", &arguments.seed, 0, UINT64_MAX}});
    return arguments;
}

} // namespace
} // namespace judge

int main(int argc, char **argv)
{
    using namespace judge;

    return PrintFigures([&] { return AllOf(Parse(argc, argv)).dump() + "\n"; },
                        "the store", "make test-lab3 'T=*Store*'");
}

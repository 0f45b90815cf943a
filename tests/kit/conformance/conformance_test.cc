// conformance_test.cc: checks that the same operations and faults produce the
// same replies on isolated, direct and real clusters.
#include "cluster/stage/lockstep_stage.h"
#include "judge/support/options.h"
#include "kit/conformance/scenario_run.h"
#include "kit/runtime/cluster_options.h"
#include "runner/stress.h"

#include <cstdio>
#include <gmock/gmock.h>
#include <ostream>

namespace judge
{

// Without this overload, GoogleTest would print the object's raw bytes.
static void PrintTo(const ConformanceScenario &scenario, std::ostream *out)
{
    *out << scenario.name;
}

namespace
{

// Direct nodes run in a separate program, because this binary is linked with
// isolated nodes.
std::string DirectReplies(const ConformanceScenario &scenario)
{
    const std::string command =
        Format("timeout 120 '{}' {} {}", TheOptions().direct, scenario.name,
               TheOptions().seed);
    FILE *const child = popen(command.c_str(), "r");
    std::string replies;

    if (child == nullptr)
        throw InfraError("cannot run " + command);
    for (int c; (c = std::getc(child)) != EOF;)
        replies += static_cast<char>(c);
    EXPECT_EQ(pclose(child), 0) << command;
    return replies;
}

std::string RealReplies(const ConformanceScenario &scenario)
{
    RealSetup setup = ClusterSetup();

    static_cast<ConfigValues &>(setup) = scenario.cluster;
    setup.program = scenario.cluster.program;
    setup.nodes = scenario.cluster.nodes;
    setup.ring = scenario.cluster.ring;
    setup.stepped = setup.traced = true;
    LockstepStage stage(setup, "");
    const std::string replies = RepliesOn(stage, scenario);

    stage.Cluster().ExpectAlive();
    return replies;
}

class Conformance : public testing::TestWithParam<ConformanceScenario>
{
};

// Students debug in the simulator, so it must behave like a real cluster. Both
// must reject the same requests, lose the same data, and place keys on the same
// nodes.
TEST_P(Conformance, ResultsMatchOnEveryKindOfCluster)
{
    SCOPED_TRACE(Format("Again: --seed={}", TheOptions().seed));
    try {
        const std::string isolated =
            SimulatedReplies(GetParam(), TheOptions().seed);

        EXPECT_THAT(isolated, testing::Not(testing::HasSubstr(kFailedCheck)));
        EXPECT_EQ(isolated, DirectReplies(GetParam()));
        EXPECT_EQ(isolated, RealReplies(GetParam()));
    } catch (const Violation &violation) {
        ADD_FAILURE() << TextOf(violation);
    }
}

std::string NameOf(const testing::TestParamInfo<ConformanceScenario> &info)
{
    return info.param.name;
}

INSTANTIATE_TEST_SUITE_P(lab2, Conformance, testing::ValuesIn(Lab2Scenarios()),
                         NameOf);
INSTANTIATE_TEST_SUITE_P(lab3, Conformance, testing::ValuesIn(Lab3Scenarios()),
                         NameOf);
INSTANTIATE_TEST_SUITE_P(lab4, Conformance, testing::ValuesIn(Lab4Scenarios()),
                         NameOf);

class FailingScenario : public testing::TestWithParam<const char *>
{
};

TEST_P(FailingScenario, IsReported)
{
    const ConformanceScenario scenario = {
        "failing", ConformanceCluster("register", 3, 2, 2), GetParam()};

    EXPECT_THAT(SimulatedReplies(scenario, TheOptions().seed),
                testing::HasSubstr(kFailedCheck));
}

INSTANTIATE_TEST_SUITE_P(lab2, FailingScenario,
                         testing::Values("put x a at 1\nget x at 2\nexpect b\n",
                                         "crash 2 3\nput x a at 1\n"));

} // namespace
} // namespace judge

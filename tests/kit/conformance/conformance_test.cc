// conformance_test.cc: checks that the same operations and faults produce the
// same results on isolated, direct and real clusters.
#include "cluster/stage/real_stage.h"
#include "judge/support/options.h"
#include "kit/conformance/comparison.h"
#include "kit/conformance/direct_child.h"
#include "kit/conformance/script_runner.h"
#include "kit/conformance/scripts.h"
#include "kit/runtime/cluster_options.h"

#include <gtest/gtest.h>
#include <ostream>

namespace judge
{

// Without this overload, GoogleTest would print the object's raw bytes.
static void PrintTo(const Script &script, std::ostream *out)
{
    *out << script.Name();
}

namespace
{

Transcript RunReal(const Script &script)
{
    const Setup &cluster = script.Cluster();
    RealSetup setup = ClusterSetup();
    std::optional<RealStage> stage;

    static_cast<ConfigValues &>(setup) = cluster;
    setup.program = cluster.program;
    setup.nodes = cluster.nodes;
    setup.ring = cluster.ring;
    return RunScript(
        script, [&]() -> Stage & { return stage.emplace(setup); },
        [&] { stage->Cluster().ExpectAlive(); });
}

class Conformance : public testing::TestWithParam<Script>
{
};

// Students debug in the simulator, so it must behave like a real cluster. Both
// must reject the same requests, lose the same data, and place keys on the same
// nodes.
TEST_P(Conformance, ResultsMatchOnEveryKindOfCluster)
{
    const Script &script = GetParam();
    const Options &options = TheOptions();
    const std::string differences = Differences(
        script, {{"isolated", RunSimulated(script, options.seed)},
                 {"direct", RunDirect(script, options.direct, options.seed)},
                 {"real", RunReal(script)}});

    EXPECT_TRUE(differences.empty())
        << differences << "Again: --seed=" << options.seed;
}

INSTANTIATE_TEST_SUITE_P(lab2, Conformance, testing::ValuesIn(Scripts()),
                         [](const testing::TestParamInfo<Script> &info) {
                             return info.param.Name();
                         });

INSTANTIATE_TEST_SUITE_P(lab3, Conformance, testing::ValuesIn(VersionScripts()),
                         [](const testing::TestParamInfo<Script> &info) {
                             return info.param.Name();
                         });

INSTANTIATE_TEST_SUITE_P(lab4, Conformance, testing::ValuesIn(FailureScripts()),
                         [](const testing::TestParamInfo<Script> &info) {
                             return info.param.Name();
                         });

} // namespace
} // namespace judge

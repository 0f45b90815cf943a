// register_versions_public_test.cc: checks that a put derives its version from
// the versions that the replicas report.
#include "lab2-quorum/script_fixture.h"

namespace judge
{
namespace
{

// ---- Part B ----

// Catches versions that come only from the wall clock or from a local counter.
// The replicas discard such a put if another coordinator is further ahead.
GRADED_TEST(Register, PutSupersedesVersionsFromOtherNodes,
            "A put gets a higher version than the replicas hold, even if "
            "theirs is far ahead of the coordinator's clock and counter.")
{
    constexpr uint64_t kLead = 1000 * 1000 * 1000;
    const Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    SingleNode node(t, NonReplicaOf(setup));
    const version first = RunScriptedPut(t, &node, setup, "x", "a", /*held=*/{},
                                         /*is_lost=*/false);
    const version held = {first.counter + kLead,
                          IdsOf(ReplicasOf(setup, "x"))[0]};

    RunScriptedPut(t, &node, setup, "x", "b", {held, "other"},
                   /*is_lost=*/false);
    node.Close();
}

} // namespace
} // namespace judge

// register_versions_public_test.cc: checks that a put derives its version from
// the versions that the replicas report.
#include "lab2-quorum/script_fixture.h"

namespace judge
{
namespace
{

// ---- Part B ----

// Runs a put while every replica holds `held`. Checks that the put gets a
// higher version, and returns that version.
version ExpectPutSupersedes(Trial &t, SingleNode *node, const Copy &held,
                            const std::string &value, uint64_t timeout_ms)
{
    ScriptedOperation put(node, /*is_put=*/true, value);
    Replicas replicas;

    put.Run(timeout_ms, [&](node_id to, const OwnedMessage &request) {
        replicas.Store(to, held);
        put.Deliver(to, replicas.Reply(to, request));
        put.ExpectVersionAbove(t, held.stamp);
    });
    put.ExpectResult(t, DYN_OK, kHealthyPutRule);
    put.ExpectValueSent(t);
    put.ExpectVersionAbove(t, held.stamp);
    return *put.stored;
}

// Catches versions that come only from the wall clock or from a local counter.
// The replicas discard such a put if another coordinator is further ahead.
GRADED_TEST(Register, PutSupersedesVersionsFromOtherNodes,
            "A put gets a higher version than the replicas hold, even if "
            "theirs is far ahead of the coordinator's clock and counter.")
{
    constexpr uint64_t kLead = 1000 * 1000 * 1000;
    const Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    SingleNode node(t, NonReplicaOf(setup));
    const version first =
        ExpectPutSupersedes(t, &node, /*held=*/{}, "a", BudgetMs(setup));
    const version held = {first.counter + kLead,
                          IdsOf(ReplicasOf(setup, "x"))[0]};

    ExpectPutSupersedes(t, &node, {held, "other"}, "b", BudgetMs(setup));
    node.Close();
}

} // namespace
} // namespace judge

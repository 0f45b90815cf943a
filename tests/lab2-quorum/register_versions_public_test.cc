// register_versions_public_test.cc: checks that a put derives its version from
// the versions that the replicas report.
#include "lab2-quorum/register_fixture.h"

namespace judge
{
namespace
{

// ---- Part B ----

// Runs a put while every replica holds version `held`, and returns the version
// that the coordinator assigns to it.
version VersionOfPut(Trial &t, SingleNode *node, version held,
                     uint64_t timeout_ms)
{
    ScriptedOperation put(node, /*is_put=*/true);
    std::optional<version> assigned;

    put.Run(timeout_ms, [&](node_id to, const OwnedMessage &request) {
        if (request.kind == MESSAGE_STORE)
            assigned = request.version;
        put.Deliver(to, ReplyTo(request, held));
    });
    put.ExpectResult(t, DYN_OK, kHealthyPutRule);
    t.Expect(assigned.has_value(), "a put sends its value to the replicas",
             "the coordinator sent no \"store\" message");
    return *assigned;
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
    const version first = VersionOfPut(t, &node, /*held=*/{}, BudgetMs(setup));
    const version held = {first.counter + kLead,
                          IdsOf(ReplicasOf(setup, "x"))[0]};
    const version second = VersionOfPut(t, &node, held, BudgetMs(setup));
    const auto describe = [](version v) {
        return std::to_string(v.counter) + "." + std::to_string(v.writer);
    };

    t.Guards(Harm::LostWrite);
    t.Expect(std::tie(second.counter, second.writer) >
                 std::tie(held.counter, held.writer),
             "the put's version is higher than " + describe(held) +
                 ", which all replicas hold",
             "the put succeeded with version " + describe(second) +
                 ", so no get will return its value");
    t.Guards(Harm::None);
    node.Close();
}

} // namespace
} // namespace judge

// register_members_public_test.cc: tests the register (part B) in clusters with
// large node IDs or many replicas.
#include "lab2-quorum/script_fixture.h"

namespace judge
{
namespace
{

// ---- Part B ----

// Returns a cluster in which every operation needs all of the nodes.
Setup UnanimousOf(size_t nodes)
{
    const auto n = static_cast<uint32_t>(nodes);
    Setup setup = RegisterOf(/*nodes=*/n, n, /*r=*/n, /*w=*/n);

    setup.ring.tokens = 1;
    return setup;
}

// Runs an operation that needs every member. The member `last` holds the newest
// copy, and at first does not reply in `phase`. All other replies in that phase
// arrive twice.
void ExpectWaitsForLastMember(Trial &t, const std::vector<node_id> &members,
                              node_id self, node_id last, const Phase &phase)
{
    const Setup setup = UnanimousOf(members.size());
    NodeSetup config = NodeOf(setup, self);
    config.members = members;
    const Copy old = {{5, members.front()}, "old"};
    const Copy newest = {{5, members.back()}, "new"};
    SingleNode node(t, config);
    ScriptedOperation op(&node, phase.is_put);
    Replicas replicas;
    bool is_healed = false;
    const auto script = [&](node_id to, const OwnedMessage &request) {
        replicas.Store(to, to == last ? newest : old);
        if (to == last && phase.Sends(request) && !is_healed)
            return;
        for (int i = 0; i < (phase.Sends(request) ? 2 : 1); i++)
            op.Deliver(to, replicas.Reply(to, request));
        op.ExpectVersionAbove(t, newest.stamp);
    };

    op.Drain(script);
    t.Guards(op.result == DYN_OK ? Harm::Unsafe : Harm::None);
    t.Expect(
        !op.result,
        Format("the node waits until {} distinct replicas have replied to {}",
               setup.n, phase.Requests()),
        "it returned " + CodeName(op.result.value_or(DYN_OK)) +
            " although one replica had not replied");
    t.Guards(Harm::None);
    is_healed = true;
    op.Run(BudgetMs(setup), script);
    if (phase.is_put) {
        op.ExpectResult(t, DYN_OK, kHealthyPutRule);
        op.ExpectValueSent(t);
        t.Expect(op.stored->writer == self,
                 "a version's writer is the node that coordinated the put",
                 NodeName(self) + " chose version " + VersionText(*op.stored));
    } else {
        op.ExpectLatest(t, newest.value,
                        "The last reply had the highest version, " +
                            VersionText(newest.stamp));
    }
    node.Close();
}

// Catches a node that keeps node IDs in a bitmask or in a narrower type.
GRADED_TEST(Register, SupportsLargeNodeIds,
            "Nodes whose IDs differ in any bit are different replicas and "
            "different writers.")
{
    const std::vector<node_id> members = {1, 1 + (1u << 8), 1 + (1u << 16),
                                          1 + (1u << 30), 1 + (1u << 31)};

    for (const Phase &phase : {kGetQuery, kPutQuery, kPutWrite})
        ExpectWaitsForLastMember(t, members, /*self=*/members[3],
                                 /*last=*/members[4], phase);
}

// Catches a node that has room for only 16, 32 or 64 replies.
GRADED_TEST(RegisterSizes, SupportsManyReplicas,
            "Every replica counts exactly once, even if N is large.")
{
    const Setup setup = UnanimousOf(/*nodes=*/68);
    const std::vector<node_id> replicas = IdsOf(ReplicasOf(setup, "x"));

    for (const Phase &phase : {kGetQuery, kPutWrite})
        ExpectWaitsForLastMember(t, IdsOf(AllNodes(setup)), replicas.front(),
                                 replicas.back(), phase);
}

} // namespace
} // namespace judge

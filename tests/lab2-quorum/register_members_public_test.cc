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

    op.StoreOn(members, old);
    op.Store(last, newest);
    op.duplicates = phase;
    op.drops = [&](node_id to, const OwnedMessage &request) {
        return to == last && phase.Sends(request);
    };
    op.Run(/*until_ms=*/0);
    op.ExpectVersionAbove(t, newest.stamp);
    t.Guards(op.replied == DYN_OK ? Harm::Unsafe : Harm::None);
    t.Expect(
        !op.replied,
        Format("the node waits until {} distinct replicas have replied to {}",
               setup.n, phase.Requests()),
        "it returned " + CodeName(op.replied.value_or(DYN_OK)) +
            " although one replica had not replied");
    t.Guards(Harm::None);
    op.drops = nullptr;
    op.Run(BudgetMs(setup));
    op.ExpectVersionAbove(t, newest.stamp);
    if (phase.is_put) {
        op.ExpectResult(t, DYN_OK, kHealthyPutRule);
        const version chosen = op.ExpectValueSent(t);
        t.Expect(chosen.writer == self,
                 "a version's writer is the node that coordinated the put",
                 NodeName(self) + " chose version " + VersionText(chosen));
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

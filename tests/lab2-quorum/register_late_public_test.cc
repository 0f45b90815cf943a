// register_late_public_test.cc: tests the register (part B) with replies that
// are delayed across many operations or many restarts.
#include "lab2-quorum/script_fixture.h"

namespace judge
{
namespace
{

// ---- Part B ----

// Starts a get while the replica holds "old", and appends its replies to *late
// instead of delivering them.
void DelayRepliesToGet(SingleNode *node, std::vector<OwnedMessage> *late)
{
    for (const auto &[to, request] : node->Get("x"))
        if (IsQuery(request.kind))
            late->push_back(ReplyTo(request, {{1, to}, "old"}));
}

// Runs a get after another node has replaced "old" with "new". The get first
// receives the `late` replies. `history` describes them for the report.
void ExpectGetIgnores(Trial &t, SingleNode *node, const Setup &setup,
                      const std::vector<OwnedMessage> &late,
                      const std::string &history)
{
    ScriptedOperation get(node, /*is_put=*/false);
    const node_id replica = IdOf(ReplicasOf(setup, "x")[0]);

    get.Store(replica, {{2, replica}, "new"});
    get.drops = [&](node_id to, const OwnedMessage &request) {
        if (!IsQuery(request.kind) && request.value != "new")
            return true; // an earlier put, whose messages are lost
        // To save time, deliver only the replies that could be mistaken for the
        // reply to this request, because their numbers end in the same bits.
        for (const OwnedMessage &reply : late)
            if ((reply.operation - request.operation) % 16 == 0 && !get.replied)
                get.Deliver(to, reply);
        return false;
    };
    get.Run(BudgetMs(setup));
    get.ExpectResult(t, DYN_OK,
                     "a get that reaches its replica succeeds, even after " +
                         history);
    get.ExpectLatest(t, "new",
                     "After " + history +
                         ", it had also received late replies to earlier gets, "
                         "which reported \"old\"");
}

// Catches operation numbers that wrap around or are just table indexes, and
// table slots that are not released when a request times out.
GRADED_TEST(Register, IgnoresLateRepliesAfterManyTimeouts,
            "However many gets have timed out, the next one succeeds, and "
            "ignores the late replies to the others.")
{
    constexpr int kGets = 4100;
    const Setup setup = SingleReplicaOf(/*nodes=*/2);
    SingleNode node(t, NonReplicaOf(setup));
    std::vector<OwnedMessage> late;

    for (int i = 0; i < kGets; i++) {
        DelayRepliesToGet(&node, &late);
        (void)node.Wait(setup.give_up_ms + 2 * setup.retry_ms);
    }
    ExpectGetIgnores(t, &node, setup, late, Count(kGets, "timeout"));
    node.Close();
}

// Catches an 8-bit restart count, and 16-bit operation numbers that are
// reserved in blocks.
GRADED_TEST(Register, NeverReusesNumbersAfterManyRestarts,
            "Versions and operation numbers stay unique, however often a node "
            "has restarted.")
{
    constexpr int kRestarts = 260;
    const Setup setup = SingleReplicaOf(/*nodes=*/2);
    const Copy held = {{1, IdOf(ReplicasOf(setup, "x")[0])}, "old"};
    SingleNode node(t, NonReplicaOf(setup));
    std::vector<OwnedMessage> late;
    std::vector<version> used;

    for (int i = 0; i < kRestarts; i++) {
        const std::string cause = "The node had restarted " + Count(i, "time");

        DelayRepliesToGet(&node, &late);
        (void)node.Wait(setup.give_up_ms + 2 * setup.retry_ms);
        const version stamp = RunScriptedPut(t, &node, setup, "x", ValueName(i),
                                             held, /*is_lost=*/true);
        for (const version earlier : used)
            ExpectNewVersion(t, earlier, stamp, cause);
        used.push_back(stamp);
        Restart(&node);
    }
    ExpectGetIgnores(t, &node, setup, late, Count(kRestarts, "restart"));
    node.Close();
}

// Runs one operation before a restart and one after it. Replica p is outdated,
// and r is unreachable. When q replies to a query of kind `delayed` during the
// first operation, the reply is held back until the second operation.
void RunWithRepliesToRetries(Trial &t, bool is_put, message_kind delayed)
{
    const Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<node_id> ids = IdsOf(ReplicasOf(setup, "x"));
    const node_id p = ids[0], q = ids[1], r = ids[2];
    const uint64_t delay_ms = BudgetMs(setup);
    SingleNode node(t, NonReplicaOf(setup));
    ScriptedOperation op(&node, is_put, "a");

    op.StoreOn(ids, {{1, r}, "old"});
    op.ReachOnly({p, q});
    op.Hold([&](node_id to, const OwnedMessage &request) {
        return to == q && request.kind == delayed;
    });
    op.Run(delay_ms);
    const SentMessages late = std::exchange(op.held, {});
    Restart(&node);
    // Meanwhile, another node has completed a put on q and r.
    const Copy newest = {{op.CopyOf(q).stamp.counter + 1000000, r}, "new"};
    op.Store(q, newest);
    op.Begin(is_put, "b");
    op.Run(delay_ms, [&] { op.Replay(late); });
    op.Release();
    op.Run(BudgetMs(setup, delay_ms));
    op.ExpectVersionAbove(t, newest.stamp);
    if (is_put)
        op.ExpectResult(t, DYN_OK, kHealthyPutRule);
    else
        op.ExpectLatest(t, newest.value,
                        "It had also received late replies to its queries "
                        "from before the restart");
    node.Close();
}

// Catches a node that gives its first query a unique operation number, but
// reuses the numbers of retries or later queries after a restart.
GRADED_TEST(Register, IgnoresRepliesToRetriesFromBeforeARestart,
            "After a restart, a node ignores the replies to all of its earlier "
            "queries, including retries.")
{
    for (const bool is_put : {false, true})
        for (const message_kind delayed : {MESSAGE_READ, MESSAGE_ASK_VERSION})
            RunWithRepliesToRetries(t, is_put, delayed);
}

} // namespace
} // namespace judge

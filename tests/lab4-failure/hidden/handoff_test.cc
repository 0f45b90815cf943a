// handoff_test.cc: hidden graded tests for hinted handoff.
#include "lab4-failure/final_reads_fixture.h"
#include "lab4-failure/handoff_fixture.h"
#include "lab4-failure/peers_fixture.h"
#include "lab4-failure/store_fixture.h"
#include "simulator/ageing.h"
#include "simulator/single_node.h"

namespace judge
{
namespace
{

// ---- Part C ----

GRADED_WORLD(HandoffOpen, RejectsInvalidActorIdFields, /*cases=*/1,
             /*explored=*/0,
             "handoff_open rejects a node ID or disk number that is out of "
             "range, because the node's actor IDs would collide with those "
             "of another node.")
{
    const auto code = [](node_id self, uint32_t disk) {
        Setup setup = SloppyStoreOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);
        NodeSetup node = NodeOf(setup, /*self=*/1);

        node.members.push_back(self);
        node.self = self;
        node.disk = disk;
        return CodeOfOpen(node);
    };

    t.ExpectCode(DYN_OK, code(HANDOFF_NODES - 1, HANDOFF_DISKS),
                 "opening node 1023 with disk number 256");
    const auto expect_error = [&](int seen, const std::string &what) {
        t.Expect(seen < 0, what + " fails", CodeName(seen));
    };

    expect_error(code(HANDOFF_NODES, /*disk=*/1), "opening node 1024");
    expect_error(code(/*self=*/4, /*disk=*/0),
                 "opening a node with disk number 0");
    expect_error(code(/*self=*/4, HANDOFF_DISKS + 1),
                 "opening a node with disk number 257");
    const NodeSetup node = NodeOf(
        SloppyStoreOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2), /*self=*/1);
    SingleNode first(t, node);
    Entries stored = first.Stored();

    first.Close();
    for (const size_t size : {0, 3, 5}) {
        stored[{static_cast<char>(NAME_KEY)}] = std::string(size, '\0');
        expect_error(
            CodeOfOpen(node, stored),
            Format("opening a node that has {} bytes stored under NAME_KEY",
                   size));
    }
}

// Catches an implementation that sends every put twice in a healthy cluster,
// the second time as hints.
void ExpectNoHintAfterAllAcks(Trial &t)
{
    const Setup setup = SloppyStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x");
    SingleNode node(t, NodeOf(setup, IdOf(owners[0])));
    Peers peers(&node);

    peers.Answer(node.Put("x", "a"));
    (void)node.Wait(10 * setup.retry_ms);
    t.Expect(CountHints(node.Stored()) == 0,
             "the coordinator keeps no hint for a put that all owners "
             "acknowledged promptly",
             Format("hints in the store: {}", CountHints(node.Stored())));
    node.Close();
}

// The same node can be the target first for one owner and then for another. It
// can then appear that every target has replied, although no node holds the put
// for the second owner.
GRADED_WORLD(SloppyStore, StoresHintsForUnreachableOwners, /*cases=*/2,
             /*explored=*/0,
             "When a put finishes, each owner of the key has either "
             "acknowledged the put or has a hint waiting on some node.")
{
    ExpectNoHintAfterAllAcks(t);
    const Setup setup = SloppyStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<node_id> list = FullPreferenceList(setup, "x");
    const node_id gone = list[1 + t.Choose(2)]; // never replies
    SingleNode lone(t, NodeOf(setup, list[3])); // the first fallback node
    Peers peers(&lone);

    peers.silent = {gone, list[4]};
    // `gone` is suspected by the time of the second put.
    for (uint64_t put = 1; put <= 2; put++) {
        OwnedMessage message;

        message.kind = MESSAGE_STAND_IN;
        message.operation = put;
        message.key = "x";
        message.value = ValueName(put);
        message.owner = list[0];
        peers.Answer(lone.Tell(list[4], message));
        peers.Run(setup.give_up_ms + 1000);
        for (size_t i = 0; i < setup.n; i++)
            t.Expect(
                HasValue(peers.sets["x"][list[i]], message.value) ||
                    HasValue(StoredHint(lone.Stored(), list[i], "x"),
                             message.value),
                Format("node {}, an owner of \"x\", has either acknowledged "
                       "put {} or has a hint waiting for it by the time the "
                       "put finishes",
                       list[i], put),
                "the owner did not acknowledge the put, and there is no such "
                "hint");
    }
    lone.Close();
}

// Catches slowly growing, uncapped backoff, and hints that expire.
GRADED_WORLD(Handoff, DeliversAtAnyAge, /*cases=*/0, /*explored=*/0,
             "An owner gets its hints within 10 rounds of its recovery, even "
             "after thousands of rounds without a reply.")
{
    constexpr uint64_t kRounds = 3000;
    const Setup cluster = SloppyStoreOf(/*nodes=*/2, /*n=*/1, /*r=*/1, /*w=*/1);
    NodeSetup setup = NodeOf(cluster, FullPreferenceList(cluster, "x").back());

    setup.handoff_ms = 10 * setup.retry_ms;
    for (const bool is_down : {true, false}) {
        const std::string history =
            std::string("For 3,000 rounds before that, the owner had ") +
            (is_down ? "been down."
                     : "sent messages but acknowledged nothing.");

        RunAged(t, history, [&] {
            HintHolder holder(t, setup);

            holder.Keep({holder.owners[0], "x"}, SetOf({{7, 1, "a"}}));
            if (is_down)
                holder.down = {holder.owners[0]};
            // Stop right after a retry, when the next one is furthest away.
            for (uint64_t round = 0, sent = 0; round < 2 * kRounds; round++) {
                holder.RunRound();
                const bool retried =
                    std::exchange(sent, holder.history.size()) <
                    holder.history.size();
                if (round >= kRounds && (retried || is_down))
                    break;
            }
            holder.down = {};
            holder.RunRound(); // the reply to that retry is lost too
            holder.ExpectDelivered();
            holder.node.Close();
        });
    }
}

} // namespace
} // namespace judge

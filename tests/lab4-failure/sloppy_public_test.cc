// sloppy_public_test.cc: public graded tests for sloppy quorums.
#include "judge/api/contract_checks.h"
#include "lab4-failure/peers_fixture.h"
#include "lab4-failure/similar_inputs_fixture.h"
#include "lab4-failure/sloppy_model.h"
#include "lab4-failure/store_fixture.h"
#include "simulator/single_node.h"

#include <set>
#include <utility>

extern "C" {
#include "wire/wire.h"
}

namespace judge
{
namespace
{

// ---- Part B ----

// Like ExpectTargets, but the suspected nodes are given by their IDs.
void ExpectTargetsAvoiding(Trial &t, const std::vector<node_id> &list,
                           const std::set<node_id> &suspected, size_t n)
{
    std::vector<bool> flags;

    for (const node_id node : list)
        flags.push_back(suspected.contains(node));
    ExpectTargets(t, list, flags, n);
}

GRADED_TEST(SloppyTargets, UsesOwnersWhenHealthy,
            "If no owner is suspected, the targets are the first N nodes of "
            "the preference list, and no fallback node is used.")
{
    ExpectTargetsAvoiding(t, {3, 1, 4, 2, 5}, /*suspected=*/{}, /*n=*/3);
    ExpectTargetsAvoiding(t, {3, 1, 4, 2, 5}, /*suspected=*/{2, 5}, /*n=*/3);
    ExpectTargetsAvoiding(t, {7}, /*suspected=*/{}, /*n=*/1);
    ExpectTargetsAvoiding(t, {9, 8}, /*suspected=*/{}, /*n=*/2);
}

GRADED_TEST(SloppyTargets, SkipsSuspectedNodes,
            "A suspected owner is replaced by the next healthy node after "
            "the owners. No node is the fallback node for two owners.")
{
    ExpectTargetsAvoiding(t, {3, 1, 4, 2, 5}, /*suspected=*/{3}, /*n=*/3);
    ExpectTargetsAvoiding(t, {3, 1, 4, 2, 5}, /*suspected=*/{1, 4}, /*n=*/3);
    ExpectTargetsAvoiding(t, {3, 1, 4, 2, 5}, /*suspected=*/{4, 2}, /*n=*/3);
    ExpectTargetsAvoiding(t, {3, 1, 4, 2, 5, 6}, /*suspected=*/{3, 1, 4},
                          /*n=*/3);
    ExpectTargetsAvoiding(t, {3, 1, 4, 2, 5}, /*suspected=*/{3, 1, 2}, /*n=*/3);
    ExpectTargetsAvoiding(t, {3, 1, 4}, /*suspected=*/{3, 4}, /*n=*/3);
    ExpectTargetsAvoiding(t, {3, 1}, /*suspected=*/{3, 1}, /*n=*/1);
}

GRADED_PROPERTY(SloppyTargets, HandlesRandomFailures, /*cases=*/60,
                "For any set of suspected nodes, sloppy_targets chooses the "
                "targets that sloppy.h specifies.")
{
    const size_t count = t.Between(1, 9), n = t.Between(1, count);
    std::vector<node_id> list;
    std::vector<bool> suspected;

    for (size_t i = 0; i < count; i++) {
        list.push_back(static_cast<node_id>((i + 1) * 7 % 9));
        suspected.push_back(t.Choose(2) == 1);
    }
    ExpectTargets(t, list, suspected, n);
}

// Catches a node set that is implemented as a bitmap, indexed by node ID or by
// position in the list.
GRADED_TEST(SloppyTargets, KeepsManyNodesApart,
            "The targets are correct for any N, even if the preference list "
            "has dozens of nodes with similar IDs.")
{
    const std::vector<node_id> list = SimilarNodeIds(/*count=*/40);

    for (const size_t n : {3, 9, 17, 34}) {
        std::vector<bool> owners, most, scattered;

        for (size_t i = 0; i < list.size(); i++) {
            owners.push_back(i < n);
            most.push_back(i + 3 < list.size());
            scattered.push_back(i % 3 == 1);
        }
        for (const std::vector<bool> &suspected : {owners, most, scattered})
            ExpectTargets(t, list, suspected, n);
    }
}

GRADED_TEST(BadInput, SloppyTargetsRejectsInvalidArguments,
            "sloppy_targets returns DYN_EINVAL if a pointer is NULL, or if n "
            "is 0 or greater than the length of the list.")
{
    const std::vector<node_id> list = {3, 1, 4};
    const std::vector<bool> suspected = {true, false, false};
    std::vector<target> targets;

    for (int null = 1; null <= 3; null++)
        t.ExpectCode(DYN_EINVAL,
                     SloppyTargets(t, list, suspected, /*n=*/2, &targets, null),
                     "sloppy_targets with a NULL argument");
    t.ExpectCode(DYN_EINVAL,
                 SloppyTargets(t, list, suspected, /*n=*/0, &targets),
                 "sloppy_targets with n = 0");
    t.ExpectCode(DYN_EINVAL,
                 SloppyTargets(t, list, suspected, /*n=*/4, &targets),
                 "sloppy_targets with more replicas than nodes");
}

// This is Dynamo's main goal: a customer can add an item to a cart even while
// nodes are failing.
GRADED_WORLD(SloppyStore, StaysWritableWhileOwnersAreDown, /*cases=*/4,
             /*explored=*/8,
             "A put succeeds as long as any W healthy nodes are reachable, "
             "and a get returns the value as long as any R healthy nodes are "
             "reachable.")
{
    const Setup setup = HintlessStoreOf(/*nodes=*/7, /*n=*/3, /*r=*/2, /*w=*/2);
    World world(t, setup);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x"),
                                others = OthersThan(setup, owners);
    const uint32_t down = static_cast<uint32_t>(t.Between(2, 3));
    const uint64_t ms = FailoverMs(setup, down);
    const std::string rule = Format(
        "the store stays writable while {} of the 3 owners of a key are down",
        down);
    StoreClient client{t, &world, rule, ms};

    for (uint32_t i = 0; i < down; i++)
        world.Crash(owners[2 - i]);
    const int put = client.Put(others[t.Choose(4)], "x", "a");
    const int get = client.ExpectGet(others[t.Choose(4)], "x", {"a"}, {put});
    client.Put(others[t.Choose(4)], "x", "b", get);
    client.ExpectGet(others[t.Choose(4)], "x", {"b"});
    world.Close();
}

// If a fallback node does not suspect the owner that it replaces, the fallback
// node is missing from its own list of targets. Catches an implementation that
// fails the put in that case, even though W nodes have stored the value.
GRADED_WORLD(FallbackNode, CountsItsOwnWrite, /*cases=*/1, /*explored=*/0,
             "A fallback node that coordinates a put replies once W nodes "
             "have stored the put, counting its own copy.")
{
    const Setup setup = HintlessStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/1, /*w=*/1);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x"),
                                others = OthersThan(setup, owners);
    SingleNode node(t, NodeOf(setup, IdOf(others[0])));
    const node_id sender = IdOf(others[1]);
    OwnedMessage stand_in = MessageOf(MESSAGE_STAND_IN, /*operation=*/1, "x");

    stand_in.value = "a";
    stand_in.owner = IdOf(owners[0]);
    const auto reply = FindReply(node.Tell(sender, stand_in), sender, stand_in);
    t.Expect(reply && reply->code == DYN_OK,
             "with W = 1, the node replies DYN_OK to \"stand in\" "
             "immediately, because its own copy counts towards W",
             reply ? CodeName(reply->code)
                   : "the node did not send \"forwarded\"");
    node.Close();
}

// If a fallback node stored repaired versions as its own data, it would never
// hand them off to the owner.
GRADED_WORLD(
    FallbackNode, ReceivesReadRepairAsAHint, /*cases=*/1, /*explored=*/0,
    "If a fallback node lacks versions that other nodes have, read repair "
    "sends it those versions as a hint for the owner.")
{
    const Setup setup = HintlessStoreOf(/*nodes=*/6, /*n=*/3, /*r=*/2, /*w=*/1);
    const std::vector<node_id> list = FullPreferenceList(setup, "x");
    const node_id gone = list[t.Choose(3)], stand_in = list[3];
    const std::string set = SetOf({{list[4], 1, "a"}});
    SingleNode lone(t, NodeOf(setup, list[5]));
    Peers peers(&lone);
    SentMessages repairs;
    bool is_contacted = false;

    // Only the fallback node has no versions.
    for (const node_id node : list)
        peers.sets["x"][node] = node == stand_in ? "" : set;
    peers.silent = {gone};
    // The time until a node is suspected depends on the student's detector.
    for (int tries = 0; tries < 10 && repairs.empty(); tries++) {
        peers.Answer(lone.Get("x"));
        peers.Run(4 * setup.retry_ms);
        for (const auto &[to, message] : std::exchange(peers.history, {})) {
            is_contacted |= to == stand_in && IsQuery(message.kind);
            if (to == stand_in && IsWrite(message))
                repairs.push_back({to, message});
        }
    }
    t.Expect(is_contacted,
             Format("node {} is contacted as the fallback node for node {}, "
                    "which does not reply",
                    stand_in, gone),
             "the fallback node was not contacted");
    const std::string rule =
        Format("node {} is sent a \"hint\" for node {}", stand_in, gone);
    t.Expect(!repairs.empty(), rule, "no read repair was sent");
    for (const auto &[to, message] : repairs) {
        t.Expect(message.kind == MESSAGE_HINT && message.owner == gone, rule,
                 Format("\"{}\" to node {}, owner {}",
                        message_label(message.kind), to, message.owner));
        ExpectSet(t, message.versions, set, "the set in the \"hint\"");
    }
    lone.Close();
}

GRADED_WORLD(StrictStore, FailsWithoutAQuorumOfOwners, /*cases=*/3,
             /*explored=*/0,
             "Without sloppy quorums, only a key's owners store the key, so "
             "a put fails if fewer than W owners are reachable.")
{
    Setup setup = HintlessStoreOf(/*nodes=*/6, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.sloppy = 0;
    World world(t, setup);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x"),
                                others = OthersThan(setup, owners);
    const std::string rule =
        "with strict quorums, an operation succeeds only if enough owners are "
        "reachable, and no fallback nodes are used";
    StoreClient client{t, &world, rule, kHealthyMs};

    client.Put(others[0], "x", "a");
    world.Crash(owners[1]);
    const int read = client.ExpectGet(others[0], "x", {"a"});
    client.Within(FailoverMs(setup, /*down=*/1)).Put(others[0], "x", "b", read);
    world.Crash(owners[2]);
    const int put = world.BeginPut(others[t.Choose(3)], "x", "c");
    const int get = world.BeginGet(others[t.Choose(3)], "x");
    world.Quiet(setup.give_up_ms + 2 * setup.retry_ms + 2 * kSlackMs);
    if (OperationOf(world, put).returned != kNever &&
        OperationOf(world, put).code == DYN_OK)
        t.Guards(Harm::Unsafe);
    ExpectReplyCode(&world, put, DYN_EUNAVAILABLE, rule);
    ExpectReplyCode(&world, get, DYN_EUNAVAILABLE, rule);
    world.Close();
}

// The trade-off of sloppy quorums: both sides stay available, but they are not
// consistent with each other.
GRADED_WORLD(
    SloppyStore, StaysAvailableDuringAPartition, /*cases=*/4, /*explored=*/0,
    "Puts and gets succeed on both sides of a partition. Neither side sees "
    "the other's puts until the partition heals, after which gets return the "
    "puts of both sides.")
{
    Setup setup = HintlessStoreOf(/*nodes=*/6, /*n=*/3, /*r=*/2, /*w=*/2);
    World world(t, setup);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x"),
                                others = OthersThan(setup, owners);
    // One side has two owners and one other node. The other side has one owner
    // and two other nodes.
    const std::vector<uint32_t> here = {owners[0], owners[1], others[0]},
                                there = {owners[2], others[1], others[2]};
    const uint64_t ms = FailoverMs(setup, /*down=*/3);
    const std::string rule =
        "puts and gets succeed on both sides of a partition";
    StoreClient client{t, &world, rule, ms};

    const int old = client.Within(kHealthyMs).Put(owners[0], "x", "old");
    const int read =
        client.Within(kHealthyMs).ExpectGet(owners[0], "x", {"old"}, {old});
    for (const uint32_t one : here)
        CutFrom(&world, one, there);
    client.Put(here[t.Choose(3)], "x", "here", read);
    client.Put(there[t.Choose(3)], "x", "there", read);
    for (const uint32_t node : here)
        client.ExpectGet(node, "x", {"here"});
    for (const uint32_t node : there)
        client.ExpectGet(node, "x", {"there"});
    JoinAll(&world);
    world.Quiet(RecoveryDetectionMs(setup));
    // The first round of gets triggers read repair.
    for (const uint32_t node : AllNodes(setup))
        (void)world.BeginGet(node, "x");
    world.Quiet(ms);
    client.rule =
        "after the partition heals, a get returns the puts of both sides";
    for (const uint32_t node : AllNodes(setup))
        client.ExpectGet(node, "x", {"here", "there"});
    world.Close();
}

} // namespace
} // namespace judge

// disk_public_test.cc: public graded tests for nodes that lose their disk.
#include "lab4-failure/peers_fixture.h"
#include "lab4-failure/store_fixture.h"
#include "simulator/single_node.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>
#include <optional>

namespace judge
{
namespace
{

constexpr char kHealthyPutRule[] = "a put succeeds in a healthy cluster";
constexpr char kAllValuesRule[] =
    "a get returns every value that was put, because none was overwritten";

// ---- Part G ----

GRADED_WORLD(NewDisk, UsesANewActorId, /*cases=*/2, /*explored=*/0,
             "After a node loses its disk, its new versions never reuse the "
             "dots of its earlier versions, so no put is lost.")
{
    Setup setup = RepairedStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/1, /*w=*/1);
    World world(t, setup);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x");
    const uint32_t wiped = owners[t.Choose(3)];
    const uint64_t puts = t.Between(1, 3);
    StoreClient client{t, &world, kHealthyPutRule, setup.give_up_ms};
    std::vector<std::string> values;

    for (uint64_t i = 0; i < puts; i++) {
        values.push_back(ValueName(i));
        client.Put(wiped, "x", values.back());
    }
    ExpectReplicasAgree(&world, setup, {"x"});
    world.RestartEmpty(wiped);
    // Write without a context, before the node can recover any data.
    CutFromAll(&world, wiped);
    for (uint64_t i = 0; i < puts; i++) {
        values.push_back(ValueName(puts + i));
        client.Put(wiped, "x", values.back());
    }
    JoinAll(&world);
    // Replicas never converge if they have different values for the same dot.
    // The gets below report that as a lost write.
    for (uint64_t ms = 0; ms < ConvergenceMs(setup);
         ms += RecoveryDetectionMs(setup)) {
        world.Quiet(RecoveryDetectionMs(setup));
        if (ReplicasAgree(world, setup, AllNodes(setup), {"x"}).verdict ==
            Finding::Verdict::Holds)
            break;
    }
    client.rule = kAllValuesRule;
    for (const uint32_t node : AllNodes(setup))
        client.ExpectLatest(node, "x", values);
    ExpectReplicasAgree(&world, setup, {"x"});
    world.Close();
}

struct ForwardedPut {
    node_id coordinator;
    OwnedMessage probe; // the "versions?" that found the coordinator
    OwnedMessage put;
};

// Makes a node that does not own "x" start a put. Replies to its queries one by
// one, with the given disk number, until it forwards the put.
ForwardedPut ForwardPut(Trial &t, SingleNode *node, uint64_t disk)
{
    const SentMessages asked = node->Put("x", "a");
    bool has_probed = false;

    for (const auto &[target, probe] : asked) {
        if (!IsQuery(probe.kind))
            continue;
        OwnedMessage versions = EmptyReplyTo(probe).value();

        has_probed = true;
        versions.disk = disk;
        for (const auto &[to, message] : node->Tell(target, versions))
            if (to == target && IsForward(message))
                return {target, probe, message};
    }
    if (!has_probed)
        t.Fail(
            "a node that is not a target of a key sends \"versions?\" before "
            "it forwards a put",
            DescribeSent(asked));
    t.Fail("the node forwards the put to the first target that replies",
           "the node did not forward the put");
}

// Checks that each disk has room for its operation numbers.
void ExpectDisksHaveSeparateNumbers(Trial &t, const Setup &setup, node_id self)
{
    constexpr uint64_t kMaxOperations = (uint64_t{1} << 44) - 1;
    NodeSetup config = NodeOf(setup, self);
    uint64_t lowest = 0;

    for (const uint32_t disk : {1, 2, 3, HANDOFF_DISKS - 1, +HANDOFF_DISKS}) {
        config.disk = disk;
        SingleNode node(t, config);
        const uint64_t first = ForwardPut(t, &node, /*disk=*/0).put.operation;

        node.CrashAndRestart();
        const uint64_t second = ForwardPut(t, &node, /*disk=*/0).put.operation;
        t.Guards(Harm::Unsafe);
        t.Expect(first >= lowest && second > first,
                 Format("on disk {}, operation numbers start at {} or higher, "
                        "because each earlier disk may have had 2^44 - 1 "
                        "operations, and they increase across a restart",
                        disk, lowest),
                 Format("on disk {}, the node forwarded its first put with "
                        "number {}, and with {} after a restart",
                        disk, first, second));
        t.Guards(Harm::None);
        t.Expect(second >> 63 == 0,
                 "the coordinator's operation numbers are below 2^63",
                 Format("{} on disk {}", second, disk));
        lowest = first + kMaxOperations;
        node.Close();
    }
}

// A coordinator deduplicates forwarded puts by their sender and operation
// number.
GRADED_WORLD(NewDisk, DoesNotReuseOperationNumbers, /*cases=*/1, /*explored=*/0,
             "After a node loses its disk, the puts that it forwards are not "
             "mistaken for duplicates of earlier puts.")
{
    Setup setup = RepairedStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/2, /*w=*/2);
    const uint32_t wiped =
        OthersThan(setup, ReplicasOf(setup, "x"))[t.Choose(2)];
    ExpectDisksHaveSeparateNumbers(t, setup, IdOf(wiped));
    World world(t, setup);
    std::vector<std::string> values;
    StoreClient writer{t, &world, kHealthyPutRule, setup.give_up_ms};
    StoreClient reader{t, &world, kAllValuesRule, setup.give_up_ms};

    for (uint64_t disk = 0; disk < 3; disk++) {
        for (uint64_t i = 0; i < 1 + t.Choose(3); i++) {
            values.push_back(ValueName(values.size()));
            writer.Put(wiped, "x", values.back());
        }
        reader.ExpectLatest(wiped, "x", values);
        world.RestartEmpty(wiped);
    }
    world.Close();
}

// A coordinator that has lost its disk has no record of the puts that it has
// applied.
GRADED_WORLD(NewDisk, DoesNotReapplyForwardedPuts, /*cases=*/3, /*explored=*/0,
             "If a node loses its disk after applying a forwarded put, it "
             "does not apply a retry of that put.")
{
    Setup setup = RepairedStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/2, /*w=*/2);
    setup.sync_ms = 0; // disable anti-entropy
    setup.sloppy = static_cast<uint32_t>(t.Choose(2));
    World world(t, setup);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x");
    const uint32_t asked = OthersThan(setup, owners)[t.Choose(2)];
    std::vector<Entries> before;
    std::optional<uint32_t> coordinator;
    size_t holders = 0;

    for (const uint32_t owner : owners)
        before.push_back(world.Stored(owner));
    const int put = world.BeginPut(asked, "x", "a");
    // The first node to store anything is the put's coordinator. Wipe its disk
    // after another owner has stored the put, but before the client gets a
    // reply.
    for (uint64_t ms = 0; ms < setup.retry_ms && holders < 2; ms++) {
        world.Quiet(/*ms=*/1);
        holders = 0;
        for (size_t i = 0; i < owners.size(); i++)
            if (world.Stored(owners[i]) != before[i]) {
                coordinator = coordinator.value_or(owners[i]);
                holders++;
            }
    }
    t.Expect(holders >= 2 && OperationOf(world, put).returned == kNever,
             "a forwarded put is stored by the coordinating owner, then by "
             "the other owners, and only then acknowledged",
             Format("{} owners have stored data", holders));
    world.RestartEmpty(*coordinator);
    world.Quiet(setup.give_up_ms + kSlackMs);
    const int get = world.BeginGet(asked, "x");
    Await(&world, get, setup.give_up_ms);
    if (OperationOf(world, get).values.size() > 1)
        t.Guards(Harm::Unsafe);
    ExpectFound(&world, get, "a",
                "a put creates only one version, no matter how often it is "
                "retried");
    ExpectReplyCode(&world, put, DYN_EUNAVAILABLE,
                    "a coordinator that has lost its disk replies "
                    "DYN_EUNAVAILABLE, because it cannot tell whether it "
                    "already applied the put");
    // A put that is forwarded with the new disk number must be applied. Cut off
    // the other owners, so that the put has to go through the wiped node.
    for (const uint32_t owner : owners)
        if (owner != *coordinator)
            CutFrom(&world, asked, {owner});
    StoreClient client{
        t, &world,
        "a put succeeds if one owner is reachable and that owner can reach "
        "the other owners",
        setup.give_up_ms};
    client.Put(asked, "x", "b");
    world.Close();
}

// Checks that every transmission of a forwarded put carries the disk number
// from the reply that selected its coordinator. With `to_fallback`, the owners
// are suspected first, so that the put is sent in a "stand in".
void ExpectDiskIsEchoed(Trial &t, bool to_fallback)
{
    const Setup setup = SloppyStoreOf(/*nodes=*/3, /*n=*/1, /*r=*/1, /*w=*/1);
    const std::vector<node_id> list = FullPreferenceList(setup, "x");
    SingleNode node(t, NodeOf(setup, list[2]));

    if (to_fallback) {
        (void)node.Get("x");
        (void)node.Wait(2 * setup.retry_ms);
    }
    const auto [coordinator, probe, put] = ForwardPut(t, &node, /*disk=*/2);
    t.Expect(put.disk == 2,
             DescribeMessage(put) + " echoes disk number 2 from \"versions\"",
             Format("disk number {}", put.disk));
    // The coordinator loses its disk and replies to a duplicate "versions?".
    OwnedMessage versions = EmptyReplyTo(probe).value();
    versions.disk = 3;
    SentMessages sent = node.Tell(coordinator, versions);
    for (const auto &retry : node.Wait(setup.retry_ms))
        sent.push_back(retry);
    t.Guards(Harm::Unsafe);
    for (const auto &[to, retry] : sent)
        t.Expect(!IsForward(retry) || retry.disk == 2,
                 "a retry of " + DescribeMessage(put) +
                     " carries the original disk number, 2, because the put "
                     "may have been applied on that disk",
                 Format("disk number {}", retry.disk));
    t.Guards(Harm::None);
    node.Close();
}

GRADED_WORLD(NewDisk, ChecksDiskNumberOfForwardedPuts, /*cases=*/1,
             /*explored=*/0,
             "A node's \"versions\" replies carry its disk number. The node "
             "does not apply a forwarded put that carries a different disk "
             "number.")
{
    ExpectDiskIsEchoed(t, /*to_fallback=*/false);
    ExpectDiskIsEchoed(t, /*to_fallback=*/true);
    Setup setup = RepairedStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/1, /*w=*/1);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x");
    const node_id asker = IdOf(OthersThan(setup, owners)[0]);
    NodeSetup node = NodeOf(setup, IdOf(owners[0]));
    node.disk = 3;
    SingleNode lone(t, node);
    OwnedMessage message;
    const auto expect_refused = [&](uint64_t operation, uint64_t disk) {
        message.operation = operation;
        message.disk = disk;
        const OwnedMessage answer =
            lone.Ask(asker, message, "the node replies to a forwarded put");
        if (answer.code == DYN_OK && disk < node.disk)
            t.Guards(Harm::Unsafe);
        t.Expect(answer.kind == MESSAGE_FORWARDED &&
                     answer.operation == operation &&
                     answer.code == DYN_EUNAVAILABLE,
                 Format("\"forwarded\" with {} in reply to {} for disk {}, "
                        "because the node's current disk is 3",
                        CodeName(DYN_EUNAVAILABLE),
                        message.kind == MESSAGE_FORWARD ? "\"forward\""
                                                        : "\"stand in\"",
                        std::max<uint64_t>(disk, 1)),
                 Format("\"{}\" with {}", message_label(answer.kind),
                        CodeName(answer.code)));
    };

    message.kind = MESSAGE_ASK_VERSIONS;
    message.operation = 7;
    message.key = "x";
    const OwnedMessage held =
        lone.Ask(asker, message, "a replica replies to \"versions?\"");
    t.Expect(held.disk == 3, "the \"versions\" reply carries disk number 3",
             Format("the reply carries disk number {}", held.disk));
    for (const message_kind kind : {MESSAGE_FORWARD, MESSAGE_STAND_IN}) {
        message.kind = kind;
        message.value = "a";
        message.owner = kind == MESSAGE_STAND_IN ? IdOf(owners[1]) : 0;
        expect_refused(/*operation=*/8, /*disk=*/0);
        expect_refused(/*operation=*/9, /*disk=*/2);
        expect_refused(/*operation=*/10, /*disk=*/4);
    }
    message.kind = MESSAGE_ASK_VERSIONS;
    message.operation = 10;
    t.Guards(Harm::Unsafe);
    const OwnedMessage after =
        lone.Ask(asker, message, "a replica replies to \"versions?\"");
    t.Expect(IsEmptySet(after.versions), "the rejected puts create no versions",
             "the node holds versions of the key");
    t.Guards(Harm::None);
    message.kind = MESSAGE_FORWARD;
    message.operation = 11;
    message.value = "b";
    message.disk = 3;
    const OwnedMessage accepted =
        lone.Ask(asker, message, "the node replies to a forwarded put");
    t.Expect(accepted.kind == MESSAGE_FORWARDED && accepted.code == DYN_OK,
             "\"forwarded\" with DYN_OK in reply to \"forward\" for disk 3",
             Format("\"{}\" with {}", message_label(accepted.kind),
                    CodeName(accepted.code)));
    lone.Close();
}

} // namespace
} // namespace judge

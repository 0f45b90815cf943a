// antientropy_conditions_public_test.cc: tests antientropy.h
// under generated conditions.
#include "lab4-failure/antientropy_fixture.h"
#include "lab4-failure/gossip_fixture.h"
#include "lab4-failure/peers_fixture.h"
#include "simulator/any_cluster.h"

#include <numeric>

namespace judge
{
namespace
{

// ---- Part E ----

// The slowest links that antientropy.h allows fit 20 messages into a round.
constexpr uint32_t kStepsPerRound = 20;

Setup TimedStoreOf(uint32_t nodes, uint32_t n, uint32_t round_ms)
{
    Setup setup = SyncedStoreOf(nodes, n, /*r=*/1, /*w=*/1);

    setup.sync_ms = round_ms;
    setup.retry_ms = round_ms / 4;
    return setup;
}

// Returns a key for each range that is large enough to be found by sampling.
std::map<Owners, std::string> KeyPerRange(const SyncCluster &cluster,
                                          const std::string &prefix)
{
    std::map<Owners, std::string> keys;

    for (int i = 0; i < 500; i++) {
        const std::string key = prefix + std::to_string(i);

        keys.emplace(cluster.OwnersOf(key), key);
    }
    return keys;
}

void ExpectAllRangesConverge(Trial &t, SyncCluster *cluster,
                             const std::string &where)
{
    for (const auto &[owners, key] : KeyPerRange(*cluster, "key"))
        cluster->Write(owners[t.Choose(owners.size())], {{key, SetNumber(1)}});
    cluster->ExpectConvergence("if one key differs in each range" + where);
}

// Synchronises each pair of owners of "x" in isolation.
// Each owner must also propagate versions that other nodes wrote.
void ExpectAllPairsConverge(SyncCluster *cluster,
                            const std::vector<node_id> &members,
                            const std::string &where)
{
    const Owners owners = cluster->OwnersOf("x");
    uint64_t counter = 0;
    const auto connect = [&](node_id from, node_id to) {
        cluster->unreachable = {members.begin(), members.end()};
        cluster->unreachable.erase(from);
        cluster->unreachable.erase(to);
        cluster->Track(from, "x");
        cluster->ExpectConvergence(Format(
            "if all nodes except {} and {} {}{}", from, to,
            cluster->only_incoming_links_fail ? "can send but not receive"
                                              : "are down",
            where));
    };

    for (size_t from = 0; from < owners.size(); from++) {
        for (size_t stride = 1; stride < owners.size(); stride++) {
            const node_id to = owners[(from + stride) % owners.size()];

            cluster->Write(owners[from], {{"x", SetOf({{7, ++counter, "a"}})}});
            connect(owners[from], to);
            if (stride == 1)
                connect(to, owners[(from + 2) % owners.size()]);
        }
    }
}

// Catches a node that stays with one range or peer until nothing differs.
void ExpectBusyRangesConverge(SyncCluster *cluster, const std::string &where)
{
    const auto hot = KeyPerRange(*cluster, "hot");
    uint64_t counter = 0;

    for (const auto &[owners, key] : KeyPerRange(*cluster, "cold"))
        cluster->Write(owners[counter++ % owners.size()],
                       {{key, SetNumber(1)}});
    cluster->ExpectConvergence(
        "while every range has a key that keeps changing" + where, [&] {
            counter++;
            for (const auto &[owners, key] : hot)
                for (const node_id owner : owners)
                    cluster->WriteUnchecked(
                        owner, {{key, SetOf({{owner + 1, counter, "a"}})}});
        });
}

// Links four owners in a chain, in every order. A version must cross the middle
// link, although the nodes at both of its ends have another peer.
void ExpectChainsConverge(Trial &t)
{
    const Setup setup = TimedStoreOf(/*nodes=*/4, /*n=*/4, /*round_ms=*/20);
    SyncCluster cluster(t, setup);
    Owners chain = {1, 2, 3, 4};
    uint64_t counter = 0;
    const auto network = [&](const SyncCluster::Packet &packet) {
        if (std::abs(std::ranges::find(chain, packet.from) -
                     std::ranges::find(chain, packet.to)) == 1)
            cluster.Post(packet);
    };

    do {
        const std::string set = SetOf({{7, ++counter, "a"}});
        std::string links;

        if (chain.front() > chain.back()) // the same chain, reversed
            continue;
        for (const node_id node : chain)
            links += (links.empty() ? "" : " - ") + std::to_string(node);
        cluster.faulty_network = network;
        cluster.Run(6 * setup.sync_ms); // until the restored links are probed
        cluster.Write(chain[0], {{"x", set}});
        cluster.Write(chain[1], {{"x", set}});
        // Each of the two remaining hops has its own time budget.
        for (uint64_t ms = 0;
             ms < ConvergenceMs(setup) && cluster.Held(chain[2], "x") != set;
             ms += setup.sync_ms)
            cluster.Run(setup.sync_ms);
        cluster.ExpectConvergence("if the only working links are " + links,
                                  [&] { cluster.faulty_network = network; });
    } while (std::next_permutation(chain.begin(), chain.end()));
    cluster.Close();
}

// Catches fixed partners and leaders, fixed-size tables, and timeouts that are
// measured in milliseconds instead of rounds.
GRADED_WORLD(AntiEntropy, ConvergesInAnyCluster, /*cases=*/1, /*explored=*/0,
             "Any two owners converge without help from other nodes, for any "
             "N, cluster size and sync_ms, and over slow links.")
{
    const struct {
        uint32_t nodes, n, tokens;
        bool one_way_failures = false;
    } shapes[] = {
        {1, 1, 1}, {2, 1, 8}, {4, 2, 8},  {3, 3, 1, /*one_way_failures=*/true},
        {4, 4, 8}, {5, 5, 1}, {10, 3, 32}};
    const uint32_t rounds_ms[] = {100, 20, 60000};
    uint64_t timing = t.Choose(3);

    for (const auto &shape : shapes) {
        Setup setup =
            TimedStoreOf(shape.nodes, shape.n, rounds_ms[timing++ % 3]);
        const std::string where =
            Format(" ({}, N = {}, sync_ms = {}, ten round trips per round)",
                   Count(shape.nodes, "node"), shape.n, setup.sync_ms);
        const uint32_t spacing = DrawOneOf(t, {1, 64});
        std::vector<node_id> members;

        for (uint32_t i = 0; i < shape.nodes; i++)
            members.push_back(11 + i * spacing);
        setup.ring.tokens = shape.tokens;
        SyncCluster cluster(t, setup, members);
        cluster.step_ms = setup.sync_ms / kStepsPerRound;
        cluster.only_incoming_links_fail = shape.one_way_failures;
        cluster.Run(setup.sync_ms);
        ExpectAllRangesConverge(t, &cluster, where);
        if (shape.nodes <= 5)
            ExpectBusyRangesConverge(&cluster, where);
        ExpectAllPairsConverge(&cluster, members, where);
        cluster.Close();
    }
    ExpectChainsConverge(t);
}

void ExpectNoSuspects(Trial &t, SyncCluster *cluster, node_id node)
{
    const OwnedMessage status =
        cluster->Node(node).Ask(kTestSender, MessageOf(MESSAGE_ASK_STATUS),
                                "the node reports its status");
    t.Expect(status.value.contains("suspects:\n"),
             "a healthy peer is never suspected, because detector_asked is "
             "called only for messages that get a reply",
             Format("node {} suspects its peer, although no message was lost",
                    node));
}

// Two replicas that are quiet except for one write at a time, so that no later
// write can restart a repair that a fault has interrupted.
class QuietPair
{
  public:
    // The node `ahead` receives the writes.
    QuietPair(Trial &t, node_id ahead, uint32_t round_ms)
        : t_(t), cluster_(t, TimedStoreOf(/*nodes=*/2, /*n=*/2, round_ms)),
          ahead_(ahead), behind_(3 - ahead), round_ms_(round_ms)
    {
        cluster_.step_ms = round_ms / kStepsPerRound;
        cluster_.Load(t.Between(20, 40));
        cluster_.Run(round_ms / 2);
    }

    void Close()
    {
        cluster_.Close();
    }

    void ExpectNoFalseSuspicion()
    {
        Update();
        // The requests that the node sent while it opened or stored the test's
        // writes were lost, so they must not count.
        cluster_.Post({behind_, ahead_, MessageOf(MESSAGE_PONG)});
        for (uint32_t step = 0; step < 4 * kStepsPerRound; step++) {
            cluster_.Run(cluster_.step_ms);
            ExpectNoSuspects(t_, &cluster_, ahead_);
        }
    }

    void ExpectSubtleDifferencesFound()
    {
        const std::vector<std::string> sets = SimilarSets();
        const std::string prefix(KEY_SIZE_MAX - 1, 'k');

        cluster_.Write(ahead_, {{"a", sets[0]}, {"b", sets[0]}});
        cluster_.ExpectConvergence(
            "if one of them lacks two keys that have equal sets");
        cluster_.Write(ahead_, {{"a", sets[1]}});
        cluster_.ExpectConvergence("if their sets differ in only one counter");
        cluster_.Write(ahead_, {{"b", sets[1]}});
        cluster_.Write(behind_, {{"b", sets[2]}});
        cluster_.ExpectConvergence(
            "if their sets are concurrent, but have equal values");
        cluster_.Write(ahead_, {{prefix + "1", SetNumber(1)}});
        cluster_.Write(behind_, {{prefix + "2", SetNumber(1)}});
        cluster_.ExpectConvergence(
            "if they hold the same set under different keys");
    }

    void ExpectRecoveryAtEachMessage()
    {
        for (uint64_t lost = 1; lost <= 12; lost++)
            for (const node_id crashed :
                 {node_id{0}, lost % 2 ? ahead_ : behind_}) {
                uint64_t sent = 0;

                Update();
                cluster_.faulty_network =
                    [&](const SyncCluster::Packet &packet) {
                        if (++sent != lost)
                            cluster_.Post(packet);
                    };
                for (uint32_t step = 0;
                     step < 2 * kStepsPerRound && sent < lost; step++)
                    cluster_.Run(cluster_.step_ms);
                if (crashed != 0)
                    cluster_.Node(crashed).CrashAndRestart();
                cluster_.ExpectConvergence(Format(
                    "after message {} of a repair was lost{}", lost,
                    crashed != 0 ? Format(" and node {} restarted", crashed)
                                 : ""));
            }
    }

    void ExpectRecoveryFromLostValues()
    {
        const uint64_t rounds = t_.Between(18, 24);

        Update();
        cluster_.faulty_network = [&](const SyncCluster::Packet &packet) {
            if (!BytesOf(packet.message).contains(Value()))
                cluster_.Post(packet);
        };
        cluster_.Run(rounds * round_ms_);
        cluster_.ExpectConvergence(
            "after every message with the new value was lost for " +
            Count(rounds, "round"));
    }

    void ExpectRecoveryFromLongSilence()
    {
        // An interval that keeps doubling would now exceed the time budget.
        const uint64_t rounds = t_.Between(135, 145);

        cluster_.Run(rounds * round_ms_);
        Update();
        cluster_.ExpectConvergence("after " + Count(rounds, "idle round"));
        cluster_.Run(10 * round_ms_);
        cluster_.Wipe(behind_);
        cluster_.ExpectConvergence(
            Format("after node {} has lost its disk", behind_));
        Update();
        cluster_.faulty_network = [](const SyncCluster::Packet &) {};
        cluster_.Run(rounds * round_ms_);
        cluster_.ExpectConvergence("after a partition of " +
                                   Count(rounds, "round"));
        Update();
        cluster_.Node(ahead_).CrashAndRestart();
        cluster_.ExpectConvergence(
            Format("after node {} has restarted", ahead_));
    }

    void ExpectRepeatedRepairs()
    {
        for (uint64_t repairs = 0; repairs < 70; repairs++) {
            Update();
            cluster_.ExpectConvergence("after " + Count(repairs, "repair") +
                                       " of the same key");
        }
    }

    void ExpectLargeValueRepaired()
    {
        cluster_.Write(
            ahead_,
            {{"large", SetOf({{7, 1, std::string(VALUE_SIZE_MAX, 'v')}})}});
        cluster_.ExpectConvergence("if a value has VALUE_SIZE_MAX bytes");
    }

  private:
    std::string Value() const
    {
        return Format("update {}", updates_);
    }

    void Update()
    {
        updates_++;
        cluster_.Write(ahead_, {{"x", SetOf({{7, updates_, Value()}})}});
    }

    Trial &t_;
    SyncCluster cluster_;
    const node_id ahead_, behind_;
    const uint64_t round_ms_;
    uint64_t updates_ = 0;
};

// Catches weak hashes, unbounded backoff, and a node that remembers a peer as
// being up to date.
GRADED_WORLD(
    AntiEntropy, ConvergesAfterAnyHistory, /*cases=*/1, /*explored=*/0,
    "Replicas find any difference and repair it without further writes, even "
    "after a lost message, a restart, a lost disk or a long silence.")
{
    for (const node_id ahead : {1, 2}) {
        QuietPair pair(t, ahead, ahead == 1 ? 20 : 60000);

        pair.ExpectNoFalseSuspicion();
        pair.ExpectSubtleDifferencesFound();
        pair.ExpectRecoveryFromLostValues();
        pair.ExpectRecoveryAtEachMessage();
        pair.ExpectRecoveryFromLongSilence();
        if (ahead == 1)
            pair.ExpectRepeatedRepairs();
        else
            pair.ExpectLargeValueRepaired();
        pair.Close();
    }
}

// This test staggers the rounds of the two nodes. If they coincided, the
// replies to a node's own comparison would mask a wrong call to detector_asked.
GRADED_WORLD(AntiEntropy, SuspectsNoHealthyPeer, /*cases=*/0, /*explored=*/0,
             "A node calls detector_asked only for messages that get a reply, "
             "so it never suspects a healthy peer.")
{
    const Setup setup = TimedStoreOf(/*nodes=*/2, /*n=*/2, /*round_ms=*/100);
    SyncCluster cluster(t, setup);

    cluster.step_ms = setup.sync_ms / kStepsPerRound;
    cluster.Load(/*count=*/2);
    cluster.Run(setup.sync_ms / 4);
    cluster.Node(2).CrashAndRestart(); // shifts the node's rounds
    cluster.Diverge(/*count=*/2);
    // The messages that the nodes sent during those steps were lost.
    cluster.Post({1, 2, MessageOf(MESSAGE_PONG)});
    cluster.Post({2, 1, MessageOf(MESSAGE_PONG)});
    for (uint32_t step = 0; step < 3 * kStepsPerRound; step++) {
        cluster.Run(cluster.step_ms);
        for (const node_id node : {1, 2})
            ExpectNoSuspects(t, &cluster, node);
    }
    cluster.Close();
}

// Sends a node two successive versions of a key, as a peer's anti-entropy
// would. Returns the requests that the node sends in response, except those
// with background operation numbers.
SentMessages LowRequestsAfterRepairs(Trial &t, uint32_t sync_ms)
{
    Setup setup = SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1);
    SentMessages requests;

    setup.sync_ms = sync_ms;
    SingleNode node(t, NodeOf(setup, /*self=*/1));

    for (const uint64_t counter : {1, 2})
        for (const auto &[to, message] : node.Tell(
                 /*from=*/2,
                 MessageOf(MESSAGE_MERGE, uint64_t{1} << 63 | counter, "x",
                           SetOf({{7, counter, "a"}}))))
            if ((IsQuery(message.kind) || IsWrite(message)) &&
                !IsBackground(message))
                requests.emplace_back(to, message);
    node.Close();
    return requests;
}

// A coordinator may react to a "merge" too, so this test compares the node with
// one that has no anti-entropy.
GRADED_WORLD(AntiEntropy, UsesItsOwnOperationNumbers, /*cases=*/0,
             /*explored=*/0,
             "Anti-entropy sets the highest bit of its operation numbers, even "
             "in a request that a peer's \"merge\" has triggered.")
{
    const bool coordinator_reacts =
        !LowRequestsAfterRepairs(t, /*sync_ms=*/0).empty();
    const SentMessages requests = LowRequestsAfterRepairs(t, /*sync_ms=*/100);

    t.Expect(requests.empty() || coordinator_reacts,
             "anti-entropy sets the highest bit of its operation numbers, so "
             "that no reply counts towards a client's quorum",
             DescribeSent(requests));
}

// Comparing all ranges of this pair takes many rounds, even if none differs.
void ExpectManyRangesRefilled(Trial &t)
{
    Setup setup = TimedStoreOf(/*nodes=*/12, /*n=*/6, /*round_ms=*/20);
    std::vector<node_id> members(setup.nodes);

    setup.ring.tokens = 64;
    std::ranges::iota(members, 11);
    SyncCluster cluster(t, setup, members);
    const node_id survivor = members[t.Choose(6)],
                  wiped = members[6 + t.Choose(6)];
    Sets shared;

    for (const node_id node : members)
        if (node != survivor && node != wiped)
            cluster.Stop(node);
    for (const auto &[owners, key] : KeyPerRange(cluster, "key"))
        if (std::ranges::contains(owners, survivor) &&
            std::ranges::contains(owners, wiped))
            shared[key] = SetNumber(1);
    cluster.Write(survivor, shared);
    cluster.ExpectConvergence(Format("if node {} has an empty disk, and shares "
                                     "{} with its only healthy peer",
                                     wiped, Count(shared.size(), "range")));
    cluster.Close();
}

// The survivor never stores anything, so only its own rounds start a repair.
void ExpectIdlePairRefilled(Trial &t)
{
    const Setup setup = TimedStoreOf(/*nodes=*/2, /*n=*/2, /*round_ms=*/20);
    const auto wiped = static_cast<node_id>(t.Between(1, 2));
    SyncCluster cluster(t, setup);

    cluster.Write(3 - wiped, {{"x", SetNumber(1)}});
    for (const uint64_t rounds : {600, 0, 3}) {
        cluster.Run(rounds * setup.sync_ms);
        cluster.Wipe(wiped);
        cluster.ExpectConvergence(
            Format("each time that node {} loses its disk, after 600 rounds "
                   "without a write",
                   wiped));
    }
    cluster.Close();
}

// A third owner dies at each message of a repair in turn, and stays down.
void ExpectRefillAfterInterruptedRepair(Trial &t)
{
    const Setup setup = TimedStoreOf(/*nodes=*/3, /*n=*/3, /*round_ms=*/20);
    const auto survivor = static_cast<node_id>(t.Between(1, 3));
    const node_id dying = survivor % 3 + 1, wiped = dying % 3 + 1;
    SyncCluster cluster(t, setup);

    for (uint64_t last = 1; last <= 10; last++) {
        uint64_t sent = 0;

        cluster.unreachable = {wiped};
        cluster.Write(survivor, {{"x", SetOf({{7, last, "a"}})}});
        cluster.ExpectConvergence(Format("while node {} is down", wiped));
        cluster.Run(3 * setup.sync_ms);
        for (const node_id node : {survivor, dying})
            cluster.WriteUnchecked(node, {{"y", SetOf({{node, last, "b"}})}});
        cluster.faulty_network = [&](const SyncCluster::Packet &packet) {
            if (packet.to != wiped && ++sent <= last)
                cluster.Post(packet);
        };
        for (uint32_t ms = 0; ms < 4 * setup.sync_ms && sent <= last; ms++)
            cluster.Run(/*ms=*/1);
        cluster.Run(/*ms=*/2); // delivers the messages in flight
        cluster.unreachable = {dying};
        cluster.Wipe(wiped);
        cluster.ExpectConvergence(Format("after node {} died at message {} of "
                                         "a repair, and node {} lost its disk",
                                         dying, last, wiped));
    }
    cluster.Close();
}

// The keys are long, binary or prefixes of each other, and some values are
// empty or large. Each writer has to rebuild its trees from its disk.
void ExpectUnusualKeysRefilled(Trial &t)
{
    SyncCluster cluster(t, TimedStoreOf(/*nodes=*/2, /*n=*/2, /*round_ms=*/20));
    const size_t value_sizes[] = {0, 1, 300, 9000};

    for (const size_t count : {8, 24}) {
        const node_id writer = count == 8 ? 1 : 2;
        Sets sets;

        for (size_t i = 0; i < count; i++) {
            std::string key(i < 16 ? KEY_SIZE_MAX - i : i - 15,
                            "\0\xff"[i % 2]);

            sets[key] =
                SetOf({{7, count, std::string(value_sizes[i % 4], 'v')}});
        }
        cluster.Write(writer, sets);
        cluster.Node(writer).CrashAndRestart();
        cluster.ExpectConvergence(
            "if several binary keys have nearly KEY_SIZE_MAX bytes");
        cluster.Wipe(writer);
        cluster.ExpectConvergence(
            "after a disk with long binary keys was lost");
    }
    cluster.Close();
}

// Catches a limit on the duration of a comparison, slowly growing backoff, a
// request that is retried forever, and a buffer that fits only short keys.
GRADED_WORLD(AntiEntropy, RefillsAnEmptyDisk, /*cases=*/1, /*explored=*/0,
             "An owner with an empty disk regains every key, even if it shares "
             "many ranges, the keys are long, the cluster has been idle, or "
             "another owner has died during a repair.")
{
    ExpectManyRangesRefilled(t);
    ExpectIdlePairRefilled(t);
    ExpectRefillAfterInterruptedRepair(t);
    ExpectUnusualKeysRefilled(t);
    ExpectAgedPairRefilled(t, /*rounds=*/2000, /*peer_is_down=*/false);
}

// Until it has handed a key off, a former owner holds an old copy of the key.
void ExpectFormerOwnersIgnored(Trial &t)
{
    const auto n = static_cast<uint32_t>(t.Between(2, 3));
    const Setup setup = SyncedStoreOf(/*nodes=*/n + 1, n, /*r=*/1, /*w=*/1);
    SyncCluster cluster(t, setup);
    const auto keys = KeyPerRange(cluster, "key");

    for (const auto &[owners, key] : keys) {
        for (node_id node = 1; node <= setup.nodes; node++)
            cluster.WriteUnchecked(node, {{key, SetOf({{7, 1, "old"}})}});
        cluster.Write(owners[t.Choose(n)], {{key, SetOf({{7, 2, "new"}})}});
    }
    cluster.RestartAll();
    cluster.Run(10 * setup.sync_ms);
    cluster.ExpectConvergence("if a former owner still holds each key");
    cluster.Close();
}

// Catches a protocol that assumes that a node owns all of its keys, or that all
// nodes have the same ring, or that consumes the replies to hints.
GRADED_WORLD(AntiEntropy, FollowsChangesOfOwnership, /*cases=*/1,
             /*explored=*/0,
             "When nodes join and leave, each key ends up on its new owners "
             "and on no other node. This test also uses handoff.c and "
             "gossip.c, if they are implemented.")
{
    const Setup setup = GossipStoreOf(/*nodes=*/5, /*first=*/4);
    std::vector<std::string> keys;

    ExpectRepliesReachCoordinator(t);
    ExpectFormerOwnersIgnored(t);
    // Joins need handoff and gossip, but part E can be completed without them.
    if (!CanOpen(setup))
        return;
    World world(t, setup);
    StoreClient client{t, &world, "a put succeeds if W owners are reachable",
                       setup.give_up_ms};
    const uint32_t leaver = DrawNode(t, /*first=*/2, /*last=*/4);
    const auto write = [&] {
        for (int i = 0; i < 5; i++) {
            keys.push_back(KeyNumber(keys.size()));
            client.Put(Node(1), keys.back(), ValueName(keys.size()));
        }
    };

    write();
    AdminJoin(&world, DrawNode(t, setup), /*who=*/5);
    ExpectSettled(&world, setup, keys);
    // The node leaves while other nodes hold hints for it.
    world.Crash(leaver);
    write();
    AdminLeave(&world, Node(1), IdOf(leaver));
    world.Quiet(5 * setup.gossip_ms);
    world.Restart(leaver);
    ExpectSettled(&world, setup, keys);
    world.Close();
}

} // namespace
} // namespace judge

// figures_scale.cc: measures how one node of a large cluster catches up, first
// after missing some puts and then after losing its disk.
#include "lab4-failure/antientropy_fixture.h"
#include "lab4-failure/figures_measure.h"

#include <algorithm>
#include <stdexcept>

extern "C" {
#include "wire/wire.h"
}

namespace judge
{
namespace
{

// The number of keys written before the crash, and again during the downtime.
constexpr uint64_t kMissed = 200;
constexpr uint32_t kSyncMs = 1000;
constexpr uint64_t kDownMs = 500, kTimeoutMs = 120 * 1000;
constexpr uint32_t kFailedNode = Node(1);

// Returns `count` keys that a node owns. This function avoids ReplicasOf, which
// rebuilds the ring for every key.
std::vector<std::string> KeysOf(const Setup &setup, uint32_t owner,
                                uint64_t count)
{
    std::vector<std::pair<Digest, uint32_t>> tokens;
    std::vector<std::string> keys;

    for (const uint32_t node : AllNodes(setup))
        for (uint32_t i = 0; i < setup.ring.tokens; i++)
            tokens.emplace_back(Md5(BigEndian(setup.ring.seed, 8) +
                                    BigEndian(IdOf(node), 4) + BigEndian(i, 4)),
                                node);
    std::ranges::sort(tokens);
    for (uint64_t i = 0; keys.size() < count; i++) {
        const std::string key = ManyKey(i);
        auto at = std::ranges::lower_bound(
            tokens, std::make_pair(Md5(key), uint32_t(0)));
        std::vector<uint32_t> owners;

        while (owners.size() < setup.n) {
            if (at == tokens.end())
                at = tokens.begin();
            if (!std::ranges::contains(owners, at->second))
                owners.push_back(at->second);
            ++at;
        }
        if (std::ranges::contains(owners, owner))
            keys.push_back(key);
    }
    return keys;
}

// Tracks the repair traffic and the keys that the recovering node has received.
struct TrafficMonitor {
    std::set<std::string> missing; // keys that the node has not received
    uint64_t bytes = 0, own_bytes = 0;
    bool opaque = false; // the node has been sent a "sync"

    void Sent(uint32_t from, uint32_t to, std::string_view bytes_sent)
    {
        struct message message;

        if (from == to || message_decode(&message, Slice(bytes_sent)) != DYN_OK)
            return;
        bytes += bytes_sent.size();
        own_bytes +=
            from == kFailedNode || to == kFailedNode ? bytes_sent.size() : 0;
        if (to == kFailedNode && message.versions.size > 0)
            missing.erase(std::string(View(message.key)));
        opaque = opaque || (to == kFailedNode && message.kind == MESSAGE_SYNC);
    }

    // Only the node's store shows which keys a "sync" has carried.
    void ReadStore(const World &world, const Setup &setup)
    {
        const std::vector<std::string> keys(missing.begin(), missing.end());
        NodeSetup node = NodeOf(setup, IdOf(kFailedNode));

        node.disk = world.DiskOf(kFailedNode);
        const auto sets = StoredSetsOf(node, world.Stored(kFailedNode), keys);
        for (size_t i = 0; i < keys.size(); i++)
            if (!sets[i].empty())
                missing.erase(keys[i]);
    }
};

// Calls `restart` and runs the simulation until the node has received all of
// `keys`.
Recovery Await(World *world, TrafficMonitor *monitor, const Setup &setup,
               const std::vector<std::string> &keys,
               const std::function<void()> &restart)
{
    constexpr uint64_t kPollMs = 5;
    const uint32_t nodes = setup.nodes;
    Recovery recovery;

    *monitor = TrafficMonitor();
    monitor->missing.insert(keys.begin(), keys.end());
    recovery.nodes = nodes;
    recovery.missed = keys.size();
    restart();
    while (!monitor->missing.empty()) {
        if (recovery.ms >= kTimeoutMs)
            throw std::runtime_error(
                Format("in a cluster of {} nodes, {} of {} keys had not "
                       "reached their owner after {} seconds",
                       nodes, monitor->missing.size(), keys.size(),
                       kTimeoutMs / 1000));
        const uint64_t writes = world->Writes();
        world->Quiet(kPollMs);
        if (monitor->opaque && world->Writes() != writes)
            monitor->ReadStore(*world, setup);
        recovery.ms += kPollMs;
    }
    recovery.bytes = monitor->bytes;
    recovery.own_bytes = monitor->own_bytes;
    return recovery;
}

void PutAll(World *world, const Setup &setup, Trial *trial,
            const std::vector<std::string> &keys)
{
    std::vector<int> puts;

    for (size_t i = 0; i < keys.size(); i++) {
        const uint32_t node = DrawNode(*trial, 2, setup.nodes);

        puts.push_back(world->BeginPut(node, keys[i], std::string(100, 'v')));
        world->Quiet(5);
    }
    world->Quiet(setup.give_up_ms);
    for (const int put : puts)
        if (!Succeeded(OperationOf(*world, put)))
            throw std::runtime_error(
                DescribeOperation(OperationOf(*world, put)) +
                " failed, although no node other than "
                "node 1 is down");
}

} // namespace

Scale ScaleOf(uint32_t nodes, uint64_t seed)
{
    Setup setup = RepairedStoreOf(nodes, /*n=*/3, /*r=*/2, /*w=*/2);
    Trial trial(nullptr, Choices(seed));
    TrafficMonitor monitor;
    Scale scale;

    setup.sloppy = 1;
    setup.sync_ms = kSyncMs;
    // Every node builds its own ring, so keep the rings small.
    setup.ring.tokens = 1;
    setup.event_limit = 20 * 1000 * 1000;
    setup.on_send = [&](uint32_t from, uint32_t to, std::string_view bytes) {
        monitor.Sent(from, to, bytes);
    };
    std::vector<std::string> keys = KeysOf(setup, kFailedNode, 2 * kMissed);
    const std::vector<std::string> before(keys.begin(), keys.begin() + kMissed),
        missed(keys.begin() + kMissed, keys.end());

    World world(trial, setup);
    PutAll(&world, setup, &trial, before);
    world.Crash(kFailedNode);
    world.Quiet(kDownMs);
    PutAll(&world, setup, &trial, missed);
    scale.hints = Await(&world, &monitor, setup, missed,
                        [&] { world.Restart(kFailedNode); });
    world.Quiet(10 * kSyncMs);
    scale.trees = Await(&world, &monitor, setup, keys,
                        [&] { world.RestartEmpty(kFailedNode); });
    world.Close();
    return scale;
}

} // namespace judge

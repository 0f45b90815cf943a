#include "harness/world/single_node.h"
#include "lab4-failure/gossip_model.h"

#include "harness/base/bytes.h"
#include "harness/world/set_text.h"
#include "harness/world/trace_log.h"

extern "C" {
#include "dynamo/handoff.h"
#include "dynamo/hash.h"
}

#include <set>

namespace judge
{

namespace
{

// Returns the values that a node reports for each key in reply to "versions?".
// These include the values in its hints.
std::vector<std::vector<std::string>>
ValuesHeld(const NodeSetup &node, const Entries &disk,
           const std::vector<std::string> &keys)
{
    std::vector<std::vector<std::string>> values;

    for (const std::string &set : StoredSetsOf(node, disk, keys)) {
        values.emplace_back();
        for (const DottedValue &version :
             ReadSet(set).value_or(std::vector<DottedValue>()))
            values.back().push_back(version.value);
    }
    return values;
}

} // namespace

std::string KeyNumber(uint64_t number)
{
    std::string key = "key" + std::to_string(number);

    if (number % 4 == 3)
        key.resize(KEY_SIZE_MAX, '.');
    return key;
}

Setup SloppyStoreOf(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w)
{
    Setup setup = StoreOf("dynamo", nodes, n, r, w);

    setup.sloppy = 1;
    setup.handoff_ms = 100;
    setup.held = ValuesHeld;
    return setup;
}

Setup HintlessStoreOf(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w)
{
    Setup setup = SloppyStoreOf(nodes, n, r, w);

    setup.handoff_ms = UINT32_MAX; // never
    return setup;
}

Setup SyncedStoreOf(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w)
{
    Setup setup = HintlessStoreOf(nodes, n, r, w);

    setup.sloppy = 0;
    setup.sync_ms = 100;
    return setup;
}

Setup RepairedStoreOf(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w)
{
    Setup setup = SyncedStoreOf(nodes, n, r, w);

    setup.handoff_ms = 100;
    return setup;
}

uint64_t ConvergenceMs(const Setup &setup)
{
    // Three replicas converge once each has been compared with every other
    // replica twice, so allow enough rounds for that. Also allow time for the
    // failure detectors to notice the nodes that have recovered.
    return (3 * setup.nodes + 4) * setup.sync_ms + RecoveryDetectionMs(setup);
}

uint64_t RecoveryDetectionMs(const Setup &setup)
{
    // The maximum probe interval, plus time for the reply.
    return 21 * setup.retry_ms;
}

void ExpectReplicasAgree(World *world, const Setup &setup,
                         const std::vector<std::string> &keys)
{
    ExpectWithin(world, ConvergenceMs(setup), 5 * setup.sync_ms, [&] {
        return ReplicasAgree(*world, setup, OthersThan(setup, {}), keys);
    });
}

Finding ReplicasAgree(const World &world, const Setup &setup,
                      const std::vector<uint32_t> &members,
                      const std::vector<std::string> &keys)
{
    const std::string rule =
        "once the faults have ended, all replicas of a key soon hold the "
        "same versions";
    std::vector<std::vector<std::string>> held;

    for (uint32_t node = 0; node < setup.nodes; node++) {
        NodeSetup reader = NodeOf(setup, node + 1);

        reader.is_peer = node % 2 == 1;
        reader.disk = world.DiskOf(node);
        held.push_back(StoredSetsOf(reader, world.Stored(node), keys));
    }
    for (size_t i = 0; i < keys.size(); i++) {
        const std::vector<uint32_t> owners =
            ReplicasAmong(setup, members, keys[i]);
        const std::string &first = held[owners[0]][i];

        for (const uint32_t other : setup.gossip_ms > 0
                                        ? OthersThan(setup, owners)
                                        : std::vector<uint32_t>())
            if (!held[other][i].empty())
                return Broken("a node that no longer owns a key transfers its "
                              "versions to the key's owners",
                              "for key \"" + keys[i] + "\", node " +
                                  std::to_string(other + 1) + " still holds " +
                                  SetText(Slice(held[other][i])));

        for (const uint32_t owner : owners)
            if (held[owner][i].empty())
                return Broken(rule, "for key \"" + keys[i] + "\", node " +
                                        std::to_string(owner + 1) +
                                        " is an owner but holds no versions");
            else if (held[owner][i] != first)
                return Broken(rule, "for key \"" + keys[i] + "\", node " +
                                        std::to_string(owners[0] + 1) +
                                        " holds " + SetText(Slice(first)) +
                                        ", but node " +
                                        std::to_string(owner + 1) + " holds " +
                                        SetText(Slice(held[owner][i])));
    }
    return {};
}

uint64_t FailoverMs(const Setup &setup, uint32_t down)
{
    // A node's timeout is twice retry_ms, and an adaptive detector may multiply
    // it by DETECTOR_PATIENCE_MOST. The coordinator consults the detector every
    // retry_ms.
    constexpr uint64_t kTimeoutRetries = 2 * DETECTOR_PATIENCE_MOST;

    return (down + 1) * (kTimeoutRetries + 2) * setup.retry_ms;
}

// ---- Hints ----

namespace
{

// Describes the owner, key and versions of the first hint in a store.
std::string FirstHint(const Entries &stored)
{
    const auto [store_key, set] =
        *stored.lower_bound(std::string(1, static_cast<char>(HINT_PREFIX)));

    if (store_key.size() <= 5)
        return "stored under " + TraceBytes(store_key) +
               ", which is too short to contain an owner and a key";
    return "for node " + std::to_string(FromBigEndian(store_key.substr(1, 4))) +
           ", key \"" + TraceBytes(store_key.substr(5)) +
           "\": " + SetText(Slice(set));
}

} // namespace

Finding NoHintsRemain(const World &world)
{
    for (uint32_t node = 0; node < world.Nodes().size(); node++)
        if (const size_t kept = CountHints(world.Stored(node)); kept > 0)
            return Broken(
                "once all nodes are up and the network has healed, every hint "
                "is delivered to its owner and then deleted",
                "node " + std::to_string(world.Nodes()[node]) + " still has " +
                    std::to_string(kept) +
                    (kept == 1 ? " hint, " : " hints; the first is ") +
                    FirstHint(world.Stored(node)));
    return {};
}

void ExpectHintsDelivered(World *world, uint64_t ms)
{
    for (uint64_t waited = 0;; waited += 50) {
        Finding finding = NoHintsRemain(*world);

        if (finding.verdict == Finding::Verdict::Holds)
            return;
        finding.text =
            std::to_string(ms) + " ms later, " + std::move(finding.text);
        if (waited >= ms)
            world->Expect(finding);
        world->Quiet(50);
    }
}

uint64_t HandoffNumber(const std::string &set)
{
    const Digest hash = Md5(set);

    return FromBigEndian({reinterpret_cast<const char *>(hash.data()), 8}) |
           uint64_t{1} << 63;
}

// ---- Sets ----

std::string SetOf(const std::vector<DottedValue> &versions)
{
    std::map<node_id, uint64_t> clock;
    std::string entries, rest;

    for (const DottedValue &version : versions) {
        clock[version.name] = std::max(clock[version.name], version.counter);
        rest += BigEndian(version.name, 4) + BigEndian(version.counter, 8) +
                BigEndian(version.value.size(), 4) + version.value;
    }
    for (const auto &[name, counter] : clock)
        entries += BigEndian(name, 4) + BigEndian(counter, 8) + BigEndian(0, 8);
    entries = BigEndian(clock.size(), 4) + entries;
    return BigEndian(entries.size(), 4) + entries +
           BigEndian(versions.size(), 4) + rest;
}

std::optional<std::vector<DottedValue>> ReadSet(const std::string &set)
{
    std::vector<DottedValue> versions;
    size_t at = 0;
    bool complete = true;
    const auto take = [&](size_t size) {
        complete = complete && size <= set.size() - at;
        at += complete ? size : 0;
        return complete ? set.substr(at - size, size) : "";
    };
    const auto number = [&](size_t size) { return FromBigEndian(take(size)); };

    if (set.empty())
        return versions;
    take(number(4));
    for (uint64_t left = number(4); complete && left > 0; left--) {
        DottedValue version;

        version.name = static_cast<node_id>(number(4));
        version.counter = number(8);
        version.value = take(number(4));
        versions.push_back(version);
    }
    return complete ? std::optional(versions) : std::nullopt;
}

std::vector<DottedValue> VersionsOf(Trial &t, const std::string &set)
{
    const auto versions = ReadSet(set);

    t.Expect(versions.has_value(), "a set encoded as specified in dvv.h",
             "a truncated encoding: " + ShowBytes(set));
    return *versions;
}

// ---- Runs ----

namespace
{

const char *const kHealedRule =
    "operations succeed once all nodes are up and the network has healed";

std::vector<std::string> KeysPut(const World &world)
{
    std::set<std::string> keys;

    for (const Operation &operation : world.Operations())
        if (operation.is_put && operation.returned != kNever &&
            operation.code == DYN_OK)
            keys.insert(operation.key);
    return {keys.begin(), keys.end()};
}

// Reads every key through every node. Returns the start time of the first get.
uint64_t ReadAll(World *world, const Setup &setup)
{
    uint64_t began = kNever;
    std::set<std::string> keys;

    for (const Operation &operation : world->Operations())
        keys.insert(operation.key);
    for (const std::string &key : keys)
        for (uint32_t node = 0; node < setup.nodes; node++) {
            const int get = world->Invoke(node, false, key, "");

            Await(world, get, FailoverMs(setup, setup.nodes));
            ExpectReplyCode(world, get, DYN_OK, kHealedRule);
            began = std::min(began, OperationOf(*world, get).invoked);
        }
    return began;
}

} // namespace

void ExpectNothingIsLostInTheEnd(Trial &t, Setup setup,
                                 const ReadModifyWriteLoad &shoppers,
                                 const std::vector<AdminCommand> &commands)
{
    constexpr uint64_t kHandoffTimeoutMs = 60 * 1000;
    // The maximum amount by which a clock can be set back (see StrikeSkew).
    // Setting a clock back delays probes by the same amount.
    constexpr uint64_t kSetBackMs = 3000;

    setup.read_at_the_end = false;
    World world(t, setup);
    AddReadModifyWriteClients(t, &world, setup, shoppers);
    world.Administrator(commands);
    world.Run();
    // A node that was partitioned for a long time still suspects other nodes,
    // and would read from their fallback nodes.
    world.Quiet(kSetBackMs + RecoveryDetectionMs(setup));
    PutValue(&world, 0, kFinalWriteKey, "new", -1,
             FailoverMs(setup, setup.nodes), kHealedRule);
    if (setup.gossip_ms > 0) {
        ExpectSettled(&world, setup, KeysPut(world));
    } else {
        ExpectHintsDelivered(&world, kHandoffTimeoutMs);
        if (setup.sync_ms > 0) {
            ExpectReplicasAgree(&world, setup, KeysPut(world));
        } else {
            (void)ReadAll(&world, setup); // triggers read repair
        }
    }
    const uint64_t agreed = ReadAll(&world, setup);
    world.Expect(NothingIsLost(world.Operations(), {agreed}));
    world.Close();
}

} // namespace judge

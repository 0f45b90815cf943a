#include "lab4-failure/store_fixture.h"

#include "judge/support/bytes.h"
#include "simulator/monitors/node_copy.h"
#include "simulator/set_text.h"
#include "simulator/single_node.h"
#include "simulator/step_control.h"
#include "simulator/trace_log.h"
#include "trace/event_text.h"

extern "C" {
#include "dynamo/handoff.h"
#include "wire/wire.h"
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
    std::string key = Format("key{}", number);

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

std::vector<node_id> FullPreferenceList(Setup setup, const std::string &key)
{
    setup.n = setup.nodes;
    return IdsOf(ReplicasOf(setup, key));
}

uint64_t ConvergenceMs(const Setup &setup, uint64_t keys)
{
    // The time budget of antientropy.h. A round trip takes 2 ms.
    constexpr uint64_t kRoundsPerNode = 40, kMsPerKey = 10 * 2;

    return kRoundsPerNode * setup.nodes * setup.sync_ms + kMsPerKey * keys +
           RecoveryDetectionMs(setup);
}

uint64_t RecoveryDetectionMs(const Setup &setup)
{
    // The maximum probe interval, plus time for the reply.
    return 21 * setup.retry_ms;
}

void ExpectRepairedWithin(World *world, uint64_t ms, uint64_t pause_ms,
                          const std::function<RepairFinding()> &check)
{
    const uint64_t deadline_us = world->NowUs() + ms * 1000;

    ExpectWithin(world, ms, pause_ms, [&] {
        RepairFinding finding = check();

        if (world->NowUs() >= deadline_us) {
            finding.text = Format("after {} ms, {}", ms, finding.text);
            StepControl(*world).ExpectRepaired(finding, finding.node);
        }
        return finding;
    });
}

void ExpectReplicasAgree(World *world, const Setup &setup,
                         const std::vector<std::string> &keys,
                         std::optional<uint32_t> down)
{
    const uint64_t ms = ConvergenceMs(setup, keys.size());

    ExpectRepairedWithin(world, ms, 5 * setup.sync_ms, [&] {
        return ReplicasAgree(*world, setup, AllNodes(setup), keys, down);
    });
}

RepairFinding ReplicasAgree(const World &world, const Setup &setup,
                            const std::vector<uint32_t> &members,
                            const std::vector<std::string> &keys,
                            std::optional<uint32_t> down)
{
    const std::string rule =
        "once the faults have ended, all replicas of a key soon hold the "
        "same versions";
    std::vector<std::vector<std::string>> held;

    for (const uint32_t node : AllNodes(setup)) {
        NodeSetup reader = NodeOf(setup, IdOf(node));

        reader.is_peer = IdOf(node) % 2 == 0;
        reader.disk = world.DiskOf(node);
        held.push_back(StoredSetsOf(reader, world.Stored(node), keys));
    }
    for (size_t i = 0; i < keys.size(); i++) {
        std::vector<uint32_t> owners = ReplicasAmong(setup, members, keys[i]);

        std::erase(owners, down);
        if (owners.empty())
            continue;
        const std::string &first = held[owners[0]][i];
        std::map<node_id, std::string> sets;
        std::vector<std::string> names;

        for (const uint32_t owner : owners) {
            sets[IdOf(owner)] = held[owner][i];
            names.push_back(NodeName(IdOf(owner)));
        }
        for (const uint32_t other : setup.gossip_ms > 0
                                        ? OthersThan(setup, owners)
                                        : std::vector<uint32_t>())
            if (!IsEmptySet(held[other][i]))
                return {Broken("a node that no longer owns a key transfers its "
                               "versions to the key's owners",
                               NodeName(IdOf(other)) + " still holds " +
                                   KeyText(keys[i]) +
                                   ", which now belongs to " + Listed(names),
                               keys[i]),
                        IdOf(other)};

        for (const auto &[owner, set] : sets)
            if (IsEmptySet(set) && IsEmptySet(first) ? !down : set != first) {
                const StaleReplica stale =
                    DescribeStaleReplica(keys[i], /*dotted=*/true, sets, owner);
                RepairFinding finding = {Broken(rule, stale.text, keys[i]),
                                         stale.node};

                finding.pattern = "diverged replicas";
                return finding;
            }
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

// ---- Messages ----

OwnedMessage MessageOf(message_kind kind, uint64_t operation,
                       const std::string &key, const std::string &versions)
{
    OwnedMessage message;

    message.kind = kind;
    message.operation = operation;
    message.key = key;
    message.versions = versions;
    return message;
}

std::string DescribeMessage(const OwnedMessage &message)
{
    std::string text = Format("\"{}\" ({}", message_label(message.kind),
                              DescribeOperationNumber(message.operation));

    if (message.kind == MESSAGE_ASK_TREE || message.kind == MESSAGE_TREE) {
        text += ", range";
        for (size_t at = 0; at + 4 <= message.range.size(); at += 4)
            text += Format(" {}", FromBigEndian(message.range.substr(at, 4)));
        text += message.path.empty() ? ", the whole tree" : ", subtree ";
        for (const char digit : message.path.substr(0, 40))
            text +=
                digit >= 0 && digit < 16 ? "0123456789abcdef"[int{digit}] : '?';
    } else {
        text += ", key \"" + TraceBytes(message.key) + "\"";
    }
    if (message.kind == MESSAGE_HINT || message.kind == MESSAGE_HINTED ||
        message.kind == MESSAGE_STAND_IN)
        text += Format(", owner {}", message.owner);
    return text + ")";
}

std::string DescribeSent(const SentMessages &sent)
{
    constexpr size_t kMaxListed = 6;
    std::string text;

    for (size_t i = 0; i < sent.size() && i < kMaxListed; i++)
        text += Format("{}{} to node {}", i > 0 ? "; " : "",
                       DescribeMessage(sent[i].second), sent[i].first);
    if (sent.size() > kMaxListed)
        text += Format("; and {} more", sent.size() - kMaxListed);
    return text.empty() ? "no message" : text;
}

// ---- Hints ----

std::string StoredHint(const Entries &stored, node_id owner,
                       const std::string &key)
{
    const auto at = stored.find(HintStoreKey(owner, key));

    return at == stored.end() ? "" : at->second;
}

namespace
{

// Reports the first hint in the store of `holder`.
RepairFinding RemainingHint(node_id holder, const Entries &stored)
{
    const char *const rule =
        "once its owner is reachable, every hint is delivered and then deleted";
    const std::string &store_key =
        stored.lower_bound(std::string(1, static_cast<char>(HINT_PREFIX)))
            ->first;

    if (store_key.size() <= 5)
        return {Broken(rule, NodeName(holder) +
                                 " has an entry under HINT_PREFIX whose name "
                                 "is too short to contain an owner and a key"),
                holder};
    const auto owner =
        static_cast<node_id>(FromBigEndian(store_key.substr(1, 4)));

    return {Broken(rule,
                   Format("{} still holds a hint with {} for {} ({} left)",
                          NodeName(holder), KeyText(store_key.substr(5)),
                          NodeName(owner), Count(CountHints(stored), "hint")),
                   store_key.substr(5)),
            owner};
}

// Returns whether some hint has a version that its owner has never received.
bool IsAnyHintUndelivered(const World &world, const Setup &setup,
                          std::optional<uint32_t> down)
{
    for (const uint32_t node : AllNodes(setup))
        for (const auto &[store_key, set] : world.Stored(node)) {
            if (store_key.size() <= 5 ||
                static_cast<uint8_t>(store_key[0]) != HINT_PREFIX)
                continue;
            const auto owner =
                static_cast<node_id>(FromBigEndian(store_key.substr(1, 4)));
            if (owner < 1 || owner > setup.nodes || owner == IdOf(node))
                return true;
            if (node == down || Node(owner) == down)
                continue;
            const std::string key = store_key.substr(5);
            NodeCopy copy(NodeOf(setup, owner), world.Stored(Node(owner)));
            const auto held = [&] {
                const SentMessages sent = copy.Query(MESSAGE_ASK_VERSIONS, key);

                if (sent.empty())
                    throw NoReplyViolation(owner, key);
                return sent[0].second.versions;
            };
            const std::string before = held();

            (void)copy.Deliver(
                IdOf(node),
                MessageOf(MESSAGE_MERGE, /*operation=*/2, key, set));
            if (held() != before)
                return true;
        }
    return false;
}

} // namespace

RepairFinding NoHintsRemain(const World &world, std::optional<uint32_t> down)
{
    for (const uint32_t node : NodeRange(1, world.Nodes().size())) {
        if (node == down || CountHints(world.Stored(node)) == 0)
            continue;
        Entries stored = world.Stored(node);

        std::erase_if(stored, [&](const auto &entry) {
            return down &&
                   entry.first.starts_with(HintStoreKey(IdOf(*down), ""));
        });
        if (CountHints(stored) > 0)
            return RemainingHint(IdOf(node), stored);
    }
    return {};
}

void ExpectHintsDelivered(World *world, const Setup &setup, uint64_t ms,
                          std::optional<uint32_t> down)
{
    for (uint64_t waited = 0;; waited += 50) {
        RepairFinding finding = NoHintsRemain(*world, down);

        if (finding.verdict == Finding::Verdict::Holds)
            return;
        finding.text = Format("{} ms later, {}", ms, finding.text);
        if (waited >= ms) {
            // A hint that is delivered but never deleted does no harm.
            if (IsAnyHintUndelivered(*world, setup, down))
                finding.pattern = "lost write";
            else
                finding.text += ". The owner has these versions, but the hint "
                                "was never deleted";
            StepControl(*world).ExpectRepaired(finding, finding.node);
        }
        world->Quiet(50);
    }
}

bool CanOpen(const Setup &setup)
{
    try {
        return CodeOfOpen(NodeOf(setup, /*self=*/1)) == DYN_OK;
    } catch (const Violation &violation) {
        if (!violation.unimplemented)
            throw;
        return false;
    }
}

} // namespace judge

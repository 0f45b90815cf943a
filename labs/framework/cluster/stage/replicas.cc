#include "cluster/stage/replicas.h"

#include "judge/support/bytes.h"
#include "judge/support/encoding_text.h"
#include "judge/support/printable.h"
#include "simulator/key_text.h"
#include "simulator/monitors/node_copy.h"
#include "simulator/node_hosts/student_placement.h"
#include "simulator/set_text.h"
#include "simulator/single_node.h"
#include "trace/event_text.h"
#include "trace/reader.h"

extern "C" {
#include "dynamo/handoff.h"
}

#include <map>
#include <sstream>

namespace judge
{
namespace
{

constexpr size_t kHintHeaderSize = 5; // HINT_PREFIX and the owner's ID

bool IsHint(const NodeSetup &setup, const std::string &store_key)
{
    return Speaks(setup.program, PROTOCOL_DYNAMO) &&
           store_key.size() > kHintHeaderSize &&
           static_cast<uint8_t>(store_key[0]) == HINT_PREFIX;
}

// Formats a value on one line, and shortens it if it is long.
std::string ValueText(std::string_view value)
{
    constexpr size_t kShownBytes = 40;
    std::string text;

    for (const char c : Printable(Utf8Prefix(std::string(value), kShownBytes)))
        text += c == '\n' ? "\\x0a" : std::string(1, c);
    if (value.size() > kShownBytes)
        text += Format("... ({} bytes)", value.size());
    return value.empty() ? "''" : text;
}

KeyCopy CopyFromSet(const std::string &set)
{
    const std::vector<std::string> values = SetValues(set);

    // A replica may represent "no versions" either as an empty string or as an
    // empty set.
    return values.empty()
               ? KeyCopy{}
               : KeyCopy{set, FormatVersionSet(set, ValueText).value(), values};
}

KeyCopy CopyFromRegister(const OwnedMessage &reply)
{
    const std::string version =
        Format("{}.{}", reply.version.counter, reply.version.writer);

    if (reply.version.counter == 0)
        return {};
    return {version + " " + reply.value,
            Format("{} (version {})", ValueText(reply.value), version),
            {reply.value}};
}

std::string Describe(node_id node, const KeyCopy &replica)
{
    return NodeName(node) + " holds " +
           (replica.values.empty() ? "nothing" : replica.text);
}

// If the membership can change, uses the ring of the first running node in
// `live`, or of any running node if `live` is empty.
Placement CurrentPlacement(Stage &stage, const std::vector<node_id> &live)
{
    NodeSetup setup = stage.SetupOf(1);

    if (setup.gossip_ms == 0 || !Speaks(setup.program, PROTOCOL_DYNAMO))
        return PlacementOf(setup);
    // Under strategy 3, the owners depend on the order of joins and leaves.
    if (setup.ring.strategy == RING_PARTITIONS)
        for (const node_id node : live.empty() ? setup.members : live)
            if (stage.IsRunning(node))
                if (const auto owners = StatusList(stage, node, "partitions");
                    owners.size() == setup.ring.partitions)
                    return Placement::OfPartitions(owners);
    setup.members = MembersOf(stage, live);
    return PlacementOf(setup);
}

} // namespace

bool CanInspectReplicas(Stage &stage)
{
    return !Speaks(stage.SetupOf(1).program, PROTOCOL_OWN);
}

std::vector<std::pair<std::string, std::string>>
RawEntriesAt(Stage &stage, node_id node, const std::string &suffix)
{
    constexpr size_t kMaxEntries = 20;
    std::vector<std::pair<std::string, std::string>> entries;
    size_t count = 0;

    for (const auto &[key, value] : stage.Stored(node))
        if (key.size() >= suffix.size() &&
            key.substr(key.size() - suffix.size()) == suffix &&
            ++count <= kMaxEntries)
            entries.emplace_back(TraceBytes(key),
                                 DescribeStoredValue({}, TraceBytes(value)));
    if (count > kMaxEntries)
        entries.emplace_back("...", Count(count - kMaxEntries, "more key"));
    return entries;
}

std::vector<KeyCopy> ReplicasIn(NodeSetup setup, Entries stored,
                                const std::vector<std::string> &keys)
{
    const KeyCopy unknown = {"", "", {}, /*is_unknown=*/true};
    std::vector<KeyCopy> replicas;

    if (Speaks(setup.program, PROTOCOL_RING)) {
        // labs/lab1-ring/store.c stores values without any encoding.
        for (const std::string &key : keys)
            if (const auto found = stored.find(key); found != stored.end())
                replicas.push_back({"=" + found->second,
                                    ValueText(found->second),
                                    {found->second}});
            else
                replicas.emplace_back();
    } else if (!protocol_has_contexts(FactsOf(setup.program).protocol)) {
        for (const auto &reply :
             RepliesOfCopy(setup, stored, keys, MESSAGE_READ))
            replicas.push_back(reply ? CopyFromRegister(*reply) : unknown);
    } else {
        // Remove the hints and disable background work. Otherwise the temporary
        // instance would include its hints in the reply, or would query former
        // owners first.
        std::erase_if(stored, [&](const auto &entry) {
            return IsHint(setup, entry.first);
        });
        setup.gossip_ms = setup.sync_ms = 0;
        for (const auto &reply :
             RepliesOfCopy(setup, stored, keys, MESSAGE_ASK_VERSIONS))
            replicas.push_back(reply ? CopyFromSet(reply->versions) : unknown);
    }
    return replicas;
}

std::vector<KeyCopy> ReplicasAt(Stage &stage, node_id node,
                                const std::vector<std::string> &keys)
{
    return ReplicasIn(stage.SetupOf(node), stage.Stored(node), keys);
}

std::vector<StoredHint> HintsAt(Stage &stage, node_id node)
{
    const NodeSetup setup = stage.SetupOf(node);
    std::vector<StoredHint> hints;

    for (const auto &[store_key, set] : stage.Stored(node))
        if (IsHint(setup, store_key))
            hints.push_back(
                {static_cast<node_id>(FromBigEndian(store_key.substr(1, 4))),
                 store_key.substr(kHintHeaderSize), CopyFromSet(set)});
    return hints;
}

std::vector<node_id> StatusList(Stage &stage, node_id node,
                                const std::string &name)
{
    std::istringstream lines(stage.StatusOf(node));
    std::vector<node_id> nodes;

    for (std::string line; std::getline(lines, line);) {
        std::istringstream words(line);
        std::string first;

        if (words >> first && first == name + ":")
            for (node_id listed; words >> listed;)
                nodes.push_back(listed);
    }
    return nodes;
}

std::vector<node_id> MembersOf(Stage &stage, const std::vector<node_id> &live)
{
    const NodeSetup setup = stage.SetupOf(1);
    std::vector<node_id> members;

    if (setup.gossip_ms > 0)
        for (const node_id node : live.empty() ? setup.members : live)
            if (members.empty() && stage.IsRunning(node))
                members = StatusList(stage, node, "members");
    return members.empty() ? setup.members : members;
}

std::vector<node_id> OwnersOf(Stage &stage, const std::string &key)
{
    return CurrentPlacement(stage, {}).Owners(key, stage.SetupOf(1).n);
}

ReplicaDifference FindDifference(Stage &stage,
                                 const std::vector<std::string> &keys,
                                 const std::vector<node_id> &live)
{
    const NodeSetup setup = stage.SetupOf(1);
    const Placement placement = CurrentPlacement(stage, live);
    const program_facts &program = FactsOf(setup.program);
    const bool keeps_sets = program.protocol != PROTOCOL_REGISTER;
    std::map<node_id, std::vector<KeyCopy>> replicas;

    for (const node_id node : live.empty() ? setup.members : live)
        for (const StoredHint &hint : HintsAt(stage, node))
            return {hint.key, Format("{} still holds a hint with {} for {}",
                                     NodeName(node), KeyText(hint.key),
                                     NodeName(hint.owner))};
    for (size_t i = 0; i < keys.size(); i++) {
        const std::vector<node_id> owners = placement.Owners(keys[i], setup.n);

        for (const node_id owner : owners) {
            if (!replicas.contains(owner))
                replicas[owner] = ReplicasAt(stage, owner, keys);
            const KeyCopy &first = replicas[owners[0]][i],
                          &other = replicas[owner][i];

            if (other.is_unknown)
                return {keys[i], NoReplyViolation(owner, keys[i]).seen};
            if (other.encoded != first.encoded)
                return {keys[i], keeps_sets
                                     ? DescribeStaleReplica(
                                           keys[i], !program.plain_clocks,
                                           {{owners[0], first.encoded},
                                            {owner, other.encoded}},
                                           owner)
                                           .text
                                     : "for " + KeyText(keys[i]) + ", " +
                                           Describe(owners[0], first) +
                                           ", but " + Describe(owner, other)};
        }
    }
    return {};
}

std::string Divergence(Stage &stage, const std::vector<std::string> &keys,
                       const std::vector<node_id> &live)
{
    return FindDifference(stage, keys, live).text;
}

void CheckCoordinator(Stage &stage, node_id node)
{
    if (Speaks(stage.SetupOf(node).program, PROTOCOL_DYNAMO) &&
        !StatusList(stage, node, "lab3-coordinator").empty())
        throw Violation{
            ViolationKind::Expectation, "",
            "your coordinator.c does not support lab 4 yet: "
            "coordinator_rules returns NULL. Extend the file as described in "
            "surroundings.h, or remove it to use the reference "
            "implementation."};
}

void CheckWeights(NodeSetup setup)
{
    if (setup.weights.empty())
        return;
    // Only a program that reads the weights can reject this one.
    setup.weights[0] = 0;
    if (CodeOfOpen(setup) == DYN_OK)
        throw Violation{ViolationKind::Expectation, "",
                        "your " + setup.program +
                            " program ignores the nodes' weights. Build its "
                            "ring with setup_ring (setup.h), or start the "
                            "cluster without weights."};
}

std::string NodeList(const std::vector<node_id> &nodes)
{
    std::string text;

    for (const node_id node : nodes)
        text += (text.empty() ? "" : " ") + std::to_string(node);
    return text;
}

} // namespace judge

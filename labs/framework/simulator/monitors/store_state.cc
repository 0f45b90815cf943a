#include "simulator/monitors/store_state.h"

#include "simulator/monitors/node_copy.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>
#include <cstdlib>

namespace judge::stores
{
namespace
{

// The number of restarted copies per run that may confirm a node's store. Only
// programs with an unusual store layout need any.
constexpr size_t kMaxPassedProbes = 24;

} // namespace

std::string NodeSet::Text() const
{
    std::vector<std::string> names;

    for (node_id node = 0; node <= kMaxMonitoredNode; node++)
        if (Has(node))
            names.push_back(NodeText(node));
    return names.empty() ? "no node" : Listed(names);
}

bool Key::IsOwner(node_id node) const
{
    return std::ranges::contains(owners, node);
}

bool Round::HasNumber(uint64_t number) const
{
    return std::ranges::contains(numbers, number);
}

bool StoreState::IsLarge(const Key &key)
{
    return key.value_bytes > STORE_VALUE_MAX / 2;
}

NodeSet StoreState::Repliers(const Round &round) const
{
    NodeSet repliers;

    for (const Reply &reply : round.replies)
        if (reply.own &&
            (round.kind != Round::Seek || reply.from != round.node))
            repliers.Add(reply.from);
    if (round.kind == Round::Write || IsFixedOwner(*round.key, round.node))
        repliers.Add(round.node);
    return repliers;
}

// A coordinator may postpone read repair until it discards the get's state, and
// stores hints for missed owners when it discards a put's state. It may notice
// that retry_ms has elapsed only at its next periodic timer.
uint64_t StoreState::EndOf(const Round &round) const
{
    if (!round.code)
        return kNever;
    const bool is_kept =
        round.kind == Round::Get ||
        (round.kind == Round::Write && KeepsHintsForFixedOwners());

    if (!is_kept)
        return round.finished_us;
    return round.finished_us + (2 * uint64_t{config.retry_ms} + 1) * 1000;
}

SetRef StoreState::AskCopy(node_id node, Key &key)
{
    const auto reply = judge::AskCopy(cluster, node, MESSAGE_ASK_VERSIONS,
                                      key.name, /*may_drop=*/IsLarge(key));

    return reply ? key.decoder.Decode(reply->versions) : nullptr;
}

// Most programs store each set as it is encoded. Such entries are used only to
// avoid opening a copy, and are never evidence against a node.
SetRef StoreState::FindShortfall(node_id node, Key &key, const SetRef &needed)
{
    const Entries &store = cluster.StoreOf(node);
    SetRef stored = key.decoder.Empty();

    for (const std::string &name : key.holdings[node].entries)
        if (const auto entry = store.find(name); entry != store.end())
            if (const SetRef set = key.decoder.Decode(entry->second))
                stored = Merged(stored, set);
    if (Includes(*stored, *needed) || passed_probes_ >= kMaxPassedProbes)
        return nullptr;
    stored = AskCopy(node, key);
    if (stored != nullptr && !Includes(*stored, *needed))
        return stored;
    passed_probes_++;
    return nullptr;
}

std::string StoreState::NameOf(int op) const
{
    return Name(cluster.Operations()[op]);
}

std::string StoreState::NameOf(const Put &put) const
{
    return NameOf(put.op);
}

void StoreState::Break(const BrokenRule &broken) const
{
    cluster.Break(broken);
    std::abort(); // g++ ignores [[noreturn]] on a virtual function
}

bool IsWrite(message_kind kind)
{
    return kind == MESSAGE_MERGE || kind == MESSAGE_HINT;
}

bool IsAck(message_kind kind)
{
    return kind == MESSAGE_MERGED || kind == MESSAGE_HINTED;
}

bool IsForward(message_kind kind)
{
    return kind == MESSAGE_FORWARD || kind == MESSAGE_STAND_IN;
}

std::string NodeText(node_id node)
{
    return "n" + std::to_string(node);
}

std::string Label(message_kind kind)
{
    return std::string("\"") + message_label(kind) + "\"";
}

std::string SendText(const KeyMessage &sent)
{
    return NodeText(sent.node) + " sent " + NodeText(sent.peer) + " " +
           Label(sent.raw.kind) + " for " + KeyText(sent.key.name) +
           (sent.set != nullptr ? " with " + Text(*sent.set) : "");
}

std::string ShortfallText(const VersionSet &set, const VersionSet &needed)
{
    for (const Version *version : needed.versions)
        if (!Covers(set, version))
            return "lacks " + Text(*version, set.dotted);
    for (const Version *version : set.versions)
        if (!Contains(needed, version) && Covers(needed, version))
            return "still has the superseded version " +
                   Text(*version, set.dotted);
    return "has a clock that does not cover " + Text(needed.clock);
}

std::vector<int> MissingPuts(const Key &key, const VersionSet &set,
                             const VersionSet &needed)
{
    std::vector<int> ops;

    for (const Version *version : needed.versions)
        if (const auto found = key.creators.find(version);
            found != key.creators.end() && !Covers(set, version))
            ops.push_back(found->second->op);
    return ops;
}

} // namespace judge::stores

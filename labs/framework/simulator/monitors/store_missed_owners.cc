// store_missed_owners.cc: after a put has succeeded, its coordinator keeps a
// hint for each owner that no node has acknowledged (`missed` in
// surroundings.h).
#include "judge/support/bytes.h"
#include "simulator/monitors/store_rules.h"

extern "C" {
#include "dynamo/handoff.h"
}

namespace judge::stores
{
namespace
{

class MissedOwnerRules : public StoreRules
{
  public:
    using StoreRules::StoreRules;

    void OnSend(const KeyMessage &sent) override
    {
        if (sent.raw.kind != MESSAGE_HINT)
            return;
        for (const Round &round : state_.rounds)
            if (IsPutOf(round, sent.node, sent.key) &&
                Covers(*sent.set, round.put->version))
                fallbacks_[{round.op, sent.raw.owner}].Add(sent.peer);
    }

    void OnHintDeleted(node_id node, const Key &key, node_id owner) override
    {
        for (const Round &round : state_.rounds)
            if (IsPutOf(round, node, key))
                handed_off_.insert({round.op, owner});
    }

    void OnTimeAdvance(uint64_t until_us) override
    {
        if (!state_.KeepsHintsForFixedOwners())
            return;
        for (const Round &round : state_.rounds)
            if (round.kind == Round::Write && round.code == DYN_OK &&
                !round.interrupted && round.end_us < until_us &&
                !StoreState::IsLarge(*round.key))
                for (const node_id owner : round.key->owners)
                    Check(round, owner);
    }

  private:
    static bool IsPutOf(const Round &round, node_id node, const Key &key)
    {
        return round.kind == Round::Write && round.node == node &&
               round.key == &key;
    }

    void Check(const Round &round, node_id owner)
    {
        const Version *const version = round.put->version;
        const NodeSet &fallbacks = fallbacks_[{round.op, owner}];

        if (owner == round.node || handed_off_.contains({round.op, owner}))
            return;
        // A coordinator need not check which owner a "hinted" reply names.
        for (const Reply &ack : round.replies)
            if (ack.from == owner || fallbacks.Has(ack.from))
                return;
        const Entries &store = state_.cluster.StoreOf(round.node);
        const auto hint = store.find(static_cast<char>(HINT_PREFIX) +
                                     BigEndian(owner, 4) + round.key->name);
        const SetRef set = hint == store.end()
                               ? round.key->decoder.Empty()
                               : round.key->decoder.Decode(hint->second);

        if (set == nullptr || Covers(*set, version))
            return;
        state_.Break(
            {"soon after a put has succeeded, its coordinator "
             "keeps a hint for each owner for which no node has "
             "acknowledged the put",
             Format("no node has acknowledged {} of {} for the owner {}, and "
                    "{} has no hint with that version for {}",
                    Text(*version, true), state_.NameOf(round.op),
                    NodeText(owner), NodeText(round.node), NodeText(owner)),
             Harm::None,
             round.node,
             {round.op},
             round.finished});
    }

    // By put and owner: the fallback nodes that were sent a hint, and whether
    // the coordinator has handed off a hint of its own.
    std::map<std::pair<int, node_id>, NodeSet> fallbacks_;
    std::set<std::pair<int, node_id>> handed_off_;
};

} // namespace

std::unique_ptr<StoreRules> CreateMissedOwnerRules(StoreState &state)
{
    return std::make_unique<MissedOwnerRules>(state);
}

} // namespace judge::stores

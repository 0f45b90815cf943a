// store_fanout.cc: a coordinator contacts all N targets at once, with the right
// kind of message, and proceeds as soon as enough of them have replied.
//
// "At once" allows for messages that a node sends to itself and for timers of 0
// ms, so these rules are checked when time is about to advance.
#include "simulator/monitors/store_rules.h"

namespace judge::stores
{
namespace
{

class FanoutRules : public StoreRules
{
  public:
    using StoreRules::StoreRules;

    void OnSend(const KeyMessage &sent) override
    {
        const message &raw = sent.raw;
        const Key &key = sent.key;

        if (state_.gossip || sent.background ||
            (!IsWrite(raw.kind) && !IsForward(raw.kind)))
            return;
        if (raw.kind == MESSAGE_HINT || raw.kind == MESSAGE_STAND_IN) {
            if (!key.IsOwner(raw.owner))
                state_.Break(
                    {"a message to a fallback node names the owner "
                     "that the node stands in for",
                     Format("{} and named {}, which does not own the key",
                            SendText(sent), NodeText(raw.owner)),
                     Harm::Unsafe, sent.node});
        } else if (!key.IsOwner(sent.peer)) {
            state_.Break({state_.sloppy
                              ? "a fallback node is sent \"hint\" instead of "
                                "\"merge\", and \"stand in\" instead of "
                                "\"forward\""
                              : "puts and sets are sent only to the key's "
                                "replicas",
                          Format("{}, but {} is not among the first N nodes of "
                                 "the key's preference list",
                                 SendText(sent), NodeText(sent.peer)),
                          Harm::None, sent.node});
        }
    }

    void OnTimeAdvance(uint64_t) override
    {
        const uint64_t now_us = state_.cluster.NowUs();

        for (const Round &round : state_.rounds) {
            if (StoreState::IsLarge(*round.key))
                continue;
            if (round.started_us == now_us && !round.interrupted &&
                round.code.value_or(DYN_OK) == DYN_OK)
                CheckContacts(round);
            const uint64_t changed_us = round.replies.empty()
                                            ? round.started_us
                                            : round.replies.back().time_us;

            if (!round.code && round.exact && changed_us == now_us)
                CheckProgress(round);
        }
    }

  private:
    void CheckContacts(const Round &round)
    {
        const Key &key = *round.key;
        std::string missing;

        // During a membership change, the provided node defers gets.
        if (state_.gossip && round.kind == Round::Get && round.numbers.empty())
            return;
        if (state_.HasFixedTargets()) {
            for (const node_id owner : key.owners)
                if (owner != round.node && !round.contacted.Has(owner))
                    missing = ". It skipped the replica " + NodeText(owner);
        } else if (round.contacted.Size() + 1 < state_.config.n) {
            missing = Format(", but N = {}", state_.config.n);
        }
        if (missing.empty())
            return;
        const bool is_write = round.kind == Round::Write;
        state_.Break({is_write
                          ? "a coordinator sends a new version to all other "
                            "replicas at once"
                          : "a node queries all N replicas at once",
                      "for " + state_.NameOf(round.op) + ", " +
                          NodeText(round.node) + " sent " +
                          (is_write ? Text(*round.put->version, state_.dotted)
                                    : Label(MESSAGE_ASK_VERSIONS)) +
                          " to " + round.contacted.Text() + missing,
                      Harm::None,
                      round.node,
                      {round.op},
                      round.started});
    }

    void CheckProgress(const Round &round)
    {
        const char *const kRules[] = {
            "a get is answered as soon as R replicas have replied",
            "a put is forwarded as soon as a replica has replied",
            "a put is acknowledged as soon as W replicas have stored it"};
        const uint32_t needed[] = {state_.config.r, 1, state_.config.w};

        if (round.kind == Round::Seek &&
            state_.IsFixedOwner(*round.key, round.node))
            return;
        const NodeSet repliers = state_.Repliers(round);
        if (repliers.Size() < needed[round.kind])
            return;
        state_.Break({kRules[round.kind],
                      Format("{} kept {} waiting, although it could count {}",
                             NodeText(round.node), state_.NameOf(round.op),
                             repliers.Text()),
                      Harm::None,
                      round.node,
                      {round.op},
                      round.replies.empty() ? round.started
                                            : round.replies.back().event});
    }
};

} // namespace

std::unique_ptr<StoreRules> CreateFanoutRules(StoreState &state)
{
    return std::make_unique<FanoutRules>(state);
}

} // namespace judge::stores

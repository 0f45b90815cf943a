// store_read_repair.cc: after a get, every replica that has replied receives
// the merged replies, unless it has them already (coordinator.h).
#include "simulator/monitors/store_rules.h"

namespace judge::stores
{
namespace
{

class ReadRepairRules : public StoreRules
{
  public:
    using StoreRules::StoreRules;

    void OnTimeAdvance(uint64_t until_us) override
    {
        for (const Round &round : state_.rounds)
            if (round.kind == Round::Get && round.code == DYN_OK &&
                round.exact && round.end_us < until_us &&
                !StoreState::IsLarge(*round.key))
                Check(round);
    }

  private:
    void Check(const Round &get)
    {
        // Clocks count whole milliseconds, so the state may be discarded up to
        // 1 ms early.
        const uint64_t kept_until_us =
            get.finished_us + (uint64_t{state_.config.retry_ms} - 1) * 1000;
        Key &key = *get.key;
        const bool is_owner = state_.IsFixedOwner(key, get.node);
        SetRef merged = is_owner ? get.promised : key.decoder.Empty();
        // The event that last added to `merged`.
        uint64_t grew = get.started;
        std::vector<const Reply *> replies; // the first one of each replica
        NodeSet repliers;

        for (const Reply &reply : get.replies) {
            if (!reply.own || repliers.Has(reply.from) ||
                reply.time_us > kept_until_us)
                continue;
            repliers.Add(reply.from);
            // An owner or a fallback may have read its store directly when the
            // get started. Its later reply to itself is then a duplicate that
            // it can ignore.
            if (reply.from == get.node)
                continue;
            replies.push_back(&reply);
            if (!Includes(*merged, *reply.set)) {
                merged = Merged(merged, reply.set);
                grew = reply.event;
            }
        }
        for (const Reply *reply : replies)
            if (!Includes(*Merged(KnownToHold(get, reply->from),
                                  key.holdings[reply->from].known),
                          *merged))
                Fail(get, *merged, RemoteText(get, *reply),
                     std::max(grew, reply->event));
        // A hint that was repaired may have been handed off since.
        if ((!is_owner && !repliers.Has(get.node)) ||
            key.holdings[get.node].resets != get.resets ||
            Includes(*Merged(KnownToHold(get, get.node),
                             key.holdings[get.node].promised),
                     *merged))
            return;
        if (const SetRef stored = state_.FindShortfall(get.node, key, merged))
            Fail(get, *merged,
                 NodeText(get.node) + " is a replica itself, and still holds " +
                     Text(*stored),
                 grew);
    }

    // Returns the merged sets that a replica has reported or has been sent.
    static SetRef KnownToHold(const Round &get, node_id replica)
    {
        SetRef set = get.key->decoder.Empty();

        for (const Reply &reply : get.replies)
            if (reply.from == replica)
                set = Merged(set, reply.set);
        for (const auto &[to, sent] : get.repairs)
            if (to == replica)
                set = Merged(set, sent);
        return set;
    }

    std::string RemoteText(const Round &get, const Reply &reply) const
    {
        std::string sent = "was not repaired";

        for (const auto &[to, set] : get.repairs)
            if (to == reply.from)
                sent = "was only sent " + Text(*set);
        return Format("{} replied with {} at {} and {}", NodeText(reply.from),
                      Text(*reply.set), At(reply.event), sent);
    }

    [[noreturn]] void Fail(const Round &get, const VersionSet &merged,
                           const std::string &detail, uint64_t event)
    {
        state_.Break(
            {"every replica that replies to a get is sent the versions that it "
             "lacks, including those from late replies",
             Format("the replies that {} received for {} add up to {}, but {}",
                    NodeText(get.node), state_.NameOf(get.op), Text(merged),
                    detail),
             Harm::None,
             get.node,
             {get.op},
             event});
    }
};

} // namespace

std::unique_ptr<StoreRules> CreateReadRepairRules(StoreState &state)
{
    return std::make_unique<ReadRepairRules>(state);
}

} // namespace judge::stores

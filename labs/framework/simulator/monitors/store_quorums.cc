// store_quorums.cc: a put succeeds only after W replicas have stored its
// version, and a get returns the merged replies of at least R replicas.
#include "simulator/monitors/store_puts.h"
#include "simulator/monitors/store_rules.h"

#include <algorithm>
#include <tuple>

namespace judge::stores
{
namespace
{

const char *const kGetResultRule =
    "a get returns the values and the context of the merged replies";

class QuorumRules : public StoreRules
{
  public:
    using StoreRules::StoreRules;

    // A reply identifies its request only by the key and the operation number.
    // If a node reuses both, it cannot recognise a delayed reply.
    void OnSend(const KeyMessage &sent) override
    {
        const bool is_query = sent.raw.kind == MESSAGE_ASK_VERSIONS;
        const uint64_t number = sent.raw.operation;

        if (sent.background || sent.peer == sent.node ||
            (!is_query && !IsWrite(sent.raw.kind)))
            return;
        const uint64_t first_use =
            first_uses_
                .try_emplace({&sent.key, sent.node, is_query, number},
                             state_.cluster.LatestEvent())
                .first->second;
        const Round *reuser = nullptr;

        for (const Round &round : state_.rounds) {
            if (round.node != sent.node || round.key != &sent.key ||
                round.kind == Round::Seek || !round.HasNumber(number) ||
                is_query != (round.kind == Round::Get))
                continue;
            // The message may be a retry for an earlier round.
            if (round.started <= first_use && !round.code)
                return;
            if (round.started > first_use && round.handler == state_.handler)
                reuser = &round;
        }
        if (reuser != nullptr)
            state_.Break(
                {"a node never reuses an operation number for the same key, "
                 "even after a restart",
                 Format("{} for {} with operation {}, which it already used at "
                        "{}. A delayed reply to the earlier request would "
                        "count towards the quorum",
                        SendText(sent), state_.NameOf(reuser->op), number,
                        At(first_use)),
                 Harm::Unsafe,
                 sent.node,
                 {reuser->op}});
    }

    void OnPutResult(node_id node, Key &key, const Put &put, int code) override
    {
        // The forwarding rules cover a node that only relays the result.
        if (code != DYN_OK || (put.forward && put.forward->to != node) ||
            put.holders.Size() >= state_.config.w)
            return;
        std::string seen = Format("{} reported DYN_OK for {}, but ",
                                  NodeText(node), state_.NameOf(put));

        if (put.version == nullptr)
            seen += "has not stored a version for it";
        else
            seen +=
                Format("knew only {} to hold its version {}, and W = {}{}",
                       put.holders.Text(), Text(*put.version, state_.dotted),
                       state_.config.w, OwnersText(key));
        state_.Break({"a put succeeds only after W distinct replicas have "
                      "acknowledged or reported its version",
                      seen,
                      Harm::Unsafe,
                      node,
                      {put.op}});
    }

    void OnGetResult(const Round &get, const Counters &context) override
    {
        const Key &key = *get.key;
        const Holding &own = key.holdings[get.node];
        const bool may_read_locally = MayReadLocally(get);
        NodeSet repliers, included;

        for (const Reply &reply : get.replies)
            repliers.Add(reply.from);
        if (may_read_locally)
            repliers.Add(get.node);
        if (repliers.Size() < state_.config.r)
            Fail("a get is answered only after R distinct replicas have "
                 "replied to it",
                 get, context,
                 Format(", but it could count only {}, and R = {}{}",
                        repliers.Text(), state_.config.r, OwnersText(key)),
                 Harm::Unsafe);
        const std::optional<VersionSet> result = ResultOf(get, context);
        if (!result)
            return;
        if (!Includes(*own.known, *result))
            Fail(kGetResultRule, get, context,
                 ", but all the sets that it has received add up to " +
                     Text(*own.known) +
                     ". A put with this context would supersede a version "
                     "that its client has not read",
                 Harm::Unsafe);
        for (const Reply &reply : get.replies)
            if (Includes(*result, *reply.set))
                included.Add(reply.from);
        if (may_read_locally &&
            (own.resets != get.resets || Includes(*result, *get.promised)))
            included.Add(get.node);
        if (included.Size() < state_.config.r)
            Fail(kGetResultRule, get, context,
                 ", which omits part of the replies: " +
                     RepliesText(get, may_read_locally),
                 Harm::Unsafe);
    }

  private:
    [[noreturn]] void Fail(const std::string &rule, const Round &get,
                           const Counters &context, const std::string &detail,
                           Harm harm)
    {
        const Operation &operation = state_.cluster.Operations()[get.op];

        state_.Break(
            {rule,
             NodeText(get.node) + " answered " + Name(operation) + " with " +
                 (operation.values.empty() ? "no values" : Outcome(operation)) +
                 " and the context " + Text(context) + detail,
             harm,
             get.node,
             {get.op}});
    }

    std::string OwnersText(const Key &key) const
    {
        NodeSet owners;

        for (const node_id owner : key.owners)
            owners.Add(owner);
        return state_.HasFixedTargets()
                   ? ". The key's replicas are " + owners.Text()
                   : "";
    }

    static std::string RepliesText(const Round &get, bool may_read_locally)
    {
        std::vector<std::string> parts;
        NodeSet listed;

        for (const Reply &reply : get.replies) {
            if (!listed.Has(reply.from))
                parts.push_back(NodeText(reply.from) + " replied " +
                                Text(*reply.set));
            listed.Add(reply.from);
        }
        if (may_read_locally && !listed.Has(get.node))
            parts.push_back(NodeText(get.node) + " itself held " +
                            Text(*get.promised));
        return Listed(parts);
    }

    // Returns whether the coordinator may be one of the get's targets. It then
    // need not send itself a message.
    bool MayReadLocally(const Round &get) const
    {
        if (state_.HasFixedTargets())
            return get.key->IsOwner(get.node);
        return state_.IsFixedOwner(*get.key, get.node) || !get.exact ||
               get.numbers.empty() || get.contacted.Size() != state_.config.n;
    }

    // Reconstructs the set that a get has returned from its values and context.
    // Returns nullopt if the values do not identify the versions.
    std::optional<VersionSet> ResultOf(const Round &get,
                                       const Counters &context)
    {
        Key &key = *get.key;
        std::vector<Value> values;
        VersionSet result = {state_.dotted, context, {}};
        bool ambiguous = false;

        for (const std::string &value :
             state_.cluster.Operations()[get.op].values)
            values.push_back(key.decoder.Intern(value));
        for (const Put &put : key.puts) {
            const auto wanted = std::ranges::count(values, put.value);

            if (wanted == 0)
                continue;
            // A crash may have kept the version from leaving the node so far.
            if (put.version == nullptr && put.rejection == 0 &&
                HasReceived(get.node, put))
                return std::nullopt;
            if (put.version != nullptr && Descends(context, put.version->clock))
                result.versions.push_back(put.version);
        }
        for (const Value value : values) {
            const auto wanted = std::ranges::count(values, value);
            const auto found = std::ranges::count_if(
                result.versions,
                [&](const Version *each) { return each->value == value; });

            if (found < wanted)
                Fail(kGetResultRule, get, context,
                     Format(", but that context covers {} with the value {}",
                            Count(found, "version"), *value),
                     Harm::Unsafe);
            ambiguous = ambiguous || found > wanted;
        }
        if (ambiguous)
            return std::nullopt;
        if (!state_.dotted)
            CheckSiblings(get, result);
        return result;
    }

    void CheckSiblings(const Round &get, const VersionSet &result)
    {
        Counters merged;

        for (const Version *version : result.versions) {
            for (const Version *other : result.versions)
                if (other != version && Descends(other->clock, version->clock))
                    Fail(kGetResultRule, get, result.clock,
                         Format(", but {} supersedes {}", Text(*other, false),
                                Text(*version, false)),
                         Harm::Unsafe);
            merged = Merged(merged, version->clock);
        }
        if (merged != result.clock)
            Fail(kGetResultRule, get, result.clock,
                 Format(", but the context of {} is {}. A put with the "
                        "returned context would supersede a version that its "
                        "client has not read",
                        Text(result), Text(merged)),
                 Harm::Unsafe);
    }

    // The first event in which a node sent a query (true) or a set (false) with
    // a given key and operation number.
    std::map<std::tuple<const Key *, node_id, bool, uint64_t>, uint64_t>
        first_uses_;
};

} // namespace

std::unique_ptr<StoreRules> CreateQuorumRules(StoreState &state)
{
    return std::make_unique<QuorumRules>(state);
}

} // namespace judge::stores

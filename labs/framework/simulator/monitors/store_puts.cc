#include "simulator/monitors/store_puts.h"

#include "judge/api/graded_test.h"

namespace judge::stores
{
namespace
{

const char *const kAtMostOnce = "a put is executed at most once";

// Selects the candidate with the lowest rank, and notices ties.
struct BestPut {
    Put *put = nullptr;
    int rank = 0;
    bool tied = false;

    void Offer(Put *candidate, int candidate_rank)
    {
        if (put != nullptr && candidate_rank > rank)
            return;
        tied = put != nullptr && candidate_rank == rank;
        put = candidate;
        rank = candidate_rank;
    }
};

// Returns the actor whose counter the put has raised to create the version, or
// nullopt if the version's clock does not fit the put's context.
std::optional<node_id> ActorOf(const Version &version, const Put &put,
                               bool dotted)
{
    std::optional<node_id> actor;

    if (!put.context || (!dotted && !Descends(version.clock, *put.context)))
        return std::nullopt;
    for (const auto &[id, counter] : version.clock) {
        if (counter <= CounterOf(*put.context, id))
            continue;
        if (actor)
            return std::nullopt;
        actor = id;
    }
    return actor;
}

[[noreturn]] void BreakInvented(StoreState &state, node_id node, Key &key,
                                const Version &version, const std::string &how)
{
    BrokenRule broken = {
        "every version comes from a put, and keeps that put's value and clock",
        Format("{}. No node has sent {} before, and {} has not received a put "
               "of that value",
               how, Text(version, state.dotted), NodeText(node)),
        Harm::Unsafe, node};

    for (const Put &put : key.puts)
        if (put.version != nullptr && (put.version->clock == version.clock ||
                                       put.value == version.value)) {
            broken.seen += Format("; {} has the version {}", state.NameOf(put),
                                  Text(*put.version, state.dotted));
            broken.ops = {put.op};
            break;
        }
    state.Break(broken);
}

} // namespace

bool HasReceived(node_id node, const Put &put)
{
    return put.node == node ||
           (put.forward && put.forward->delivered && put.forward->to == node);
}

bool IsRejection(int code)
{
    return code != DYN_OK && code != DYN_EUNAVAILABLE && code != DYN_ENOMEM &&
           code != DYN_ETODO;
}

Put *MatchVersion(StoreState &state, node_id node, Key &key,
                  const Version *version,
                  const std::function<std::string()> &how)
{
    enum { Expected, HandedOn, WrongClock, Rejected, Executed };
    BestPut best;

    for (Put &put : key.puts) {
        if (put.value != version->value || !HasReceived(node, put))
            continue;
        const bool handed_on = put.forward && put.forward->to != node;
        best.Offer(&put, put.version != nullptr                  ? Executed
                         : put.rejection != 0                    ? Rejected
                         : !ActorOf(*version, put, state.dotted) ? WrongClock
                         : handed_on                             ? HandedOn
                                                                 : Expected);
    }
    if (best.put == nullptr)
        BreakInvented(state, node, key, *version, how());
    if (best.tied && best.rank <= HandedOn) {
        key.monitored = false;
        return nullptr;
    }
    Put &put = *best.put;
    const auto fail = [&](const std::string &rule, const std::string &detail,
                          Harm harm) {
        state.Break(
            {rule,
             Format("{}. {} is a new version for {}, {}", how(),
                    Text(*version, state.dotted), state.NameOf(put), detail),
             harm,
             node,
             {put.op}});
    };

    if (best.rank == Executed)
        fail(kAtMostOnce,
             "for which " + NodeText(put.coordinator) + " already created " +
                 Text(*put.version, state.dotted) + " at " + At(put.created),
             Harm::Unsafe);
    if (best.rank == Rejected)
        fail("a put that was rejected never takes effect",
             "which was rejected with " + std::string(CodeName(put.rejection)),
             Harm::Unsafe);
    if (!put.context)
        fail("a put with an invalid context is rejected",
             "whose context is invalid", Harm::Unsafe);
    if (best.rank == WrongClock)
        fail(state.dotted ? "the dot of a new version is higher than its put's "
                            "context"
                          : "the clock of a new version is its put's context "
                            "with one counter raised",
             "whose context is " + Text(*put.context), Harm::Unsafe);
    put.version = version;
    put.coordinator = node;
    put.actor = *ActorOf(*version, put, state.dotted);
    put.disk = state.disks[node];
    put.created = state.cluster.LatestEvent();
    put.holders.Add(node);
    key.creators.emplace(version, &put);
    return &put;
}

Put *FindForwarded(Key &key, node_id origin, uint64_t number)
{
    for (auto put = key.puts.rbegin(); put != key.puts.rend(); ++put)
        if (put->node == origin && put->forward &&
            put->forward->number == number)
            return &*put;
    return nullptr;
}

Put *MatchForward(StoreState &state, const KeyMessage &sent)
{
    enum { SameNumber, Retransmitted, Waiting, Finished, Forwarded };
    const message &raw = sent.raw;
    const Value value = sent.key.decoder.Intern(View(raw.value));
    const auto &context = sent.key.decoder.DecodeContext(View(raw.context));
    const auto matches = [&](const Put &put) {
        return put.node == sent.node && put.value == value &&
               put.context == context;
    };
    BestPut best;

    for (const Round &round : state.rounds)
        if (round.kind == Round::Seek && round.key == &sent.key &&
            !round.put->forward && matches(*round.put) &&
            round.HasNumber(raw.operation))
            best.Offer(round.put, SameNumber);
    for (Put &put : sent.key.puts) {
        if (!matches(put))
            continue;
        const bool pending =
            state.cluster.Operations()[put.op].returned == kNever;

        if (put.forward && put.forward->number == raw.operation)
            best.Offer(&put, Retransmitted);
        else if (put.forward || put.version != nullptr)
            best.Offer(&put, Forwarded);
        else
            best.Offer(&put, pending ? Waiting : Finished);
    }
    if (best.put == nullptr)
        state.Break({"a forwarded put carries the client's value and context",
                     SendText(sent) + " with the value " + *value + " and " +
                         (context ? "the context " + Text(*context)
                                  : "an invalid context") +
                         ", but has received no such put",
                     Harm::Unsafe, sent.node});
    if (best.tied && best.rank != Forwarded) {
        sent.key.monitored = false;
        return nullptr;
    }
    Put &put = *best.put;

    if (!put.forward && put.version != nullptr)
        state.Break({kAtMostOnce,
                     SendText(sent) + " for " + state.NameOf(put) +
                         ", although it has already created the version " +
                         Text(*put.version, state.dotted),
                     Harm::Unsafe,
                     sent.node,
                     {put.op}});
    if (!put.forward)
        put.forward = {raw.kind,  sent.peer,
                       raw.owner, raw.operation,
                       raw.disk,  std::string(View(raw.context))};
    const Forward &first = *put.forward;
    if (first.to != sent.peer || first.number != raw.operation ||
        first.disk != raw.disk) {
        const auto text = [](node_id to, uint64_t number, uint64_t disk) {
            return Format("to {} with operation {}{}", NodeText(to), number,
                          disk != 0 ? Format(" and disk {}", disk) : "");
        };

        state.Break({"a put is forwarded to a single replica, and every "
                     "retransmission repeats the same numbers",
                     Format("{} forwarded {} {}, and then {}, so the put can "
                            "be executed twice",
                            NodeText(sent.node), state.NameOf(put),
                            text(first.to, first.number, first.disk),
                            text(sent.peer, raw.operation, raw.disk)),
                     Harm::Unsafe,
                     sent.node,
                     {put.op}});
    }
    return &put;
}

} // namespace judge::stores

// handoff_conditions_public_test.cc: tests handoff.h
// under generated conditions.
#include "judge/api/placement_model.h"
#include "lab4-failure/handoff_fixture.h"
#include "trace/reader.h"

namespace judge
{
namespace
{

// ---- Part C ----

// Returns a node for which all other members are the owners of "x".
NodeSetup HolderFor(uint32_t owners, uint32_t round_ms)
{
    NodeSetup setup = NodeOf(
        SloppyStoreOf(/*nodes=*/owners + 1, /*n=*/owners, /*r=*/1, /*w=*/1),
        /*self=*/1);

    // These IDs collide in any table that is indexed by their low bits.
    for (uint32_t i = 0; i < owners; i++)
        setup.members[i] = 32 * i;
    setup.members.back() = HANDOFF_NODES - 1;
    setup.self =
        Placement(setup.ring, setup.members).Owners("x", owners + 1).back();
    setup.handoff_ms = round_ms;
    setup.retry_ms = round_ms / 10;
    return setup;
}

std::string VersionNumber(uint64_t counter)
{
    return SetOf({{7, counter, "a"}});
}

// Compares how often a hint and its competitors appear in `sent`, from `first`
// on.
std::string DescribeAttempts(const SentMessages &sent, size_t first,
                             const HintHolder::Hint &hint)
{
    std::set<HintHolder::Hint> others;
    size_t attempts = 0;

    for (size_t i = first; i < sent.size(); i++)
        if (HintHolder::Hint{sent[i].first, sent[i].second.key} == hint)
            attempts++;
        else
            others.insert({sent[i].first, sent[i].second.key});
    return Format("{}, while the node sent {} for {}.",
                  attempts == 0 ? "It was never sent"
                                : "It was sent " + Count(attempts, "time"),
                  Count(sent.size() - first - attempts, "message"),
                  Count(others.size(), "other hint"));
}

// Runs rounds until `hint` is deleted. Only its owner replies, `delay` rounds
// late. `before_replies` is called once per round.
void ExpectEventualDelivery(
    Trial &t, HintHolder *holder, const HintHolder::Hint &hint, size_t delay,
    const std::string &when,
    const std::function<void()> &before_replies = [] {})
{
    // This leaves time to send the hints one by one, and to retry each of them.
    const size_t rounds =
        (delay + 1) * (20 + 3 * CountHints(holder->node.Stored()));
    std::vector<size_t> sent_by_round;
    const size_t first = holder->history.size();
    size_t next = first;

    for (size_t round = 0; round < rounds; round++) {
        holder->RunRound();
        sent_by_round.push_back(holder->history.size());
        before_replies();
        // Immediate replies also cover the hints that they trigger.
        const size_t end = delay == 0      ? next + 8 * HANDOFF_MOST
                           : round < delay ? 0
                                           : sent_by_round[round - delay];
        for (; next < std::min(end, holder->history.size()); next++)
            if (holder->history[next].first == hint.first)
                holder->Acknowledge(holder->history[next]);
        if (StoredHint(holder->node.Stored(), hint.first, hint.second).empty())
            return;
    }
    Violation violation = t.ViolationOf(
        "a hint is eventually delivered and deleted " + when,
        Format("{} still holds a hint with {} for {} after {}. {}",
               NodeName(holder->setup.self), KeyText(hint.second),
               NodeName(hint.first), Count(rounds, "round"),
               DescribeAttempts(holder->history, first, hint)));

    violation.is_summary = true; // the trace would show only the other hints
    throw violation;
}

void WithManyOwners(Trial &t, HintHolder *holder)
{
    const std::vector<node_id> &owners = holder->owners;

    for (size_t i = 0; i < owners.size(); i++)
        holder->Keep({owners[i], "x"},
                     SetModel::Of(static_cast<node_id>(71 + i)).Bytes());
    holder->RunRound();
    holder->ExpectReported("x");
    // A single owner recovers, and then all the others.
    holder->down = {owners.begin(), owners.end() - 1};
    holder->RunRound();
    holder->ExpectDelivered();
    holder->ExpectReported("x");
    holder->down = {};
    if (t.Choose(2) == 1)
        holder->Restart();
    holder->ExpectDelivered();
    (void)holder->node.Ask(
        owners[0], MessageOf(MESSAGE_ASK_VERSIONS, UINT64_MAX, "x"),
        "handoff_take leaves the requests of anti-entropy to the coordinator");
}

void WithASlowOwner(Trial &t, HintHolder *holder)
{
    const HintHolder::Hint hint = {holder->owners.back(), "x"};

    for (const uint64_t delay : {uint64_t{1}, t.Between(11, 14)}) {
        if (delay > 1)
            holder->KeepMany(hint.first, /*count=*/5, VersionNumber(delay));
        holder->Keep(hint, VersionNumber(delay));
        ExpectEventualDelivery(t, holder, hint, delay,
                               "if each reply arrives " +
                                   Count(delay, "round") +
                                   " after its request");
    }
}

// At first the owner is reachable but acknowledges nothing. Then it goes down.
void WithALongOutage(Trial &t, HintHolder *holder)
{
    const node_id owner = holder->owners[0];

    for (const bool is_down : {false, true}) {
        holder->Keep({owner, "x"}, VersionNumber(1 + is_down));
        if (is_down)
            holder->down = {owner};
        for (uint64_t rounds = t.Between(130, 140); rounds > 0; rounds--)
            holder->RunRound();
        holder->ExpectReported("x");
        holder->down = {};
        holder->ExpectDelivered();
    }
}

// The number of hints before or after the one under test exceeds the window.
void WithCompetingHints(Trial &t, HintHolder *holder)
{
    const node_id first = holder->owners.front(), last = holder->owners.back();
    uint64_t counter = 0;

    for (const HintHolder::Hint &hint :
         {HintHolder::Hint{last, "x"}, {first, "a"}}) {
        const node_id other = first + last - hint.first;
        const auto write = [&](node_id owner) {
            holder->KeepMany(owner, HANDOFF_MOST + 2, VersionNumber(++counter));
        };

        write(other);
        holder->RunRound();
        holder->Keep(hint, VersionNumber(++counter));
        ExpectEventualDelivery(
            t, holder, hint, /*delay=*/0,
            Format("while node {} is not suspected, but acknowledges nothing",
                   other));
        holder->ExpectDelivered();
        write(hint.first);
        holder->RunRound();
        holder->Keep(hint, VersionNumber(++counter));
        ExpectEventualDelivery(t, holder, hint, /*delay=*/0,
                               "while other hints keep growing in flight",
                               [&] { write(hint.first); });
        holder->ExpectDelivered();
    }
}

void WithABusyKey(Trial &t, HintHolder *holder)
{
    const HintHolder::Hint hint = {holder->owners[0], "x"};

    holder->Keep(hint, VersionNumber(1));
    for (uint64_t round = 1; round <= 10; round++) {
        holder->Keep(hint, VersionNumber(1 + round));
        holder->RunRound();
    }
    t.Expect(
        !holder->history.empty(),
        "a hint is sent within 10 rounds, even if it changes in every round",
        "the node sent no hint");
}

// The reply for each set is repeated while the next set is in flight.
void WithSimilarSets(Trial &, HintHolder *holder)
{
    const std::vector<std::string> sets = SimilarSets();

    for (const bool recreates : {false, true}) {
        const HintHolder::Hint hint = {holder->owners[0],
                                       recreates ? "y" : "x"};

        holder->Keep(hint, sets[0]);
        HintHolder::Handoff sent = holder->AwaitHandoff(hint);
        for (size_t i = 1; i < sets.size(); i++) {
            if (recreates)
                holder->Acknowledge(sent);
            holder->Keep(hint, sets[i]);
            const HintHolder::Handoff earlier = sent;
            sent = holder->AwaitHandoff(hint);
            holder->Acknowledge(earlier);
        }
        holder->ExpectDelivered();
    }
}

void WithMuchData(Trial &t, HintHolder *holder)
{
    constexpr size_t kBacklog = 1030;
    const node_id owner = holder->owners[0];

    holder->KeepMany(owner, kBacklog, VersionNumber(1));
    const size_t stored = CountHints(holder->node.Stored());
    t.Expect(stored == kBacklog,
             "the node stores all " + Count(kBacklog, "hint"),
             Count(stored, "hint"));
    holder->Restart();
    holder->ExpectDelivered();
    holder->KeepMany(owner, /*count=*/24,
                     SetOf({{7, 2, std::string(40000, 'v')}}));
    for (const char last : {'\0', '\xff'})
        holder->Keep({owner, std::string(KEY_SIZE_MAX - 1, '\xff') + last},
                     VersionNumber(1));
    holder->Keep({owner, "x"},
                 SetOf({{7, 1, std::string(VALUE_SIZE_MAX, 'v')}}));
    holder->ExpectReported("x");
}

// Catches fixed-size tables, expiry, unbounded backoff, weak hashes,
// starvation, and operation numbers that are valid for only one round.
GRADED_WORLD(
    Handoff, DeliversUnderAnyConditions, /*cases=*/1, /*explored=*/0,
    "Hints are delivered and deleted, however many owners and hints there are, "
    "however slow an owner is, and however long it was down.")
{
    const auto run = [&](void (*condition)(Trial &, HintHolder *),
                         uint64_t owners, uint32_t round_ms) {
        HintHolder holder(t,
                          HolderFor(static_cast<uint32_t>(owners), round_ms));

        condition(t, &holder);
        holder.ExpectDelivered();
        holder.node.Close();
    };

    for (const uint32_t round_ms : {10, 30 * 60 * 1000}) {
        run(WithASlowOwner, t.Between(1, 3), round_ms);
        run(WithALongOutage, /*owners=*/1, round_ms);
    }
    run(WithSimilarSets, t.Between(1, 3), /*round_ms=*/500);
    run(WithManyOwners, t.Between(18, 24), /*round_ms=*/500);
    run(WithCompetingHints, t.Between(2, 4), /*round_ms=*/500);
    run(WithABusyKey, /*owners=*/1, /*round_ms=*/500);
    run(WithMuchData, /*owners=*/1, /*round_ms=*/500);
}

// Returns keys that sort in the order of their numbers, between "a" and "x".
std::string OrderKey(size_t number)
{
    return Format("order{}", 100000 + number);
}

// The first "merge" of `hint` is lost. All later ones are acknowledged at once,
// and each round brings a new hint for the owner `busy`.
void ExpectRetriedDuringStream(Trial &t, HintHolder *holder,
                               const HintHolder::Hint &hint, node_id busy)
{
    holder->Keep(hint, VersionNumber(1));
    (void)holder->AwaitHandoff(hint);
    size_t next = holder->history.size();
    const auto acknowledge = [&] {
        for (const size_t end = next + 8 * HANDOFF_MOST;
             next < std::min(end, holder->history.size()); next++)
            holder->Acknowledge(holder->history[next]);
    };

    for (size_t round = 0; round < 10; round++) {
        holder->Keep({busy, OrderKey(round)}, VersionNumber(1));
        acknowledge();
        holder->RunRound();
        acknowledge();
    }
    t.Concerns(hint.second);
    t.Expect(StoredHint(holder->node.Stored(), hint.first, hint.second).empty(),
             Format("a hint whose \"merge\" was lost is delivered within 10 "
                    "rounds, even if each round brings a new hint for node {}",
                    busy),
             NodeName(holder->setup.self) + " still holds a hint with " +
                 KeyText(hint.second) + " for " + NodeName(hint.first) + ". " +
                 DescribeAttempts(holder->history, /*first=*/0, hint));
    t.Concerns({});
}

// The owner `busy` can send but not receive, so it is never suspected. Its
// backlog grows by more than a window per round.
void ExpectDeliveredDuringFlood(Trial &t, HintHolder *holder,
                                const HintHolder::Hint &hint, node_id busy)
{
    size_t count = 0;
    const auto flood = [&] {
        for (int i = 0; i < HANDOFF_MOST + 2; i++)
            holder->Keep({busy, OrderKey(count++)}, VersionNumber(1));
    };

    flood();
    holder->RunRound();
    holder->Keep(hint, VersionNumber(1));
    flood();
    ExpectEventualDelivery(t, holder, hint, /*delay=*/0,
                           Format("while node {} gets new hints in every "
                                  "round, and acknowledges none",
                                  busy),
                           flood);
}

// Catches a scan that restarts or moves on to the next owner only when it finds
// no new hints.
GRADED_WORLD(Handoff, DoesNotStarveHints, /*cases=*/0, /*explored=*/0,
             "A steady stream of new hints, for the same owner or another one, "
             "does not keep an older hint from being delivered.")
{
    const auto run = [&](decltype(ExpectRetriedDuringStream) condition,
                         size_t owner, const std::string &key, size_t busy) {
        HintHolder holder(t, HolderFor(/*owners=*/2, /*round_ms=*/500));

        condition(t, &holder, {holder.owners[owner], key}, holder.owners[busy]);
        holder.node.Close();
    };

    // The old hint sorts before the new ones, and then after them.
    for (const size_t owner : {0, 1}) {
        const std::string key = owner == 0 ? "a" : "x";

        run(ExpectRetriedDuringStream, owner, key, /*busy=*/owner);
        run(ExpectRetriedDuringStream, owner, key, /*busy=*/1 - owner);
        run(ExpectDeliveredDuringFlood, owner, key, /*busy=*/1 - owner);
    }
}

} // namespace
} // namespace judge

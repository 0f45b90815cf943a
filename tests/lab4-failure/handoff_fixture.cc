#include "lab4-failure/handoff_fixture.h"

#include "judge/api/contract_checks.h"
#include "judge/api/placement_model.h"
#include "judge/support/actor_text.h"
#include "lab4-failure/peers_fixture.h"
#include "simulator/set_text.h"
#include "trace/reader.h"

extern "C" {
#include "dynamo/timers.h"
}

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

constexpr node_id kHintSender = 9; // not a member
constexpr int kHandoffRounds = 10; // the limit in handoff.h

std::vector<node_id> SortedOwners(const NodeSetup &setup,
                                  const std::string &key)
{
    auto owners = Placement(setup.ring, setup.members).Owners(key, setup.n);

    std::ranges::sort(owners);
    return owners;
}

NodeSetup HolderSetup(uint32_t disk)
{
    NodeSetup setup = NodeOf(
        SloppyStoreOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/1), /*self=*/1);

    setup.self = Placement(setup.ring, setup.members).Owners("x", 4)[3];
    setup.disk = disk;
    // Time advances in whole rounds, and a round is longer than any legal
    // timeout. The test therefore knows which owners are suspected.
    setup.handoff_ms = 10 * setup.retry_ms;
    return setup;
}

Entries StoreWithGeneration(Trial &t, const NodeSetup &setup, uint64_t number)
{
    if (number == 0)
        return {};
    SingleNode fresh(t, setup);
    Entries stored = fresh.Stored();

    fresh.Close();
    stored[{static_cast<char>(NAME_KEY)}] = BigEndian(number, 4);
    return stored;
}

HintHolder::Hint HintOf(const std::string &store_key)
{
    return {FromBigEndian(store_key.substr(1, 4)), store_key.substr(5)};
}

std::string ShowHint(const HintHolder::Hint &hint)
{
    return Format("the hint for node {} and key \"{}\"", hint.first,
                  TraceBytes(hint.second));
}

// Like ShowHint, but without an article.
std::string HintText(const HintHolder::Hint &hint)
{
    return "hint with " + KeyText(hint.second) + " for " + NodeName(hint.first);
}

} // namespace

HintHolder::HintHolder(Trial &t, uint32_t disk, uint64_t generation)
    : HintHolder(t, HolderSetup(disk), generation)
{
}

HintHolder::HintHolder(Trial &t, const NodeSetup &config, uint64_t generation)
    : setup(config), owners(SortedOwners(setup, "x")),
      node(t, setup, StoreWithGeneration(t, setup, generation)), t_(t),
      generation_(generation)
{
}

node_id HintHolder::ActorId() const
{
    return static_cast<node_id>((setup.disk - 1) << 24 | generation_ << 10 |
                                setup.self);
}

stores::SetRef HintHolder::Decode(const std::string &set)
{
    const auto decoded = set.empty() ? decoder_.Empty() : decoder_.Decode(set);

    if (decoded == nullptr)
        t_.Fail("a set encoded as specified in dvv.h", ShowBytes(set));
    return decoded;
}

stores::SetRef HintHolder::Stored(const Hint &hint)
{
    return Decode(StoredHint(node.Stored(), hint.first, hint.second));
}

// ---- Events ----

SentMessages HintHolder::Tell(node_id from, const OwnedMessage &message,
                              const OwnedMessage *request)
{
    const SentMessages sent = node.Tell(from, message, request);

    asked_.erase(from);
    suspected_.erase(from);
    reply_count_ += message.kind == MESSAGE_MERGED;
    Observe(sent);
    if (std::exchange(crashes_, false))
        Restart();
    return sent;
}

void HintHolder::CrashAfter(size_t effects)
{
    node.FailAfter(effects);
    crashes_ = true;
}

void HintHolder::Restart()
{
    node.CrashAndRestart();
    asked_ = suspected_ = {};
    sent_count_.clear();
    sent_sets_.clear();
    CheckStore();
}

void HintHolder::Keep(const Hint &hint, const std::string &set)
{
    OwnedMessage message =
        MessageOf(MESSAGE_HINT, ++operation_, hint.second, set);
    const stores::SetRef merged = Merged(Stored(hint), Decode(set));
    const bool crashes = crashes_;

    message.owner = hint.first;
    const SentMessages sent = Tell(kHintSender, message);
    const auto reply = FindReply(sent, kHintSender, message);
    const bool replied = reply && reply->owner == hint.first;
    t_.Expect(replied || crashes,
              "the node replies to \"hint\" with a \"hinted\" that has the "
              "same operation, key and owner",
              DescribeSent(sent));
    if (!replied || Includes(*Stored(hint), *merged))
        return;
    // A hint that is stored under the wrong key is not lost.
    if (hints_.contains(HintStoreKey(hint.first, hint.second)) ||
        hints_.empty())
        t_.Guards(Harm::Unsafe);
    t_.Concerns(hint.second);
    t_.Fail("a node merges a \"hint\" into the stored hint before it replies, "
            "under the key that handoff.h specifies",
            NodeName(setup.self) + " acknowledged a " + HintText(hint) +
                " without storing the merged set, " + Text(*merged) +
                ". The stored hint is " + Text(*Stored(hint)));
}

void HintHolder::KeepMany(node_id owner, size_t count, const std::string &set)
{
    std::vector<OwnedMessage> messages;

    for (size_t i = 1; i <= count; i++) {
        messages.push_back(
            MessageOf(MESSAGE_HINT, ++operation_, Format("key{}", i), set));
        messages.back().owner = owner;
    }
    (void)node.DeliverMany(kHintSender, messages,
                           Format("the test sends the node hints for node {} "
                                  "and the keys key1 to key{}",
                                  owner, count));
    CheckStore();
}

OwnedMessage HintHolder::AskVersions(const std::string &key)
{
    return node.Ask(kHintSender,
                    MessageOf(MESSAGE_ASK_VERSIONS, ++operation_, key),
                    "the node replies to \"versions?\"");
}

void HintHolder::Put(const Hint &hint)
{
    OwnedMessage put = MessageOf(MESSAGE_STAND_IN, ++operation_, hint.second);
    std::optional<node_id> actor;

    put.owner = hint.first;
    put.value = Format("v{}", operation_);
    put.disk = AskVersions(put.key).disk;
    const SentMessages sent = Tell(kHintSender, put);
    const std::string set = StoredHint(node.Stored(), put.owner, put.key);
    for (const DottedValue &version : VersionsOf(t_, set))
        if (version.value == put.value)
            actor = version.name;
    if (actor == ActorId())
        return;
    // Lower IDs belong to an earlier disk or generation.
    if (actor < ActorId() && !sent.empty())
        t_.Guards(Harm::Unsafe);
    t_.Concerns(hint.second);
    t_.Fail(Format("\"stand in\" adds the value \"{}\" to {}, with the actor "
                   "ID {} (disk {}, stored generation {}, node {})",
                   put.value, ShowHint(hint), ActorId(), setup.disk,
                   generation_, setup.self),
            NodeName(setup.self) +
                (actor ? Format(" used the actor ID {} instead of {}",
                                ActorText(*actor), ActorText(ActorId()))
                       : " did not store the value") +
                " in its " + HintText(hint));
}

void HintHolder::RunRound()
{
    // A request that is sent later may not time out before the next round.
    const std::set<node_id> timed_out = asked_;

    unanswered_.clear(); // the hints that got no reply are lost
    Observe(node.Wait(setup.handoff_ms - 1));
    suspected_ = timed_out;
    for (const node_id owner : owners)
        if (!down.contains(owner))
            (void)Tell(owner, MessageOf(MESSAGE_PONG));
    sent_count_.clear();
    sent_sets_.clear();
    reply_count_ = 0;
    Observe(node.Wait(1));
    // The provided node schedules a round whenever handoff_any is true.
    t_.Expect(!hints_.empty() || !node.HasTimer(TIMER_HANDOFF),
              "handoff_any returns false if the store has no hints, even if it "
              "has other keys after HINT_PREFIX",
              "the node scheduled another handoff round");
}

void HintHolder::Acknowledge(Handoff handoff)
{
    const auto &[owner, merge] = handoff;
    stores::SetRef &all = acknowledged_[{owner, merge.key}];

    all = Merged(all ? all : decoder_.Empty(), Decode(merge.versions));
    (void)Tell(owner, MessageOf(MESSAGE_MERGED, merge.operation, merge.key),
               &merge);
}

HintHolder::Handoff HintHolder::AwaitHandoff(const Hint &hint)
{
    for (int round = 0; round <= 2 * kHandoffRounds; round++, RunRound())
        for (int i = 0; i < 1000 && !unanswered_.empty(); i++) {
            const Handoff next = unanswered_.front();

            unanswered_.pop_front();
            if (Hint(next.first, next.second.key) == hint &&
                Includes(*Decode(next.second.versions), *Stored(hint)))
                return next;
            if (round > kHandoffRounds)
                Acknowledge(next);
        }
    t_.Concerns(hint.second);
    t_.Fail("within 10 rounds, the node sends " + ShowHint(hint) +
                " to that node, in a \"merge\" whose operation has the highest "
                "bit set",
            NodeName(setup.self) + " did not send its " + HintText(hint) +
                (node.HasTimer(TIMER_HANDOFF)
                     ? ", although handoff rounds were running"
                     : ". No handoff round is scheduled, so check that "
                       "handoff_any returns true"));
}

void HintHolder::AcknowledgeAll(const Hint &ignored,
                                const std::function<void(node_id)> &after_each)
{
    // The limit stops a node that answers every reply with a duplicate.
    for (size_t left = 2 * HANDOFF_MOST * (hints_.size() + 4);
         left > 0 && !unanswered_.empty(); left--) {
        const Handoff next = unanswered_.front();

        unanswered_.pop_front();
        if (Hint(next.first, next.second.key) == ignored ||
            down.contains(next.first))
            continue;
        Acknowledge(next);
        after_each(next.first);
    }
}

void HintHolder::ExpectDelivered(const Hint &ignored)
{
    const auto is_wanted = [&](const Hint &hint) {
        return hint != ignored && !down.contains(hint.first);
    };

    const size_t first = history.size() - unanswered_.size();

    for (int round = 0;; round++, RunRound()) {
        AcknowledgeAll(ignored, [](node_id) {});
        const auto kept = std::ranges::find_if(hints_, [&](const auto &each) {
            return is_wanted(HintOf(each.first));
        });

        if (kept == hints_.end())
            return;
        if (round < kHandoffRounds)
            continue;
        const Hint stuck = HintOf(kept->first);
        const bool was_sent =
            std::any_of(history.begin() + long(first), history.end(),
                        [&](const Handoff &each) {
                            return Hint(each.first, each.second.key) == stuck;
                        });

        t_.Concerns(stuck.second);
        t_.Fail("an owner that replies immediately gets all of its hints "
                "within 10 rounds, and the node deletes them",
                NodeName(setup.self) +
                    (was_sent ? " sent its " + HintText(stuck) +
                                    ", but kept it after the acknowledgement"
                              : " skipped its " + HintText(stuck) +
                                    " in all of those rounds, although the "
                                    "owner was up") +
                    " (" + Count(hints_.size(), "hint") + " left)");
    }
}

// ---- Checks ----

void HintHolder::ExpectReported(const std::string &key)
{
    const stores::SetRef reported = Decode(AskVersions(key).versions);

    t_.Guards(Harm::Unsafe);
    t_.Concerns(key);
    for (const node_id owner : SortedOwners(setup, key))
        t_.Expect(Includes(*reported, *Stored({owner, key})),
                  Format("the \"versions\" reply includes {}, {}",
                         ShowHint({owner, key}), Text(*Stored({owner, key}))),
                  Format("{} omitted its {}, and replied with {}",
                         NodeName(setup.self), HintText({owner, key}),
                         Text(*reported)));
    t_.Guards(Harm::None);
    t_.Concerns({});
}

void HintHolder::Observe(const SentMessages &sent)
{
    CheckStore();
    for (const auto &[to, message] : sent) {
        if (message.kind != MESSAGE_MERGE || !IsBackground(message))
            continue;
        // An empty set is not a hint, and may serve as a probe.
        if (IsWrite(message) && suspected_.contains(to))
            t_.Fail(
                Format("node {} is sent no hints, because an earlier one has "
                       "timed out (see detector_asked and detector_suspects)",
                       to),
                DescribeSent(sent));
        // A hint that has grown in flight may be resent in the same slot.
        const std::string previous =
            std::exchange(sent_sets_[{to, message.key}], message.versions);
        const bool needs_slot =
            IsWrite(message) &&
            (previous.empty() || previous == message.versions);

        // The owners may share one window, so any reply can free a slot.
        if (needs_slot && ++sent_count_[to] > HANDOFF_MOST + reply_count_)
            t_.Fail(
                "at most HANDOFF_MOST hints are in flight to an owner",
                Format("node {} was sent {} hints in a round with {} replies",
                       to, sent_count_[to], reply_count_));
        asked_.insert(to);
        history.emplace_back(to, message);
        unanswered_.emplace_back(to, message);
    }
}

// Checks a hint that has been changed or deleted.
void HintHolder::CheckForgotten(const Hint &hint, const stores::VersionSet &old)
{
    const stores::SetRef now = Stored(hint),
                         delivered =
                             acknowledged_.emplace(hint, decoder_.Empty())
                                 .first->second;
    uint64_t counter = 0;

    for (const node_id owner : owners)
        counter = std::max(
            counter,
            stores::CounterOf(Stored({owner, hint.second})->clock, ActorId()));
    t_.Guards(Harm::Unsafe);
    t_.Concerns(hint.second);
    if (!Includes(*Merged(now, delivered), old))
        t_.Fail("a hint keeps each version until the owner has acknowledged it",
                NodeName(setup.self) +
                    (now->clock.empty() ? " deleted its "
                                        : " dropped versions from its ") +
                    HintText(hint) + ", which held " + Text(old) +
                    ", although " + NodeName(hint.first) +
                    " had acknowledged " +
                    (delivered->clock.empty() ? "none of it"
                                              : "only " + Text(*delivered)));
    if (counter < stores::CounterOf(old.clock, ActorId()) &&
        StoredGeneration(node.Stored()) <= generation_)
        t_.Fail(Format("the node stores a higher generation under NAME_KEY "
                       "before it deletes {}, {}, which is its only record of "
                       "its latest counter",
                       ShowHint(hint), Text(old)),
                Format("{} deleted its {} without retiring the actor ID {}. "
                       "The stored generation is still {}",
                       NodeName(setup.self), HintText(hint),
                       ActorText(ActorId()), StoredGeneration(node.Stored())));
    t_.Guards(Harm::None);
    t_.Concerns({});
}

void HintHolder::CheckStore()
{
    const uint64_t generation = StoredGeneration(node.Stored());
    const bool is_justified =
        generation == generation_ ||
        std::ranges::any_of(hints_, [&](const auto &each) {
            return stores::CounterOf(Decode(each.second)->clock, ActorId()) > 0;
        });
    auto old = hints_.begin();
    const auto forget = [&] {
        CheckForgotten(HintOf(old->first), *Decode(old->second));
        old = hints_.erase(old);
    };

    // This runs after every event, so it updates hints_ in a single pass.
    for (const auto &entry : node.Stored()) {
        if (old != hints_.end() && *old == entry) {
            ++old;
        } else if (entry.first.size() > 5 &&
                   entry.first[0] == static_cast<char>(HINT_PREFIX)) {
            while (old != hints_.end() && old->first <= entry.first &&
                   *old != entry)
                forget();
            old = std::next(hints_.insert(old, entry));
        }
    }
    while (old != hints_.end())
        forget();
    if (!is_justified || generation < generation_)
        t_.Fail("the generation under NAME_KEY only increases, and only for a "
                "hint whose clock has an entry for the current actor ID, " +
                    ActorText(ActorId()),
                Format("it changed from {} to {}", generation_, generation));
    generation_ = generation;
}

} // namespace judge

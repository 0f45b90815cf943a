#include "lab3-vclock/forward_fixture.h"

#include "judge/api/placement_model.h"

#include <algorithm>

namespace judge
{

static constexpr char kForwardedKey[] = "x";

static NodeSetup CoordinatorOf(const std::string &program, uint32_t w,
                               const std::vector<node_id> &members)
{
    NodeSetup setup =
        NodeOf(StoreOf(program, /*nodes=*/5, /*n=*/3, /*r=*/2, w), /*self=*/1);

    setup.members = members;
    setup.self = Placement(setup.ring, members).Owners(kForwardedKey, 3)[0];
    setup.give_up_ms = 2 * setup.retry_ms; // keeps traces short
    return setup;
}

ForwardChecker::ForwardChecker(Trial &t, const std::string &program, uint32_t w,
                               HarmlessViolations *harmless,
                               const std::vector<node_id> &members)
    : t_(t), harmless_(harmless), setup_(CoordinatorOf(program, w, members)),
      replicas_(Placement(setup_.ring, members).Owners(kForwardedKey, 3)),
      node_(t, setup_)
{
    for (const node_id id : members)
        if (!std::ranges::contains(replicas_, id))
            senders_.push_back({id, {}});
}

ForwardChecker::Put &ForwardChecker::FindOrCreate(size_t sender,
                                                  uint64_t number, bool corrupt)
{
    const auto [found, is_new] = senders_.at(sender).puts.try_emplace(number);
    Put &put = found->second;
    Clock read;

    if (!is_new)
        return put;
    if (versions_ > 0)
        read[setup_.self] = {versions_, 0};
    put.sender = senders_[sender].id;
    put.message =
        ForwardOf(number, kForwardedKey, ValueName(puts_++),
                  corrupt ? "corrupt" : ContextBytes(kForwardedKey, read));
    put.corrupt = corrupt;
    put.crashes_before = crashes_;
    return put;
}

std::string ForwardChecker::Describe(const Put &put) const
{
    return Format("the put of {} (operation {} from node {})",
                  Quoted(put.message.value), put.message.operation, put.sender);
}

void ForwardChecker::Forward(size_t sender, uint64_t number)
{
    Deliver(sender, &FindOrCreate(sender, number, /*corrupt=*/false),
            std::nullopt);
}

void ForwardChecker::ForwardCorrupt(size_t sender, uint64_t number)
{
    Deliver(sender, &FindOrCreate(sender, number, /*corrupt=*/true),
            std::nullopt);
}

bool ForwardChecker::ForwardAndCrash(size_t sender, uint64_t number,
                                     size_t effects)
{
    return Deliver(sender, &FindOrCreate(sender, number, /*corrupt=*/false),
                   effects);
}

// Delivers a "forward" and checks what the coordinator does. Returns whether
// the coordinator replied.
bool ForwardChecker::Deliver(size_t sender, Put *put,
                             std::optional<size_t> crash_after)
{
    Sender &from = senders_[sender];
    const uint64_t number = put->message.operation;
    const auto higher = static_cast<size_t>(
        std::distance(from.puts.upper_bound(number), from.puts.end()));
    std::string facts = "It arrived after " + Count(higher, "higher number") +
                        " from that node";
    const Entries stored = node_.Stored();
    const std::string before = set_;

    if (crashes_ > put->crashes_before)
        facts =
            Format("The coordinator had restarted. Before that, the highest "
                   "number from that node was {} and the most recent was {}",
                   from.highest_before_crash, from.last_before_crash);
    else if (higher >= FORWARDS_KEPT)
        facts += Format(" (FORWARDS_KEPT is {})", FORWARDS_KEPT);
    from.last = number;
    if (higher >= FORWARDS_KEPT || number <= from.highest_before_crash)
        put->may_be_unavailable = true;
    if (crash_after)
        node_.FailAfter(*crash_after);
    const SentMessages sent = node_.Tell(from.id, put->message);
    if (crash_after)
        node_.CrashAndRestart();
    if (node_.Stored() != stored)
        set_ = AskVersions(t_, &node_, replicas_[1], kForwardedKey);

    if (set_ != before) {
        const std::string change = "the set changed from " + ShowSet(before) +
                                   " to " + ShowSet(set_) + ". " + facts;

        t_.Guards(Harm::Unsafe);
        t_.Expect(put->version == 0,
                  "a duplicate \"forward\" creates no second version",
                  Describe(*put) + " was applied again: " + change);
        t_.Guards(Harm::None);
        ExpectHarmless(!put->corrupt,
                       "a put with a corrupt context creates no version",
                       change);
        t_.Guards(Harm::Unsafe);
        t_.Expect(ValuesOf(set_).count(put->message.value) == 1,
                  "the set contains the value of " + Describe(*put), change);
        t_.Guards(Harm::None);
        put->version = ++versions_;
        put->unfinished = true;
        applied_[put->message.value] = put;
    }
    RecordMerges(sent);
    CheckReplies(sent);
    const bool replied = FindReply(sent, from.id, put->message).has_value();
    if (crash_after)
        ForgetUnfinished();
    else
        ExpectHarmless(
            replied || put->may_be_unavailable ||
                (put->unfinished && setup_.w > 1),
            "the coordinator replies to \"forward\", unless the put is "
            "still waiting for W replicas",
            Format("there was no reply to {}. {}", Describe(*put), facts));
    return replied;
}

// Attributes each new "merge" to the latest put whose value it carries.
void ForwardChecker::RecordMerges(const SentMessages &sent)
{
    for (const auto &[to, message] : OfKind(sent, MESSAGE_MERGE, setup_.self)) {
        Merge merge = {to, message.operation, nullptr};

        for (const std::string &value : ValuesOf(message.versions)) {
            const auto found = applied_.find(value);

            if (found != applied_.end() &&
                (merge.put == nullptr ||
                 found->second->version > merge.put->version))
                merge.put = found->second;
        }
        if (merge.put != nullptr && merge.put->unfinished &&
            std::ranges::none_of(merges_, [&](const Merge &old) {
                return old.to == merge.to && old.operation == merge.operation &&
                       old.put == merge.put;
            }))
            merges_.push_back(merge);
    }
}

void ForwardChecker::CheckReplies(const SentMessages &sent)
{
    for (const auto &[to, reply] :
         OfKind(sent, MESSAGE_FORWARDED, setup_.self)) {
        Put *put = nullptr;

        for (Sender &sender : senders_)
            if (sender.id == to && sender.puts.contains(reply.operation))
                put = &sender.puts[reply.operation];
        ExpectHarmless(
            put != nullptr && reply.key == kForwardedKey,
            "\"forwarded\" goes to the sender of a \"forward\", and "
            "echoes its operation number and key",
            Format("it was sent to node {} with operation {} and key {}", to,
                   reply.operation, Quoted(reply.key)));
        if (put == nullptr)
            continue;
        CheckReply(put, reply.code);
        put->unfinished = false;
    }
}

void ForwardChecker::CheckReply(Put *put, int code)
{
    const std::string seen = Describe(*put) + " returned " + CodeName(code);

    if (code == DYN_OK) {
        size_t holders = 1;

        for (const auto &[replica, version] : acknowledged_)
            holders += version >= put->version;
        t_.Guards(Harm::Unsafe);
        t_.Expect(put->version > 0, "a put that returns DYN_OK has a version",
                  seen + ", but it was never applied. The set is " +
                      ShowSet(set_));
        t_.Expect(holders >= setup_.w,
                  Format("a forwarded put returns DYN_OK only after W = {} "
                         "replicas have stored it",
                         setup_.w),
                  Format("{} when {} had stored it", seen,
                         Count(holders, "replica")));
    } else if (code == DYN_EUNAVAILABLE) {
        ExpectHarmless(
            put->may_be_unavailable,
            "a forwarded put returns DYN_EUNAVAILABLE only if it has "
            "timed out, may have arrived before a crash, or is below at "
            "least FORWARDS_KEPT other numbers from its sender",
            seen + ", although none of these applies");
    } else {
        t_.Guards(code == DYN_ENOMEM ? Harm::None : Harm::Unsafe);
        t_.Expect(put->version == 0,
                  "a put that has been applied returns DYN_OK or "
                  "DYN_EUNAVAILABLE, because other errors mean that it had no "
                  "effect",
                  seen);
        t_.Guards(Harm::None);
        ExpectHarmless(put->corrupt && code == DYN_ECORRUPT,
                       put->corrupt
                           ? "a put with a corrupt context returns DYN_ECORRUPT"
                           : "a valid put returns DYN_OK",
                       seen);
    }
    t_.Guards(Harm::None);
}

void ForwardChecker::Acknowledge(size_t index)
{
    const Merge merge = merges_.at(index);
    Put &put = *merge.put;

    merges_.erase(merges_.begin() + static_cast<std::ptrdiff_t>(index));
    // Each version supersedes the earlier ones, so the coordinator may count
    // this reply for earlier puts too.
    acknowledged_[merge.to] = std::max(acknowledged_[merge.to], put.version);
    // The node may have sent the put under several operation numbers.
    if (std::ranges::none_of(merges_, [&](const Merge &other) {
            return other.to == merge.to && other.put == merge.put;
        }))
        put.acknowledged.insert(merge.to);
    CheckReplies(node_.Tell(
        merge.to, MessageOf(MESSAGE_MERGED, merge.operation, kForwardedKey)));
    ExpectHarmless(
        !put.unfinished || put.acknowledged.size() + 1 < setup_.w,
        "the coordinator sends \"forwarded\" once W replicas have stored "
        "the put",
        "there was no reply to " + Describe(put));
}

void ForwardChecker::TimeOut()
{
    for (Sender &sender : senders_)
        for (auto &[number, put] : sender.puts)
            put.may_be_unavailable |= std::exchange(put.unfinished, false);
    CheckReplies(node_.Wait(setup_.give_up_ms + 2 * setup_.retry_ms));
}

void ForwardChecker::Crash()
{
    node_.CrashAndRestart();
    ForgetUnfinished();
}

// Records that the coordinator has lost its volatile state.
void ForwardChecker::ForgetUnfinished()
{
    crashes_++;
    merges_.clear();
    for (Sender &sender : senders_)
        for (auto &[number, put] : sender.puts) {
            put.unfinished = false;
            sender.highest_before_crash = number;
            sender.last_before_crash = sender.last;
        }
}

void ForwardChecker::ExpectHarmless(bool holds, const std::string &rule,
                                    const std::string &seen)
{
    if (harmless_ == nullptr)
        t_.Expect(holds, rule, seen);
    else if (!holds)
        harmless_->found = true;
}

void ForwardChecker::Close()
{
    // After a harmless violation, check whether any put can be applied again.
    if (harmless_ != nullptr && harmless_->found)
        for (const bool restart : {false, true}) {
            if (restart)
                Crash();
            for (size_t i = 0; i < senders_.size(); i++)
                for (auto &[number, put] : senders_[i].puts)
                    Deliver(i, &put, std::nullopt);
        }
    node_.Close();
}

void RunForwardScenarios(Trial &t, const std::string &program,
                         const std::vector<ForwardScenario> &scenarios)
{
    std::vector<ForwardScenario> failed;

    for (const ForwardScenario scenario : scenarios) {
        HarmlessViolations harmless;

        scenario(t, program, &harmless);
        if (harmless.found)
            failed.push_back(scenario);
    }
    for (const ForwardScenario scenario : failed)
        scenario(t, program, nullptr);
}

} // namespace judge

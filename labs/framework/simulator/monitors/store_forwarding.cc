// store_forwarding.cc: the rules of "Forwarding" in coordinator.h, both for the
// node that forwards a put (its origin) and for the put's coordinator.
//
// Crashes are rare in a run, so restarted copies of the nodes show at a few
// points whether numbers and deduplication records would survive one.
#include "judge/api/graded_test.h"
#include "simulator/monitors/node_copy.h"
#include "simulator/monitors/store_puts.h"
#include "simulator/monitors/store_rules.h"

#include <algorithm>

extern "C" {
#include "dynamo/coordinator.h"
}

namespace judge::stores
{
namespace
{

const char *const kRelayRule = "a node that has forwarded a put relays the "
                               "result from the \"forwarded\" reply";
const char *const kNumberRule =
    "a forwarded put has a unique positive number, which is higher than those "
    "of earlier puts, even after a restart";

// Returns whether two disk numbers in messages are equal. Both 0 and 1 denote
// the first disk.
bool IsSameDisk(uint64_t a, uint64_t b)
{
    return std::max<uint64_t>(a, 1) == std::max<uint64_t>(b, 1);
}

// A node may pass a put to itself in a message. Such a message is delivered
// exactly once, so these rules do not apply to it.
bool IsForwardedAway(const Put &put)
{
    return put.forward && put.forward->to != put.node;
}

class ForwardingRules : public StoreRules
{
  public:
    using StoreRules::StoreRules;

    void OnSend(const KeyMessage &sent) override
    {
        if (sent.peer == sent.node)
            return;
        if (IsForward(sent.raw.kind)) {
            const auto [user, is_new] =
                origins_[sent.node].puts.emplace(sent.raw.operation, sent.put);

            if (user->second != sent.put)
                FailNumber(*user->second, *sent.put);
            if (!is_new)
                return;
            CheckNumber(*sent.put);
            CheckChoice(sent.key, *sent.put);
            ProbeNumbers(sent.key, *sent.put);
        } else if (sent.raw.kind == MESSAGE_FORWARDED && sent.put == nullptr) {
            state_.Break({"\"forwarded\" echoes the operation and the key of a "
                          "forwarded put",
                          Format("{}, but {} has not forwarded a put of that "
                                 "key with operation {}",
                                 SendText(sent), NodeText(sent.peer),
                                 sent.raw.operation),
                          Harm::None, sent.node});
        }
    }

    void OnForwardMessage(const KeyMessage &received) override
    {
        if (received.peer == received.node)
            return;
        if (IsForward(received.raw.kind))
            ReceiveForward(received);
        else if (received.peer == received.put->forward->to)
            ReceiveResult(received);
    }

    void OnNewVersion(Key &key, const Put &put, const SetRef &) override
    {
        if (!IsForwardedAway(put))
            return;
        const Forward &forward = *put.forward;
        if (state_.lab4 && !IsSameDisk(forward.disk, put.disk))
            Fail("a node does not execute a put that was forwarded to one of "
                 "its earlier disks",
                 put.coordinator, put,
                 Format("{} is on disk {}, but created the version {} for {}, "
                        "whose {} names disk {}",
                        NodeText(put.coordinator), put.disk,
                        Text(*put.version, state_.dotted), state_.NameOf(put),
                        Label(forward.kind), forward.disk),
                 Harm::Unsafe);
        Discharge(put.coordinator, put, Duty::Execute);

        // Probe after the second put of an origin, and after a put that was
        // overtaken by a later one.
        const node_id node = put.coordinator;
        Link &link = links_[{node, put.node}];
        if (link.latest != nullptr && link.latest->disk == put.disk &&
            link.latest->forward->number > forward.number) {
            if (MayProbe(OvertakenPut, node)) {
                ProbeDuplicate(*link.latest_key, *link.latest);
                ProbeDuplicate(key, put);
            }
            return;
        }
        const bool is_later = link.latest != nullptr;

        link.latest = &put;
        link.latest_key = &key;
        if (is_later && MayProbe(LaterPut, node))
            ProbeDuplicate(key, put);
    }

    void OnPutResult(node_id node, Key &, const Put &put, int code) override
    {
        if (!IsForwardedAway(put))
            return;
        if (node == put.forward->to) {
            Discharge(node, put, Duty::Repeat);
            if (code != DYN_EUNAVAILABLE) {
                links_[{node, put.node}].answered.insert(put.forward->number);
                Discharge(node, put, Duty::Execute);
            }
        }
        if (node != put.node ||
            state_.cluster.Operations()[put.op].returned == kNever)
            return;
        Discharge(node, put, Duty::Relay);
        const std::set<int> &codes = results_[put.op];
        if ((code == DYN_OK || IsRejection(code)) && !codes.contains(code))
            Fail(kRelayRule, node, put,
                 Format("{} answered {} with {}, but has not received that "
                        "result from {}",
                        NodeText(node), state_.NameOf(put), CodeName(code),
                        NodeText(put.forward->to)),
                 Harm::Unsafe);
        if (code == DYN_EUNAVAILABLE && !codes.empty() &&
            !interrupted_.Has(node) && HasTimeLeft(put))
            Fail(kRelayRule, node, put,
                 Format("{} answered {} with DYN_EUNAVAILABLE, but received {} "
                        "from {}",
                        NodeText(node), state_.NameOf(put),
                        CodeName(*codes.begin()), NodeText(put.forward->to)),
                 Harm::None);
    }

    void OnInterruption(node_id node, bool crashed) override
    {
        duties_.remove_if([&](const Duty &duty) { return duty.node == node; });
        if (!crashed) {
            interrupted_.Add(node);
            return;
        }
        origins_[node].crashed = state_.cluster.LatestEvent();
        for (auto &[ends, link] : links_)
            if (ends.first == node && !link.received.empty()) {
                link.before_crash = link.received.rbegin()->first;
                link.answered.clear();
            }
    }

    void OnTimeAdvance(uint64_t) override
    {
        const char *const kRules[] = {
            "a coordinator executes a forwarded put that it has not seen "
            "before, even if it has seen up to FORWARDS_KEPT - 1 later ones",
            "a coordinator replies to every retransmission of a forwarded put "
            "that has finished",
            kRelayRule};
        const char *const kFailures[] = {
            " did not create a version when it first received ",
            " did not reply to a retransmission of ",
            " did not answer the client when it received the result of "};

        for (const Duty &duty : duties_)
            if (duty.key->monitored && !StoreState::IsLarge(*duty.key))
                state_.Break(
                    {kRules[duty.kind],
                     Format("{}{}{}, which {} forwarded as operation {}",
                            NodeText(duty.node), kFailures[duty.kind],
                            state_.NameOf(*duty.put), NodeText(duty.put->node),
                            duty.put->forward->number),
                     Harm::None,
                     duty.node,
                     {duty.put->op},
                     duty.event});
        duties_.clear();
    }

  private:
    // The puts that a node has forwarded.
    struct Origin {
        std::map<uint64_t, const Put *> puts; // by number
        // The put with the highest number so far, by event.
        std::map<uint64_t, const Put *> highest;
        uint64_t crashed = 0; // the event of the latest crash
        // The next operation number that the node would use after a crash,
        // according to the latest probe.
        uint64_t reserved = 0;
    };

    // The puts that one node has received from one origin.
    struct Link {
        // Maps operation numbers to message IDs in the trace.
        std::map<uint64_t, uint64_t> received;
        uint64_t before_crash = 0;   // the highest number at the latest crash
        std::set<uint64_t> answered; // since the latest crash

        const Put *latest = nullptr; // the executed put with the highest number
        Key *latest_key = nullptr;
    };

    // An action that a node must take before time advances.
    struct Duty {
        enum Kind { Execute, Repeat, Relay } kind;
        node_id node;
        const Key *key;
        const Put *put;
        uint64_t event;
    };

    enum Probe { FirstNumber, ReservedNumber, LaterPut, OvertakenPut };

    // Opening a copy is slow. Each probe therefore runs at most twice per run:
    // once on a node that has never crashed, and once on a node that has.
    bool MayProbe(Probe probe, node_id node)
    {
        return probes_.insert({probe, origins_[node].crashed > 0}).second;
    }

    [[noreturn]] void Fail(const std::string &rule, node_id node,
                           const Put &put, const std::string &seen, Harm harm)
    {
        state_.Break({rule, seen, harm, node, {put.op}});
    }

    void Require(Duty::Kind kind, const KeyMessage &received)
    {
        duties_.push_back({kind, received.node, &received.key, received.put,
                           state_.cluster.LatestEvent()});
    }

    void Discharge(node_id node, const Put &put, Duty::Kind kind)
    {
        duties_.remove_if([&](const Duty &duty) {
            return duty.node == node && duty.put == &put && duty.kind == kind;
        });
    }

    // Returns whether the put's timeout is still at least 1 ms away.
    bool HasTimeLeft(const Put &put) const
    {
        return state_.cluster.NowUs() + 1000 <
               state_.cluster.Operations()[put.op].invoked_us +
                   uint64_t{state_.config.give_up_ms} * 1000;
    }

    // ---- The origin ----

    void CheckNumber(const Put &put)
    {
        Origin &origin = origins_[put.node];
        const auto after = origin.highest.lower_bound(put.arrived);

        if (put.forward->number == 0)
            Fail(kNumberRule, put.node, put,
                 Format("{} forwarded {} as operation 0", NodeText(put.node),
                        state_.NameOf(put)),
                 Harm::None);
        if (after != origin.highest.begin())
            if (const Put &earlier = *std::prev(after)->second;
                earlier.forward->number > put.forward->number)
                FailNumber(earlier, put);
        origin.highest[state_.cluster.LatestEvent()] =
            origin.puts.rbegin()->second;
    }

    // A coordinator mistakes a reused number for a duplicate, and acknowledges
    // the put without executing it.
    [[noreturn]] void FailNumber(const Put &earlier, const Put &later)
    {
        const uint64_t first = earlier.forward->number,
                       second = later.forward->number;
        const bool restarted = earlier.arrived < origins_[later.node].crashed;

        state_.Break(
            {kNumberRule,
             Format(
                 "{} forwarded {} as operation {}, and {} {} as operation {}",
                 NodeText(later.node), state_.NameOf(earlier), first,
                 state_.NameOf(later), restarted ? "after a restart" : "later",
                 second),
             first == second || restarted ? Harm::Unsafe : Harm::None,
             later.node,
             {later.op, earlier.op}});
    }

    void CheckChoice(const Key &key, const Put &put)
    {
        const node_id to = put.forward->to;

        if (state_.lab4 && state_.IsFixedOwner(key, put.node))
            Fail("an owner of a key coordinates the puts that it receives",
                 put.node, put,
                 Format("{} owns the key, but forwarded {} to {}",
                        NodeText(put.node), state_.NameOf(put), NodeText(to)),
                 Harm::None);
        for (const Round &seek : state_.rounds)
            if (seek.put == &put && seek.kind == Round::Seek &&
                !seek.alive.Has(to))
                Fail(
                    "a put is forwarded to a replica that is known to be alive",
                    put.node, put,
                    NodeText(put.node) + " forwarded " + state_.NameOf(put) +
                        " to " + NodeText(to) + ", which has not replied",
                    Harm::None);
    }

    // Has a restarted copy of the origin forward another put.
    void ProbeNumbers(const Key &key, const Put &put)
    {
        Origin &origin = origins_[put.node];
        const uint64_t used = put.forward->number;

        if (used < origin.reserved ||
            !MayProbe(origin.reserved == 0 ? FirstNumber : ReservedNumber,
                      put.node))
            return;
        const auto forward_put = [&](NodeCopy &copy) {
            for (auto [to, query] : copy.Put(key.name, "probe"))
                if (query.kind == MESSAGE_ASK_VERSIONS && to != put.node) {
                    query.kind = MESSAGE_VERSIONS;
                    return copy.Deliver(to, query);
                }
            return SentMessages();
        };
        for (const auto &[to, sent] :
             ProbeCopy(state_.cluster.ConfigOf(put.node),
                       state_.cluster.StoreOf(put.node),
                       "forward a put of " + key.name, forward_put)) {
            if (!IsForward(sent.kind))
                continue;
            origin.reserved = sent.operation;
            if (sent.operation <= used)
                FailNumberAfterCrash(key, put, sent.operation);
        }
    }

    [[noreturn]] void FailNumberAfterCrash(const Key &key, const Put &put,
                                           uint64_t next)
    {
        const uint64_t used = put.forward->number;
        const std::string cause =
            Format("{}'s operation numbers did not survive a restart. It "
                   "forwarded {} with number {}",
                   NodeText(put.node), state_.NameOf(put), used);
        const auto explain = [&](const message &sent) -> std::string {
            if (!IsForward(sent.kind) || sent.operation > used)
                return "";
            return Format("{}. The test then crashed it, and it forwarded its "
                          "next put with number {}",
                          cause, sent.operation);
        };
        CrashDemo demo = {CrashDemo::Put, key.name, explain};

        demo.blames_restarted_node = true;
        state_.Break({kNumberRule,
                      Format("{}, and a copy that was restarted from its disk "
                             "continued with {}",
                             cause, next),
                      Harm::Unsafe,
                      put.node,
                      {put.op},
                      {},
                      demo});
    }

    void ReceiveResult(const KeyMessage &received)
    {
        const Put &put = *received.put;

        // If the outcome is unknown, the origin may retry until it times out.
        if (received.raw.code != DYN_OK && !IsRejection(received.raw.code))
            return;
        results_[put.op].insert(received.raw.code);
        if (state_.cluster.Operations()[put.op].returned == kNever &&
            origins_[put.node].crashed < put.arrived)
            Require(Duty::Relay, received);
    }

    // ---- The coordinator ----

    void ReceiveForward(const KeyMessage &received)
    {
        const node_id node = received.node;
        const uint64_t number = received.raw.operation;
        Link &link = links_[{node, received.peer}];
        const auto [at, is_new] =
            link.received.emplace(number, state_.cluster.LatestDelivery());

        if (std::distance(at, link.received.end()) > FORWARDS_KEPT)
            return;
        if (link.answered.contains(number))
            Require(Duty::Repeat, received);
        else if (is_new && number > link.before_crash &&
                 (!state_.lab4 ||
                  IsSameDisk(received.raw.disk, state_.disks[node])))
            Require(Duty::Execute, received);
    }

    // Delivers an executed put once more, to a restarted copy of its
    // coordinator.
    void ProbeDuplicate(Key &key, const Put &put)
    {
        const node_id node = put.coordinator;
        OwnedMessage forward;

        forward.key = key.name;
        forward.kind = put.forward->kind;
        forward.operation = put.forward->number;
        forward.owner = put.forward->owner;
        forward.disk = put.forward->disk;
        forward.value = state_.cluster.Operations()[put.op].value;
        forward.context = put.forward->context;
        const auto retransmit = [&](NodeCopy &copy) {
            SentMessages replies = copy.Query(MESSAGE_ASK_VERSIONS, key.name);

            (void)copy.Deliver(put.node, forward);
            for (auto &reply : copy.Query(MESSAGE_ASK_VERSIONS, key.name))
                replies.push_back(std::move(reply));
            return replies;
        };
        const NodeSetup config = state_.cluster.ConfigOf(node);
        const SentMessages replies = ProbeCopy(
            config, state_.cluster.StoreOf(node),
            "from " + NodeText(put.node) + " " + BytesOf(forward), retransmit);
        std::vector<SetRef> sets; // before and after the duplicate

        if (replies.size() < 2 && !StoreState::IsLarge(key) &&
            MustReply(config, key.name)) {
            const Violation silence = NoReplyViolation(node, key.name);

            Fail(silence.expected, node, put, silence.seen, Harm::None);
        }
        for (const auto &[to, reply] : replies)
            if (const SetRef set = key.decoder.Decode(reply.versions))
                sets.push_back(set);
        if (sets.size() == 2 && !Includes(*sets[0], *sets[1]))
            FailDuplicate(key, put, forward, *sets[0], *sets[1]);
    }

    [[noreturn]] void FailDuplicate(Key &key, const Put &put,
                                    const OwnedMessage &forward,
                                    const VersionSet &before,
                                    const VersionSet &after)
    {
        const node_id node = put.coordinator;
        const auto change = [&](const VersionSet &set) {
            std::string text =
                Format(" treated a retransmitted {} from {} as new",
                       Label(forward.kind), NodeText(put.node));

            for (const Version *version : set.versions)
                if (!Covers(before, version))
                    return Format("{}, and created the version {} after {}",
                                  text, Text(version->clock),
                                  Text(put.version->clock));
            return text;
        };
        const auto explain = [&](const message &) -> std::string {
            const SetRef set = state_.AskCopy(node, key);

            if (set == nullptr || Includes(before, *set))
                return "";
            return NodeText(node) + " executed " + state_.NameOf(put) +
                   " twice. After the test crashed it, it" + change(*set);
        };
        CrashDemo demo = {CrashDemo::Duplicate, key.name, explain, put.node};

        demo.blames_restarted_node = true;
        demo.original = links_[{node, put.node}].received[forward.operation];
        demo.bytes = BytesOf(forward);
        state_.Break(
            {"a forwarded put is executed at most once, even if its "
             "coordinator crashes",
             Format("{} executed {}. A copy that was restarted from its disk{}",
                    NodeText(node), state_.NameOf(put), change(after)),
             Harm::Unsafe,
             node,
             {put.op},
             {},
             demo});
    }

    std::map<node_id, Origin> origins_;
    std::map<std::pair<node_id, node_id>, Link> links_; // (coordinator, origin)
    std::map<int, std::set<int>> results_; // the codes that origins received
    std::list<Duty> duties_;
    NodeSet interrupted_; // the nodes whose timeouts may have been disturbed
    std::set<std::pair<Probe, bool>> probes_;
};

} // namespace

std::unique_ptr<StoreRules> CreateForwardingRules(StoreState &state)
{
    return std::make_unique<ForwardingRules>(state);
}

} // namespace judge::stores

#include "lab4-failure/coordinator_model.h"

#include "harness/api/placement_model.h"
#include "harness/world/set_text.h"
#include "harness/world/single_node.h"
#include "lab4-failure/detector_model.h"
#include "lab4-failure/sloppy_model.h"
#include "lab4-failure/store_model.h"

#include <algorithm>
#include <functional>
#include <set>
#include <sstream>

namespace judge
{
namespace
{

// A node under test, and a model of its failure detector.
class WatchedCoordinator
{
  public:
    static constexpr node_id kOutsider = 9; // not a member
    // An operation times out just before this retry.
    static constexpr int kRetries = 10;

    WatchedCoordinator(Trial &trial, const NodeSetup &node_setup)
        : t(trial), setup(WithTimeouts(node_setup)), node(trial, setup),
          detector_({2 * setup.retry_ms, setup.retry_ms, 20 * setup.retry_ms})
    {
    }

    // Records the requests among the messages that the node has just sent.
    // Returns all messages to other nodes, except for probes.
    SentMessages Observe(const SentMessages &sent)
    {
        SentMessages kept;

        for (const auto &[to, message] : sent) {
            if (to == setup.self || message.kind == MESSAGE_PING)
                continue;
            kept.emplace_back(to, message);
            if (to != kOutsider)
                detector_.Asked(to, now_ms_);
        }
        return kept;
    }

    SentMessages Tell(node_id from, const OwnedMessage &message)
    {
        detector_.Heard(from, now_ms_);
        return Observe(node.Tell(from, message));
    }

    SentMessages Wait(uint64_t ms)
    {
        now_ms_ += ms;
        return Observe(node.Wait(ms));
    }

    std::vector<node_id> PreferenceList(const std::string &key) const
    {
        return placement_.Owners(key, setup.members.size());
    }

    // Lets every operation time out. Afterwards, only `silent` is suspected.
    void Settle(std::optional<node_id> silent = {})
    {
        for (int retries = 0; retries <= kRetries; retries++)
            (void)Wait(setup.retry_ms);
        for (const node_id member : setup.members)
            if (member != setup.self && member != silent)
                (void)Tell(member, MessageOf(MESSAGE_PONG));
    }

    // Returns a key's current targets. A detector may adapt its timeout, so the
    // suspected nodes come from the node's status.
    std::vector<target> Targets(const std::string &key)
    {
        const std::vector<node_id> list = PreferenceList(key);
        const std::set<node_id> suspects = Suspects();
        std::vector<bool> suspected;

        for (const node_id member : list) {
            const bool seen = suspects.count(member) > 0;

            t.Expect(detector_.Suspects(member, now_ms_, seen) == seen,
                     "node " + std::to_string(member) + " is " +
                         (seen ? "not " : "") +
                         "suspected, because the coordinator calls `asked` "
                         "for each request that it sends, and only then",
                     seen ? "the node is suspected"
                          : "the node is not suspected");
            suspected.push_back(seen);
        }
        return TargetsOf(list, suspected, setup.n);
    }

    Trial &t;
    const NodeSetup setup;
    SingleNode node;

  private:
    static NodeSetup WithTimeouts(NodeSetup setup)
    {
        setup.give_up_ms = kRetries * setup.retry_ms - 10;
        setup.handoff_ms = 1000 * 1000; // keep all hints
        return setup;
    }

    std::set<node_id> Suspects()
    {
        const std::string label = "suspects:";
        const std::string status =
            node.Ask(kOutsider, MessageOf(MESSAGE_ASK_STATUS),
                     "the node replies to \"status?\"")
                .value;
        std::istringstream line(status.substr(
            std::min(status.size(), status.find(label) + label.size())));
        std::set<node_id> suspects;

        for (node_id suspect; line >> suspect;)
            suspects.insert(suspect);
        return suspects;
    }

    DetectorModel detector_;
    const Placement placement_{setup.ring, setup.members};
    uint64_t now_ms_ = 0;
};

// How an operation reaches the node.
enum class Arrival { ClientPut, ClientGet, StandIn };

// The events of a scripted operation. An event that is impossible is skipped.
enum class Event {
    Retry,
    OwnersRecover,   // each owner that is not a target sends a "pong"
    OwnerReplies,    // a target that is an owner
    FallbackReplies, // a target that is a fallback node
    FormerReplies,   // a node that is no longer a target
};
using Script = std::vector<Event>;

// One client operation, on a key that no other operation uses.
class OperationTwin
{
  public:
    // Without a script, the events are random.
    OperationTwin(WatchedCoordinator *coordinator, uint64_t number,
                  const std::string &key, std::optional<Script> script = {})
        : c_(*coordinator), t_(c_.t), self_(c_.setup.self), number_(number),
          key_(key), script_(std::move(script)), targets_(c_.Targets(key_))
    {
    }

    // Returns false if the model cannot follow the node any further.
    bool Run(Arrival arrival)
    {
        StoreEarlierVersions();
        Start(arrival);
        while (!IsComplete()) {
            if (script_ ? FollowScript() : Disturb())
                continue;
            const SentMessages sent = c_.Wait(c_.setup.retry_ms);
            const std::optional<int> code = ReplyIn(sent);

            if (++retries_ == WatchedCoordinator::kRetries) {
                FinishTimeout(code);
                return true;
            }
            targets_ = c_.Targets(key_);
            // The node may now coordinate the put itself.
            if (kind_ == Kind::Seek && OwnerOf(self_))
                return false;
            ExpectRequests(sent, true);
            ExpectReply(code, false);
        }
        if (kind_ == Kind::Put)
            FinishPut();
        else if (kind_ == Kind::Get)
            FinishGet();
        else
            FinishForward();
        return true;
    }

  private:
    enum class Kind { Get, Put, Seek };

    std::optional<node_id> OwnerOf(node_id node) const
    {
        for (const target &each : targets_)
            if (each.node == node)
                return each.owner;
        return std::nullopt;
    }

    bool IsOwner(node_id node) const
    {
        return std::any_of(targets_.begin(), targets_.end(),
                           [&](target each) { return each.owner == node; });
    }

    node_id DrawOwner()
    {
        return targets_[t_.Choose(targets_.size())].owner;
    }

    std::string Hint(node_id owner) const
    {
        return StoredHint(c_.node.Stored(), owner, key_);
    }

    std::string Held()
    {
        return c_.node
            .Ask(WatchedCoordinator::kOutsider,
                 MessageOf(MESSAGE_ASK_VERSIONS, 1, key_),
                 "the node replies to \"versions?\"")
            .versions;
    }

    bool IsComplete() const
    {
        return replied_.size() >= (kind_ == Kind::Get   ? c_.setup.r
                                   : kind_ == Kind::Put ? c_.setup.w
                                                        : 1);
    }

    // Gives the node versions both as an owner and as hints. Some sets cover a
    // dot of the node itself.
    void StoreEarlierVersions()
    {
        for (uint64_t count = t_.Choose(3); count > 0; count--) {
            const SetModel set = SetModel::Draw(t_, self_);
            OwnedMessage hint = MessageOf(MESSAGE_HINT, 1, key_, set.Bytes());

            hint.owner = DrawOwner();
            if (OwnerOf(self_) == self_ && t_.Choose(2) == 1)
                hint.owner = self_;
            (void)c_.node.Ask(WatchedCoordinator::kOutsider, hint,
                              "the node replies to \"hint\"");
            held_.Merge(set);
            t_.Expect(Hint(self_).empty(),
                      "a node merges a \"hint\" for itself into its own set",
                      "the node keeps a hint for itself");
            t_.Guards(Harm::StaleRead);
            ExpectSet(t_, Held(), held_.Bytes(),
                      "the node's own set merged with its hints, in the "
                      "\"versions\" reply,");
            t_.Guards(Harm::None);
        }
    }

    void Start(Arrival arrival)
    {
        const bool is_get = arrival == Arrival::ClientGet;
        SentMessages sent;

        own_owner_ = OwnerOf(self_);
        value_ = t_.Choose(4) == 3 && held_.Bytes().empty() ? "" : "new";
        is_forwarded_ = arrival == Arrival::StandIn;
        kind_ = is_get                        ? Kind::Get
                : is_forwarded_ || own_owner_ ? Kind::Put
                                              : Kind::Seek;
        if (is_forwarded_) {
            OwnedMessage put = MessageOf(MESSAGE_STAND_IN, number_, key_);

            put.value = value_;
            own_owner_ = put.owner = DrawOwner();
            sent = c_.Tell(WatchedCoordinator::kOutsider, put);
        } else {
            sent = c_.Observe(is_get ? c_.node.Get(key_)
                                     : c_.node.Put(key_, value_));
        }
        const std::optional<int> code = ReplyIn(sent);

        if (kind_ == Kind::Put)
            replied_.insert(self_);
        ExpectRequests(sent, true);
        ExpectReply(code, false);
        if (kind_ == Kind::Put)
            ExpectNewVersion();
    }

    // Sends a reply, or a message that clears a suspicion. Returns false if it
    // is time for a retry instead.
    bool Disturb()
    {
        const uint64_t step = t_.Choose(8);
        const node_id member =
            c_.setup.members[t_.Choose(c_.setup.members.size())];

        if (step == 7 && member != self_)
            (void)c_.Tell(member, MessageOf(MESSAGE_PONG));
        else if (step >= 4 && !requests_.empty())
            Reply(
                requests_[requests_.size() - 1 - t_.Choose(requests_.size())]);
        return step >= 4;
    }

    // Plays the next event. After the last event, the remaining nodes reply in
    // the order in which they were contacted. Returns false if it is time for a
    // retry instead.
    bool FollowScript()
    {
        if (played_ == script_->size())
            return ReplyFromFirst([&](node_id node) {
                return kind_ != Kind::Seek || OwnerOf(node);
            });
        const Event event = (*script_)[played_++];

        if (event == Event::OwnersRecover) {
            for (const target &each : targets_)
                if (each.node != each.owner)
                    (void)c_.Tell(each.owner, MessageOf(MESSAGE_PONG));
        } else if (event != Event::Retry) {
            (void)ReplyFromFirst([&](node_id node) {
                return event == (!OwnerOf(node) ? Event::FormerReplies
                                 : OwnerOf(node) == node
                                     ? Event::OwnerReplies
                                     : Event::FallbackReplies);
            });
        }
        return event != Event::Retry;
    }

    // Sends a reply from the first matching node that has not replied. Then
    // repeats the operation's first reply, which must not count again. Returns
    // false if there is no such node.
    bool ReplyFromFirst(const std::function<bool(node_id)> &matches)
    {
        for (size_t i = 0; i < requests_.size(); i++) {
            const node_id node = requests_[i].first;

            if (replied_.count(node) > 0 || !matches(node))
                continue;
            Reply(requests_[i]);
            first_replied_ = first_replied_.value_or(i);
            if (kind_ != Kind::Seek)
                Reply(requests_[*first_replied_]);
            return true;
        }
        return false;
    }

    // Sends replies that arrive after the client has its result.
    void ReplyLate()
    {
        if (script_ && number_ % 2 == 0)
            (void)ReplyFromFirst([](node_id) { return true; });
        for (uint64_t late = t_.Choose(4); late > 0 && !requests_.empty();
             late--)
            Reply(requests_[t_.Choose(requests_.size())]);
    }

    // Each node replies to a get with a version that no other node has.
    static std::string VersionOf(node_id node)
    {
        return SetOf({{90 + node, 1, ValueOf(node)}});
    }

    static std::string ValueOf(node_id node)
    {
        return "from " + std::to_string(node);
    }

    void Reply(std::pair<node_id, OwnedMessage> request)
    {
        auto &[from, reply] = request;
        const bool was_complete = IsComplete();

        // The node need not forward a put to a former target.
        if (kind_ == Kind::Seek && !OwnerOf(from))
            return;
        if (kind_ == Kind::Put && replied_.count(from) == 0)
            covered_.insert(reply.kind == MESSAGE_HINT ? reply.owner : from);
        // A get may be freed as soon as N nodes have replied.
        if (kind_ == Kind::Get && replied_.size() < c_.setup.n)
            merged_.insert(from);
        reply.versions = kind_ == Kind::Put ? "" : VersionOf(from);
        reply.kind = reply.kind == MESSAGE_HINT    ? MESSAGE_HINTED
                     : reply.kind == MESSAGE_MERGE ? MESSAGE_MERGED
                                                   : MESSAGE_VERSIONS;
        replied_.insert(from);
        last_sent_ = c_.Tell(from, reply);
        if (kind_ == Kind::Seek)
            return;
        ExpectReply(ReplyIn(last_sent_), was_complete);
        targets_ = c_.Targets(key_);
        ExpectRequests(last_sent_, false);
    }

    // ---- Checks ----

    // Returns the reply to the operation from the handler that just ran.
    std::optional<int> ReplyIn(const SentMessages &sent) const
    {
        for (const auto &[to, message] : sent)
            if (message.kind == MESSAGE_FORWARDED)
                return message.code;
        return c_.node.Replied();
    }

    void ExpectReply(std::optional<int> code, bool was_complete)
    {
        if (was_complete || (IsComplete() ? code == DYN_OK : !code))
            return;
        const bool is_get = kind_ == Kind::Get;

        if (code == DYN_OK)
            t_.Guards(is_get ? Harm::StaleRead : Harm::LostWrite);
        t_.Fail((is_get ? "a get returns DYN_OK exactly when R = " +
                              std::to_string(c_.setup.r)
                        : "a put returns DYN_OK exactly when W = " +
                              std::to_string(c_.setup.w)) +
                    " distinct nodes have replied, regardless of which owners "
                    "they represent and of whether they are still targets",
                (code ? CodeName(*code) : "no reply") + " after replies from " +
                    ShowNodes({replied_.begin(), replied_.end()}));
    }

    bool IsRequest(const OwnedMessage &message) const
    {
        return kind_ == Kind::Put   ? message.kind != MESSAGE_FORWARDED
               : kind_ == Kind::Get ? message.kind == MESSAGE_ASK_VERSIONS
                                    : true;
    }

    // Checks that each request goes to a target that has not replied. If
    // `to_all` is set, every such target must get a request.
    void ExpectRequests(const SentMessages &sent, bool to_all)
    {
        std::set<node_id> contacted;
        const auto fail = [&] {
            t_.Fail(std::string("the coordinator sends ") +
                        (kind_ == Kind::Put
                             ? "\"merge\" to each owner and \"hint\" to each "
                               "fallback node"
                             : "\"versions?\" to each node") +
                        " that is currently a target and has not replied, and "
                        "sends nothing to other nodes. The targets are " +
                        ShowTargets(targets_) + ". Replies so far: " +
                        ShowNodes({replied_.begin(), replied_.end()}),
                    DescribeSent(sent));
        };

        for (const auto &[node, owners] : owners_of_)
            if (!OwnerOf(node))
                former_.insert(node);
        for (const auto &[to, message] : sent) {
            const std::optional<node_id> owner = OwnerOf(to);

            if (!IsRequest(message)) {
                RecordRepair(to, message);
                continue;
            }
            // A fallback node would keep the put as its own data forever.
            if (kind_ == Kind::Put && owner && *owner != to &&
                (message.kind == MESSAGE_MERGE || message.owner == to))
                t_.Guards(Harm::LostWrite);
            if (!owner || replied_.count(to) > 0 ||
                message.kind != (kind_ != Kind::Put ? MESSAGE_ASK_VERSIONS
                                 : *owner == to     ? MESSAGE_MERGE
                                                    : MESSAGE_HINT) ||
                (message.kind == MESSAGE_HINT && message.owner != *owner))
                fail();
            if (kind_ == Kind::Put) {
                t_.Guards(Harm::LostWrite);
                ExpectHasPut(message.versions,
                             "the set in " + DescribeMessage(message));
                t_.Guards(Harm::None);
            }
            contacted.insert(to);
            owners_of_[to].insert(*owner);
            requests_.emplace_back(to, message);
        }
        for (const target &each : to_all ? targets_ : std::vector<target>()) {
            if (each.node == self_ && kind_ == Kind::Get) {
                replied_.insert(self_);
                owners_of_[self_].insert(each.owner);
            }
            // A fallback node need not contact the owner that it stands in for.
            if (contacted.count(each.node) + replied_.count(each.node) == 0 &&
                !(is_forwarded_ && each.owner == own_owner_))
                fail();
        }
    }

    void RecordRepair(node_id to, const OwnedMessage &message)
    {
        if (message.kind != MESSAGE_MERGE && message.kind != MESSAGE_HINT)
            return;
        const bool is_hint = message.kind == MESSAGE_HINT;

        t_.Expect(owners_of_[to].count(is_hint ? message.owner : to) > 0,
                  "read repair sends an owner a \"merge\", and a fallback "
                  "node a \"hint\" for the owner that it represents",
                  DescribeSent({{to, message}}));
        repairs_[to] = message.versions;
    }

    void ExpectHasPut(const std::string &set, const std::string &what)
    {
        t_.Expect(HasValue(set, value_),
                  what + " contains the put's value, \"" + value_ + "\"",
                  SetText(Slice(set)));
    }

    void ExpectNewVersion()
    {
        const std::string earlier = held_.Bytes();
        const std::string set =
            own_owner_ == self_ ? Held() : Hint(*own_owner_);
        const uint64_t counter = held_.Covers(self_) ? 2 : 1;
        const std::vector<DottedValue> versions = VersionsOf(t_, set);

        t_.Guards(Harm::LostWrite);
        t_.Expect(
            versions.size() == VersionsOf(t_, earlier).size() + 1 &&
                std::any_of(versions.begin(), versions.end(),
                            [&](const DottedValue &version) {
                                return version.name == self_ &&
                                       version.counter == counter &&
                                       version.value == value_;
                            }),
            "the put is applied to the node's own set merged with its hints, " +
                SetText(Slice(earlier)) + ", and adds the version (" +
                std::to_string(self_) + ", " + std::to_string(counter) +
                ") \"" + value_ + "\". The node keeps the result " +
                (own_owner_ == self_
                     ? "as an owner"
                     : "as a hint for node " + std::to_string(*own_owner_)),
            SetText(Slice(set)));
        t_.Guards(Harm::None);
        covered_.insert(*own_owner_);
    }

    // Checks that after retry_ms, the node keeps a hint for exactly those
    // owners for which no node has acknowledged the put.
    void FinishPut()
    {
        const auto wait = [&](uint64_t ms) {
            const SentMessages sent = c_.Wait(ms);

            t_.Expect(sent.empty(),
                      "the coordinator sends no retries after it has replied",
                      DescribeSent(sent));
        };

        wait(c_.setup.retry_ms - 1);
        ReplyLate();
        wait(1);
        std::set<node_id> unclear = {self_, *own_owner_};
        // An acknowledgement from a node that was contacted for several owners
        // may be credited to any of them.
        for (const auto &[node, owners] : owners_of_)
            if (owners.size() > 1 && replied_.count(node) > 0)
                unclear.insert(owners.begin(), owners.end());
        for (const target &each : targets_) {
            const bool missed = covered_.count(each.owner) == 0;

            t_.Expect(
                unclear.count(each.owner) > 0 ||
                    HasValue(Hint(each.owner), value_) == missed,
                std::string("retry_ms after its reply, the coordinator ") +
                    (missed ? "calls" : "has not called") +
                    " `missed` for node " + std::to_string(each.owner) +
                    ", because " + (missed ? "no" : "a") +
                    " node has acknowledged the put for that owner",
                "the coordinator's hint for that owner is " +
                    SetText(Slice(Hint(each.owner))));
        }
    }

    void FinishTimeout(std::optional<int> code)
    {
        if (code == DYN_OK)
            ExpectReply(code, false);
        t_.Expect(code == DYN_EUNAVAILABLE,
                  "an operation returns DYN_EUNAVAILABLE give_up_ms after it "
                  "arrived, even if its targets have changed since then",
                  code ? CodeName(*code) : "no reply");
        (void)c_.Wait(c_.setup.retry_ms);
        for (const target &each : targets_)
            t_.Expect(kind_ != Kind::Put || each.owner == own_owner_ ||
                          !HasValue(Hint(each.owner), value_),
                      "the coordinator calls `missed` only for a put that "
                      "returned DYN_OK",
                      "after the put timed out, the hint for node " +
                          std::to_string(each.owner) + " is " +
                          SetText(Slice(Hint(each.owner))));
    }

    // Checks that read repair gives each target, including the node itself, the
    // versions of all other nodes that have replied.
    void FinishGet()
    {
        ReplyLate();
        for (const auto &[to, message] : c_.Wait(c_.setup.retry_ms))
            RecordRepair(to, message);
        if (const auto &owners = owners_of_[self_]; owners.size() == 1)
            repairs_[self_] =
                *owners.begin() == self_ ? Held() : Hint(*owners.begin());
        for (const node_id node : replied_) {
            // The node need not contact a former target.
            if (node == self_ ? repairs_.count(self_) == 0
                              : former_.count(node) || !merged_.count(node))
                continue;
            for (const node_id other : merged_)
                t_.Expect(other == node ||
                              HasValue(repairs_[node], ValueOf(other)),
                          "read repair gives node " + std::to_string(node) +
                              " the value \"" + ValueOf(other) +
                              "\". A fallback node keeps it as a hint, even "
                              "if that node is the coordinator",
                          SetText(Slice(repairs_[node])));
        }
    }

    // Checks that the put goes to one node only, even if it becomes suspected.
    void FinishForward()
    {
        const node_id chosen = *replied_.begin(), owner = *OwnerOf(chosen);
        OwnedMessage put =
            last_sent_.empty() ? OwnedMessage() : last_sent_[0].second;
        const bool to_fallback = put.kind == MESSAGE_STAND_IN;

        t_.Expect(last_sent_.size() == 1 && last_sent_[0].first == chosen &&
                      (to_fallback || put.kind == MESSAGE_FORWARD) &&
                      to_fallback == (owner != chosen) &&
                      (!to_fallback || owners_of_[chosen].count(put.owner)) &&
                      put.value == value_,
                  "the node sends the put to the first target that replies, "
                  "node " +
                      std::to_string(chosen) + ", in a " +
                      (owner == chosen
                           ? "\"forward\""
                           : "\"stand in\" for node " + std::to_string(owner)),
                  DescribeSent(last_sent_));
        // Nine retries are enough for any legal detector to suspect the node.
        for (uint64_t retries = 9 - t_.Choose(8); retries > 0; retries--) {
            const SentMessages sent = c_.Wait(c_.setup.retry_ms);
            bool retransmitted = false;

            if (++retries_ == WatchedCoordinator::kRetries)
                return FinishTimeout(ReplyIn(sent));
            for (const auto &[to, message] : sent) {
                if (message.kind == MESSAGE_ASK_VERSIONS)
                    continue;
                t_.Guards(Harm::DuplicatePut);
                t_.Expect(to == chosen && message.operation == put.operation,
                          "the node retransmits the put only to node " +
                              std::to_string(chosen) + " and with operation " +
                              std::to_string(put.operation) +
                              ", even if that node is no longer a target",
                          DescribeSent({{to, message}}));
                t_.Guards(Harm::None);
                retransmitted = message.kind == put.kind &&
                                (!to_fallback || IsOwner(message.owner));
            }
            targets_ = c_.Targets(key_);
            t_.Expect(retransmitted || !OwnerOf(chosen),
                      "every retry_ms, the node retransmits " +
                          DescribeSent({{chosen, put}}),
                      DescribeSent(sent));
        }
        const std::optional<int> code = ReplyIn(
            c_.Tell(chosen, MessageOf(MESSAGE_FORWARDED, put.operation, key_)));
        t_.Expect(code == DYN_OK,
                  "the node relays DYN_OK from the \"forwarded\" of node " +
                      std::to_string(chosen) +
                      ", even if that node is no longer a target",
                  code ? CodeName(*code) : "no reply");
    }

    WatchedCoordinator &c_;
    Trial &t_;
    const node_id self_;
    const uint64_t number_;
    const std::string key_;
    const std::optional<Script> script_;
    size_t played_ = 0; // the number of events of the script so far
    std::optional<size_t> first_replied_; // an index into requests_
    int retries_ = 0;
    std::vector<target> targets_;
    Kind kind_ = Kind::Get;
    bool is_forwarded_ = false; // the put arrived in a "stand in"
    std::string value_;
    SetModel held_; // the node's versions before the operation
    std::optional<node_id> own_owner_; // the owner that the node represents
    SentMessages requests_, last_sent_;
    std::set<node_id> replied_;
    // The owners for which each node was contacted.
    std::map<node_id, std::set<node_id>> owners_of_;
    std::set<node_id> covered_; // the owners for which a node stored the put
    std::set<node_id> merged_;  // the nodes whose versions a get must merge
    std::set<node_id> former_;  // the nodes that have stopped being targets
    std::map<node_id, std::string> repairs_; // the last set sent to each node
};

NodeSetup DrawCoordinator(Trial &t)
{
    const auto n = static_cast<uint32_t>((2 + t.Choose(7)) % 5 + 1);
    const auto nodes = n + static_cast<uint32_t>((2 + t.Choose(4)) % 4);
    const auto r = static_cast<uint32_t>(n - t.Choose(n)),
               w = static_cast<uint32_t>(n - t.Choose(n));

    return NodeOf(SloppyStoreOf(nodes, n, r, w),
                  static_cast<node_id>(t.Between(1, nodes)));
}

// Returns scripts for an operation that starts while one owner is suspected.
// Two retries make the node suspect every target that has not replied.
std::vector<Script> FailoverScripts()
{
    constexpr Event retry = Event::Retry, recover = Event::OwnersRecover,
                    owner = Event::OwnerReplies,
                    fallback = Event::FallbackReplies,
                    former = Event::FormerReplies;

    return {
        // The fallback node replies, and is then replaced by the owner.
        {fallback, recover, retry},
        // It replies after it has been replaced.
        {recover, retry, former},
        // It replies, and then becomes the target for another owner.
        {fallback, retry, retry, fallback},
        // No node replies, so the operation times out.
        Script(WatchedCoordinator::kRetries, retry),
        // It is replaced, and then becomes a target again.
        {owner, recover, retry, retry, retry, former, fallback, recover, retry},
    };
}

// Runs a script on a new key, for which the node is at index `rank` of the
// preference list.
void RunScript(WatchedCoordinator *c, uint64_t number, size_t rank,
               Arrival arrival, const Script &script)
{
    std::string key;

    for (int i = 0; i == 0 || c->PreferenceList(key)[rank] != c->setup.self;
         i++)
        key = "x" + std::to_string(number) + "." + std::to_string(i);
    const node_id last_owner = c->PreferenceList(key)[c->setup.n - 1];

    (void)c->Observe(c->node.Get(key));
    c->Settle(last_owner);
    if (!OperationTwin(c, number, key, script).Run(arrival))
        c->Settle();
}

} // namespace

void ExpectCoordinatorMatchesModel(Trial &t)
{
    const Arrival arrivals[] = {Arrival::ClientPut, Arrival::ClientGet,
                                Arrival::ClientPut, Arrival::StandIn};
    WatchedCoordinator coordinator(t, DrawCoordinator(t));
    const uint64_t count = t.Between(1, 10);

    for (uint64_t i = 1; i <= count; i++)
        if (!OperationTwin(&coordinator, i, "x" + std::to_string(i))
                 .Run(arrivals[t.Choose(4)]))
            break;
    coordinator.node.Close();
}

void ExpectQuorumsSurviveFailover(Trial &t, uint32_t n, uint32_t r, uint32_t w)
{
    const uint32_t nodes = n + 3;
    // The node is the first owner, the first fallback node, or neither.
    const std::pair<size_t, Arrival> roles[] = {
        {0, Arrival::ClientPut},         {n, Arrival::ClientGet},
        {nodes - 1, Arrival::ClientGet}, {nodes - 1, Arrival::StandIn},
        {nodes - 1, Arrival::ClientPut},
    };
    uint64_t number = 0;

    for (const Script &script : FailoverScripts()) {
        WatchedCoordinator coordinator(
            t, NodeOf(SloppyStoreOf(nodes, n, r, w), 1));

        for (const auto &[rank, arrival] : roles)
            RunScript(&coordinator, ++number, rank, arrival, script);
        coordinator.node.Close();
    }
}

} // namespace judge

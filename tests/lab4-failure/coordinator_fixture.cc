#include "lab4-failure/coordinator_fixture.h"

#include "judge/api/placement_model.h"
#include "lab4-failure/peers_fixture.h"
#include "lab4-failure/store_fixture.h"
#include "lab4-failure/student_detector.h"
#include "simulator/set_text.h"
#include "simulator/single_node.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

// How an operation reaches the node.
enum class Arrival { ClientPut, ClientGet, StandIn };

enum class Disturbance {
    Retry,
    Timeout,       // long enough to suspect every node that has not replied
    OwnersRecover, // each owner sends a "pong"
    OwnerReplies,
    FallbackReplies,
    AnyReply, // to a random request, which may have been answered before
};
using Disturbances = std::vector<Disturbance>;

// Times, as multiples of retry_ms.
constexpr int kSuspectRetries = 2 * DETECTOR_PATIENCE_MOST + 1,
              kGiveUpRetries = 60;

NodeSetup CoordinatorSetup(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w)
{
    NodeSetup setup = NodeOf(SloppyStoreOf(nodes, n, r, w), /*self=*/1);

    setup.give_up_ms = kGiveUpRetries * setup.retry_ms;
    setup.handoff_ms = 1000 * 1000; // keep all hints
    return setup;
}

// One operation, on a key that no other operation uses.
class WatchedOperation
{
  public:
    // The node is at index `rank` of the key's preference list.
    WatchedOperation(Trial &t, SingleNode *node, const NodeSetup &setup,
                     uint64_t number, size_t rank)
        : t_(t), node_(*node), peers_(node), setup_(setup), self_(setup.self),
          number_(number)
    {
        const Placement placement(setup.ring, setup.members);

        for (int i = 0; i == 0 || (owners_[rank] != self_ && i < 1000); i++) {
            key_ = Format("x{}.{}", number, i);
            owners_ = placement.Owners(key_, setup.members.size());
        }
        owners_.resize(setup.n);
        for (const node_id peer : setup.members)
            peers_.sets[key_][peer] =
                SetOf({{90 + peer, 1, Format("from {}", peer)}});
    }

    // Runs a get to which the last owner does not reply.
    void SuspectLastOwner()
    {
        Peers empty_peers(&node_);

        Recover(setup_.members);
        empty_peers.silent = {owners_.back()};
        empty_peers.Answer(node_.Get(key_));
        (void)node_.Wait(setup_.give_up_ms + 3 * setup_.retry_ms);
        Recover(setup_.members, owners_.back());
    }

    void Start(Arrival arrival)
    {
        const SetModel earlier = StoreEarlierVersions();

        arrival_ = arrival;
        Observe(IsGet()                       ? node_.Get(key_)
                : arrival == Arrival::StandIn ? node_.Tell(kOutsider, StandIn())
                                              : node_.Put(key_, kValue));
        if (IsGet() || is_forwarding_)
            return;
        const uint64_t counter = earlier.Covers(self_) ? 2 : 1;
        const std::string held = Held();
        const std::vector<DottedValue> versions = VersionsOf(t_, held);

        t_.Guards(Harm::Unsafe);
        t_.Expect(
            versions.size() == VersionsOf(t_, earlier.Bytes()).size() + 1 &&
                std::ranges::any_of(versions,
                                    [&](const DottedValue &version) {
                                        return version.counter == counter &&
                                               version.value == kValue;
                                    }),
            Format("the put is applied to the node's own set merged with its "
                   "hints, {}, and adds a version with the counter {}",
                   SetText(Slice(earlier.Bytes())), counter),
            SetText(Slice(held)));
        t_.Guards(Harm::None);
    }

    void Disturb(Disturbance event)
    {
        if (event == Disturbance::Retry || event == Disturbance::Timeout) {
            // Leave the operation enough time to succeed.
            if (!code_ && retries_ < kGiveUpRetries / 3)
                Wait(event == Disturbance::Retry ? 1 : kSuspectRetries);
        } else if (event == Disturbance::OwnersRecover) {
            Recover(owners_);
        } else if (event == Disturbance::AnyReply) {
            if (!requests_.empty())
                Reply(t_.Choose(requests_.size()));
        } else {
            const auto first =
                std::ranges::find_if(requests_, [&](const auto &sent) {
                    return IsOwner(sent.first) ==
                           (event == Disturbance::OwnerReplies);
                });
            if (first == requests_.end())
                return;
            // One node replies to its requests on behalf of any owner.
            const node_id from = first->first;
            for (size_t i = 0, count = requests_.size(); i < count; i++)
                if (requests_[i].first == from)
                    Reply(i);
        }
    }

    // Replies to all requests. One owner stays down if the node can
    // replace it.
    void ExpectSuccess()
    {
        const bool can_fail = !is_forwarding_ && arrival_ != Arrival::StandIn &&
                              setup_.members.size() > setup_.n;
        const node_id down =
            can_fail && number_ % 3 != 0 ? owners_.back() : self_;

        for (size_t next = 0; !code_ && retries_ < kGiveUpRetries;) {
            Recover(setup_.members, down);
            Wait(1);
            for (; !code_ && next < requests_.size() && next < 10000; next++)
                if (requests_[next].first != down)
                    Reply(next);
        }
        t_.Expect(code_ == DYN_OK,
                  "an operation returns DYN_OK if its current targets reply",
                  ShowResult());
        Wait(2);
        CheckCopies();
    }

    void ExpectTimeout()
    {
        Wait(kGiveUpRetries / 2);
        Recover(setup_.members);
        Wait(kGiveUpRetries / 2 + 2);
        t_.Expect(code_.has_value(),
                  "an operation times out give_up_ms after it arrived, even if "
                  "its targets have changed since then",
                  ShowResult());
    }

  private:
    static constexpr node_id kOutsider = 9; // not a member
    static constexpr const char *kValue = "new";

    bool IsGet() const
    {
        return arrival_ == Arrival::ClientGet;
    }

    bool IsOwner(node_id node) const
    {
        return std::ranges::contains(owners_, node);
    }

    OwnedMessage StandIn() const
    {
        OwnedMessage put = MessageOf(MESSAGE_STAND_IN, number_, key_);

        put.value = kValue;
        put.owner = IsOwner(self_) ? self_ : owners_.back();
        return put;
    }

    bool HasHint(node_id owner, const std::string &value) const
    {
        return HasValue(StoredHint(node_.Stored(), owner, key_), value);
    }

    std::string Held()
    {
        return node_
            .Ask(kOutsider,
                 MessageOf(MESSAGE_ASK_VERSIONS, /*operation=*/1, key_),
                 "the node replies to \"versions?\"")
            .versions;
    }

    std::string ShowResult() const
    {
        return (code_ ? CodeName(*code_) : "no result") +
               " after replies from " +
               ShowNodes({replied_.begin(), replied_.end()});
    }

    // Gives the node versions both as an owner and as hints. Some sets cover a
    // dot of the node itself.
    SetModel StoreEarlierVersions()
    {
        SetModel all;

        for (uint64_t count = t_.Choose(3); count > 0; count--) {
            const SetModel set = SetModel::Draw(t_, self_);
            OwnedMessage message =
                MessageOf(MESSAGE_MERGE, /*operation=*/1, key_, set.Bytes());

            if (const node_id owner = owners_[t_.Choose(setup_.n)];
                owner != self_) {
                message.kind = MESSAGE_HINT;
                message.owner = owner;
            }
            (void)node_.Ask(kOutsider, message, "the node acknowledges a set");
            all.Merge(set);
            t_.Guards(Harm::Unsafe);
            ExpectSet(t_, Held(), all.Bytes(),
                      "the node's own set merged with its hints, in the "
                      "\"versions\" reply,");
            t_.Guards(Harm::None);
        }
        return all;
    }

    void Wait(int retries)
    {
        retries_ += retries;
        Observe(node_.Wait(static_cast<uint64_t>(retries) * setup_.retry_ms));
    }

    void Recover(const std::vector<node_id> &nodes, node_id except = kOutsider)
    {
        for (const node_id node : nodes)
            if (node != self_ && node != except)
                Observe(node_.Tell(node, MessageOf(MESSAGE_PONG)));
    }

    void Reply(size_t index)
    {
        const auto [from, request] = requests_[index];
        const OwnedMessage reply = peers_.Execute(from, request).value();

        is_done_elsewhere_ |= IsForward(request);
        // Any reply may show that a peer holds the put.
        if (IsGet() ? IsQuery(request.kind)
                    : HasValue(request.versions, kValue) ||
                          HasValue(reply.versions, kValue))
            replied_.insert(from);
        Observe(node_.Tell(from, reply));
    }

    // ---- Checks ----

    void Observe(const SentMessages &sent)
    {
        if (!code_)
            code_ = node_.Replied();
        if (const auto result = FindReply(sent, kOutsider, StandIn()))
            code_ = result->code;
        for (const auto &[to, message] : sent)
            if (to != self_ && to != kOutsider && message.key == key_ &&
                ReplyKindOf(message.kind) && !IsBackground(message))
                CheckRequest(to, message);
        const uint32_t needed = IsGet() ? setup_.r : setup_.w;
        if (code_ != DYN_OK || is_done_elsewhere_ ||
            replied_.size() + 1 >= needed)
            return;
        t_.Guards(Harm::Unsafe);
        t_.Fail(Format("DYN_OK needs replies from {} distinct nodes, one of "
                       "which may be the coordinator",
                       needed),
                ShowResult());
    }

    void CheckRequest(node_id to, const OwnedMessage &message)
    {
        const bool names_owner = message.kind == MESSAGE_HINT ||
                                 message.kind == MESSAGE_STAND_IN,
                   forwards = IsForward(message);
        const node_id owner = names_owner ? message.owner : to;

        requests_.emplace_back(to, message);
        if (!IsGet() && (forwards || IsQuery(message.kind)))
            is_forwarding_ = true;
        if (!forwards && !IsWrite(message))
            return;
        if (!IsOwner(owner)) {
            // A fallback node would keep the put as its own data forever.
            t_.Guards(IsGet() || forwards ? Harm::None : Harm::Unsafe);
            t_.Fail("a fallback node is sent \"hint\" or \"stand in\", on "
                    "behalf of one of the owners " +
                        ShowNodes(owners_),
                    DescribeSent({{to, message}}));
        }
        contacted_for_[owner].insert(to);
        if (!forwards)
            return;
        if (forward_.empty())
            forward_.emplace_back(to, message);
        if (to != forward_[0].first ||
            message.operation != forward_[0].second.operation) {
            t_.Guards(Harm::Unsafe);
            t_.Fail(
                "even if the targets change, a put is only retransmitted as " +
                    DescribeSent(forward_),
                DescribeSent({{to, message}}));
        }
    }

    // Checks that every version will reach the owners.
    void CheckCopies()
    {
        const std::string held = Held();

        for (const std::string &value : SetValues(held))
            t_.Expect(std::ranges::any_of(owners_,
                                          [&](node_id owner) {
                                              return owner == self_ ||
                                                     HasHint(owner, value);
                                          }),
                      "a node that does not own a key stores it only in hints",
                      "the node holds \"" + TraceBytes(value) +
                          "\" as its own data");
        if (IsGet() || is_done_elsewhere_)
            return;
        // An acknowledgement from a node that was contacted for several owners
        // may be credited to any of them.
        for (const node_id owner : owners_) {
            bool is_held = owner == self_ || HasHint(owner, kValue);

            for (const node_id node : contacted_for_[owner])
                is_held |= replied_.contains(node);
            t_.Expect(is_held,
                      Format("within 2 * retry_ms of its reply, the "
                             "coordinator calls `missed` for node {}, because "
                             "no node has acknowledged the put for that owner",
                             owner),
                      "it has no hint with the put for that owner");
        }
    }

    Trial &t_;
    SingleNode &node_;
    Peers peers_;
    const NodeSetup &setup_;
    const node_id self_;
    const uint64_t number_;
    std::string key_;
    std::vector<node_id> owners_;
    Arrival arrival_ = Arrival::ClientGet;
    int retries_ = 0;
    SentMessages requests_, forward_;
    std::set<node_id> replied_;
    std::map<node_id, std::set<node_id>> contacted_for_; // by owner
    bool is_forwarding_ = false, is_done_elsewhere_ = false;
    std::optional<int> code_;
};

} // namespace

void ExpectCoordinatorFollowsTargets(Trial &t)
{
    const auto n = static_cast<uint32_t>((2 + t.Choose(7)) % 5 + 1);
    const auto nodes = n + static_cast<uint32_t>((2 + t.Choose(4)) % 4);
    const auto r = static_cast<uint32_t>(n - t.Choose(n)),
               w = static_cast<uint32_t>(n - t.Choose(n));
    const NodeSetup setup = CoordinatorSetup(nodes, n, r, w);
    SingleNode node(t, setup);

    for (uint64_t i = 1, count = t.Between(1, 10); i <= count; i++) {
        WatchedOperation operation(t, &node, setup, i, t.Choose(nodes));

        operation.Start(static_cast<Arrival>(t.Choose(4) % 3));
        for (uint64_t events = t.Choose(10); events > 0; events--)
            operation.Disturb(static_cast<Disturbance>(t.Choose(6)));
        operation.ExpectSuccess();
    }
    node.Close();
}

void ExpectQuorumsSurviveFailover(Trial &t, uint32_t n, uint32_t r, uint32_t w)
{
    constexpr Disturbance retry = Disturbance::Retry,
                          timeout = Disturbance::Timeout,
                          recover = Disturbance::OwnersRecover,
                          owner = Disturbance::OwnerReplies,
                          fallback = Disturbance::FallbackReplies;
    const Disturbances scripts[] = {
        // The fallback node replies, and is then replaced by the owner.
        {fallback, recover, retry},
        // It replies, and then becomes the target for another owner.
        {fallback, timeout, fallback},
        // It is replaced, and then becomes a target again.
        {owner, recover, retry, timeout, fallback, recover, retry},
        // No node replies.
        {},
    };
    // The node is the first owner, the first fallback node, or neither.
    const std::pair<size_t, Arrival> roles[] = {
        {0, Arrival::ClientPut},     {n, Arrival::ClientGet},
        {n + 2, Arrival::ClientGet}, {n + 2, Arrival::StandIn},
        {n + 2, Arrival::ClientPut},
    };
    const NodeSetup setup = CoordinatorSetup(n + 3, n, r, w);
    uint64_t number = 0;

    for (const Disturbances &script : scripts) {
        SingleNode node(t, setup);

        for (const auto &[rank, arrival] : roles) {
            WatchedOperation operation(t, &node, setup, ++number, rank);

            operation.SuspectLastOwner();
            operation.Start(arrival);
            for (const Disturbance event : script)
                operation.Disturb(event);
            if (script.empty())
                operation.ExpectTimeout();
            else
                operation.ExpectSuccess();
        }
        node.Close();
    }
}

} // namespace judge

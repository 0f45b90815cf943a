#include "lab4-failure/handoff_model.h"

#include "harness/api/placement_model.h"
#include "harness/world/set_text.h"
#include "harness/world/single_node.h"
#include "lab4-failure/store_model.h"

extern "C" {
#include "dynamo/timers.h"
}

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

class HandoffTwin
{
  public:
    explicit HandoffTwin(Trial &t)
        : t_(t), setup_(DrawSetup(t)), retired_(DrawRetired(t)),
          node_(t, setup_, InitialStore())
    {
    }

    void Step()
    {
        const uint64_t step = t_.Choose(39) / 2;

        if (step < 5)
            ReceiveHint();
        else if (step < 9)
            RunRound();
        else if (step < 16)
            Acknowledge();
        else if (step < 18)
            Tell(DrawOwner(), MessageOf(MESSAGE_PONG));
        else if (step == 18)
            ReceiveManyHints();
        else
            Restart();
        ExpectStore();
    }

    // Makes the node retire several actor IDs within one round. Each reply
    // deletes a hint, and makes the node send a hint that arrived meanwhile.
    void RetireRepeatedly()
    {
        const node_id owner = DrawOwner();
        const auto keep = [&](size_t i) {
            DeliverHint({owner, "own" + std::to_string(i)},
                        SetModel::Of(ActorId()), false);
        };

        keep(0);
        keep(1);
        RunRound();
        for (size_t i = 0; i < 6 && i < history_.size(); i++) {
            const OwnedMessage sent = history_[i].second;

            DeliverReply(owner,
                         MessageOf(MESSAGE_MERGED, sent.operation, sent.key),
                         false);
            keep(i + 2);
        }
    }

    // Checks the replies that depend on the hints and on the actor ID.
    void Finish()
    {
        const Placement placement(setup_.ring, setup_.members);

        for (const std::string &key : Keys()) {
            SetModel all;

            for (const node_id owner : placement.Owners(key, setup_.n))
                if (hints_.count({owner, key}) > 0)
                    all.Merge(hints_[{owner, key}]);
            t_.Guards(Harm::StaleRead);
            ExpectSet(t_, Held(key).versions, all.Bytes(),
                      "the merge of all hints for \"" + TraceBytes(key) +
                          "\" in the \"versions\" reply");
            t_.Guards(Harm::None);
        }
        OwnedMessage put = MessageOf(MESSAGE_STAND_IN, 1, "new");
        const std::vector<node_id> owners = placement.Owners("new", setup_.n);

        put.owner = owners[owners[0] == setup_.self];
        put.disk = Held("new").disk;
        (void)node_.Tell(kSender, put);
        const std::string set = StoredHint(node_.Stored(), put.owner, "new");
        const std::vector<DottedValue> versions = VersionsOf(t_, set);
        // Lower IDs belong to an earlier disk or have been retired.
        if (versions.size() == 1 && versions[0].name < ActorId())
            t_.Guards(Harm::LostWrite);
        t_.Expect(versions.size() == 1 && versions[0].name == ActorId(),
                  "\"stand in\" creates a hint with one version, whose actor "
                  "ID is " +
                      std::to_string(ActorId()) + " (disk " +
                      std::to_string(setup_.disk) + ", " +
                      std::to_string(retired_) + " retired IDs, node " +
                      std::to_string(setup_.self) + ")",
                  SetText(Slice(set)));
        t_.Guards(Harm::None);
        node_.Close();
    }

  private:
    // A hint's owner and key. These sort in the same order as the store.
    using Hint = std::pair<node_id, std::string>;
    // The most recently sent hint, or nullopt to start at the first hint.
    using Cursor = std::optional<Hint>;

    static constexpr node_id kSender = 9; // never an owner

    // The IDs differ in more than their lowest byte.
    static NodeSetup DrawSetup(Trial &t)
    {
        const uint32_t disks[] = {1, 2, 129, HANDOFF_DISKS};
        NodeSetup setup = NodeOf(SloppyStoreOf(5, 3, 2, 1), 1);

        setup.members = {0, 2, 255, 256, HANDOFF_NODES - 1};
        setup.self = setup.members[(1 + t.Choose(5)) % 5];
        setup.disk = disks[t.Choose(4)];
        // Time advances in whole rounds, and a round is longer than any legal
        // timeout. The model therefore knows which owners are suspected.
        setup.handoff_ms = 10 * setup.retry_ms;
        return setup;
    }

    static uint64_t DrawRetired(Trial &t)
    {
        const uint64_t counts[] = {0, 254, HANDOFF_NAMES / 2 - 2};

        return counts[t.Choose(3)];
    }

    Entries InitialStore() const
    {
        if (retired_ == 0)
            return {};
        SingleNode fresh(t_, setup_);
        Entries stored = fresh.Stored();

        fresh.Close();
        stored[{static_cast<char>(NAME_KEY)}] = BigEndian(retired_, 4);
        return stored;
    }

    // Includes the lowest and highest possible keys, and keys that are prefixes
    // of others.
    static std::vector<std::string> Keys()
    {
        return {"x", "xy", std::string(1, '\0'), "\xff",
                std::string(KEY_SIZE_MAX, '\xff')};
    }

    node_id DrawOwner()
    {
        const node_id owner = setup_.members[t_.Choose(4)];

        return owner == setup_.self ? setup_.members[4] : owner;
    }

    node_id ActorId(uint64_t ids_ago = 0) const
    {
        const uint64_t retired = retired_ - std::min(ids_ago, retired_);

        return static_cast<node_id>((setup_.disk - 1) << 24 | retired << 10 |
                                    setup_.self);
    }

    static std::string Show(const Hint &hint)
    {
        return "the hint for node " + std::to_string(hint.first) + ", key \"" +
               TraceBytes(hint.second) + "\"";
    }

    std::string Stored(const Hint &hint) const
    {
        return StoredHint(node_.Stored(), hint.first, hint.second);
    }

    OwnedMessage Held(const std::string &key)
    {
        return node_.Ask(kSender, MessageOf(MESSAGE_ASK_VERSIONS, 1, key),
                         "the node replies to \"versions?\"");
    }

    SentMessages Tell(node_id from, const OwnedMessage &message)
    {
        asked_.erase(from);
        suspected_.erase(from);
        return node_.Tell(from, message);
    }

    // ---- Steps ----

    // Sometimes makes the power fail during the next handler, and returns true
    // if it will.
    bool DrawPowerFailure()
    {
        if (t_.Choose(12) != 11)
            return false;
        node_.FailAfter(t_.Choose(4));
        return true;
    }

    void Restart()
    {
        node_.CrashAndRestart();
        asked_.clear();
        suspected_.clear();
        in_flight_.clear();
        min_in_flight_ = 0;
        cursors_.insert(std::nullopt);
    }

    void ReceiveHint()
    {
        const Hint hint = {DrawOwner(), Keys()[t_.Choose(5)]};
        const SetModel set = SetModel::Draw(t_, ActorId(t_.Choose(3) / 2));

        DeliverHint(hint, set, DrawPowerFailure());
    }

    void DeliverHint(const Hint &hint, const SetModel &set, bool crashes)
    {
        OwnedMessage message =
            MessageOf(MESSAGE_HINT, 1, hint.second, set.Bytes());
        const std::string before = Stored(hint);

        message.owner = hint.first;
        const bool replied = !Tell(kSender, message).empty();
        if (crashes)
            Restart();
        else
            t_.Expect(replied, "the node replies to \"hint\"", "no reply");
        if (replied || Stored(hint) != before)
            hints_[hint].Merge(set);
    }

    void ReceiveManyHints()
    {
        const node_id owner = DrawOwner();
        const SetModel set = SetModel::Draw(t_);
        std::vector<OwnedMessage> messages;

        for (uint64_t i = t_.Between(HANDOFF_MOST - 3, HANDOFF_MOST + 8); i > 0;
             i--) {
            messages.push_back(MessageOf(
                MESSAGE_HINT, 1, "key" + std::to_string(i), set.Bytes()));
            messages.back().owner = owner;
            hints_[{owner, messages.back().key}].Merge(set);
        }
        (void)node_.DeliverMany(
            kSender, messages,
            "the test sends the node hints for node " + std::to_string(owner) +
                " and the keys key1 to key" + std::to_string(messages.size()));
    }

    void RunRound()
    {
        // Keep some owners from being suspected.
        for (const node_id owner : std::set<node_id>(asked_))
            if (t_.Choose(2) == 0)
                Tell(owner, MessageOf(MESSAGE_PONG));
        suspected_ = asked_;
        in_flight_.clear();
        min_in_flight_ = 0;
        const SentMessages sent = Handoffs(node_.Wait(setup_.handoff_ms));

        ExpectStore();
        ExpectSent(sent, true, HANDOFF_MOST, HANDOFF_MOST);
        if (sent.empty())
            cursors_.insert(std::nullopt);
        // The provided node schedules a round whenever handoff_any is true.
        t_.Expect(!hints_.empty() || !node_.HasTimer(TIMER_HANDOFF),
                  "handoff_any returns false if the store has no hints, even "
                  "if it has other keys after HINT_PREFIX",
                  "the node scheduled another handoff round");
    }

    // Replies to a hint that was sent earlier. The reply may be a duplicate,
    // may be out of date, or may have a wrong field.
    void Acknowledge()
    {
        if (history_.empty())
            return RunRound();
        const size_t age = t_.Choose(std::min<size_t>(
            history_.size(), t_.Choose(2) == 0 ? 4 : 2 * HANDOFF_MOST));
        auto [from, reply] = history_[history_.size() - 1 - age];

        reply = MessageOf(MESSAGE_MERGED, reply.operation, reply.key);
        switch (t_.Choose(12)) {
        case 8:
            from = DrawOwner();
            break;
        case 9:
            reply.operation ^= uint64_t{1} << (t_.Choose(4) * 21);
            break;
        case 10:
            reply.kind = MESSAGE_HINTED;
            reply.owner = from;
            break;
        case 11:
            reply.key = Keys()[t_.Choose(5)];
        }
        DeliverReply(from, reply, DrawPowerFailure());
    }

    void DeliverReply(node_id from, const OwnedMessage &reply, bool crashes)
    {
        const Hint hint = {from, reply.key};
        const auto found = hints_.find(hint);
        const bool valid =
            reply.kind == MESSAGE_MERGED && found != hints_.end() &&
            reply.operation == HandoffNumber(found->second.Bytes());
        const bool retires = valid && found->second.Covers(ActorId());
        const SentMessages sent = Handoffs(Tell(from, reply));

        if (crashes)
            Restart();
        const bool deleted = valid && Stored(hint).empty();
        t_.Expect(deleted == valid || crashes,
                  Show(hint) + " is deleted, because its owner has "
                               "acknowledged the set that it holds",
                  "the hint is still in the store");
        if (deleted)
            hints_.erase(found);
        if (retires && (deleted || RetiredActorIds(node_.Stored()) > retired_))
            retired_++;
        ExpectStore();
        if (crashes) {
            if (!sent.empty())
                cursors_.insert(
                    Hint{sent.back().first, sent.back().second.key});
            return;
        }
        // An outdated reply to a hint in flight may also make room for another.
        if (min_in_flight_ > 0 && (valid || in_flight_.count(hint) > 0))
            min_in_flight_--;
        if (valid)
            in_flight_.erase(hint);
        ExpectSent(sent, false, valid && in_flight_.size() < HANDOFF_MOST,
                   HANDOFF_MOST - min_in_flight_);
    }

    // ---- Checks ----

    static SentMessages Handoffs(const SentMessages &sent)
    {
        SentMessages merges;

        for (const auto &one : sent)
            if (one.second.kind == MESSAGE_MERGE)
                merges.push_back(one);
        return merges;
    }

    // Returns the hints after `cursor` whose owners are not suspected.
    std::vector<Hint> Sendable(const Cursor &cursor) const
    {
        std::vector<Hint> sendable;

        for (auto at = cursor ? hints_.upper_bound(*cursor) : hints_.begin();
             at != hints_.end(); ++at)
            if (suspected_.count(at->first.first) == 0)
                sendable.push_back(at->first);
        return sendable;
    }

    // Checks that the node has sent the next `min` to `max` hints, or all
    // remaining hints if there are fewer than `min`.
    void ExpectSent(const SentMessages &sent, bool is_round, size_t min,
                    size_t max)
    {
        std::vector<Hint> seen, next;
        std::set<Cursor> possible;

        for (const auto &[to, message] : sent)
            seen.emplace_back(to, message.key);
        std::sort(seen.begin(), seen.end());
        for (const Cursor &cursor : cursors_) {
            next = Sendable(cursor);
            if (next.empty() && is_round)
                next = Sendable(std::nullopt);
            next.resize(std::min(next.size(), max));
            if (seen.size() >= std::min(min, next.size()) &&
                seen.size() <= next.size() &&
                std::equal(seen.begin(), seen.end(), next.begin()))
                possible.insert(seen.empty() ? cursor : seen.back());
        }
        if (possible.empty())
            t_.Fail(DescribeNext(next, is_round, min), DescribeSent(sent));
        cursors_ = possible;
        for (const auto &[to, message] : sent) {
            const std::string set = hints_[{to, message.key}].Bytes();

            ExpectSet(t_, message.versions, set,
                      "the set in " + DescribeMessage(message));
            t_.Expect(message.operation == HandoffNumber(set),
                      "the \"merge\" has the operation number that handoff.h "
                      "specifies, " +
                          std::to_string(HandoffNumber(set)),
                      DescribeMessage(message));
            asked_.insert(to);
            in_flight_.insert({to, message.key});
            min_in_flight_++;
            history_.emplace_back(to, message);
        }
    }

    std::string DescribeNext(const std::vector<Hint> &next, bool is_round,
                             size_t min) const
    {
        std::string text = is_round ? "the round sends "
                           : min > 0 || next.empty()
                               ? "after this reply, the node sends "
                               : "after this reply, the node sends at most ";

        if (next.empty())
            text += "no hint";
        else if (next.size() == 1)
            text += Show(next[0]);
        else
            text += (is_round || min == 0 ? "" : "1 to ") +
                    std::to_string(next.size()) + " hints, starting with " +
                    Show(next[0]);
        if (const Cursor &cursor = *cursors_.rbegin())
            text += "; it most recently sent " + Show(*cursor);
        if (!is_round)
            text += "; hints in flight: " + std::to_string(min_in_flight_);
        for (const node_id owner : suspected_)
            text += "; node " + std::to_string(owner) + " is suspected";
        return text;
    }

    void ExpectStore()
    {
        for (const auto &[hint, set] : hints_) {
            const std::string &bytes = set.Bytes();
            const std::string seen = Stored(hint);

            if (seen == bytes)
                continue;
            // A hint that is stored under the wrong key is not lost.
            if (!seen.empty() || CountHints(node_.Stored()) < hints_.size())
                t_.Guards(Harm::LostWrite);
            ExpectSet(t_, seen, bytes,
                      Show(hint) + ", whose current set the owner has not "
                                   "acknowledged,");
        }
        t_.Expect(CountHints(node_.Stored()) == hints_.size(),
                  "the store has " + std::to_string(hints_.size()) + " hints",
                  std::to_string(CountHints(node_.Stored())));
        const uint64_t retired = RetiredActorIds(node_.Stored());
        if (retired < retired_)
            t_.Guards(Harm::LostWrite);
        t_.Expect(retired == retired_,
                  "the count under NAME_KEY is " + std::to_string(retired_) +
                      ", because a node retires its actor ID exactly when it "
                      "is about to delete a hint whose clock has an entry for "
                      "that ID",
                  std::to_string(retired));
    }

    Trial &t_;
    NodeSetup setup_;
    uint64_t retired_;
    SingleNode node_;
    std::map<Hint, SetModel> hints_;
    // After a restart or an empty round, the node may or may not remember its
    // position. This set holds every position that is still possible.
    std::set<Cursor> cursors_ = {std::nullopt};
    std::set<node_id> asked_, suspected_;
    // The unacknowledged hints of this round, and the lowest number of hints
    // that the node may consider to be in flight.
    std::set<Hint> in_flight_;
    size_t min_in_flight_ = 0;
    SentMessages history_; // all hints that the node has sent
};

} // namespace

void ExpectHandoffMatchesModel(Trial &t)
{
    HandoffTwin twin(t);

    if (t.Choose(3) == 1)
        twin.RetireRepeatedly();
    for (uint64_t steps = t.Choose(70); steps > 0; steps--)
        twin.Step();
    twin.Finish();
}

} // namespace judge

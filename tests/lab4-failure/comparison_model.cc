#include "lab4-failure/comparison_model.h"

#include "harness/api/placement_model.h"
#include "lab4-failure/antientropy_model.h"

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

class ComparisonTwin
{
  public:
    // If `growing` is true, the node starts with keys in only a few of its
    // ranges, so that later writes create ranges.
    ComparisonTwin(Trial &t, bool growing)
        : t_(t), setup_(DrawSetup(t, growing)),
          placement_(setup_.ring, setup_.members), node_(t, setup_)
    {
        DrawKeys(growing);
        for (uint64_t i = 0; growing && new_keys_.size() < 30; i++)
            if (const std::string key = "new" + std::to_string(i);
                Owns(setup_.self, RangeOf(key)))
                new_keys_.push_back(key);
    }

    void Step()
    {
        const uint64_t step = t_.Choose(40);

        if (step < 20 && !requests_.empty())
            Deliver(peer_, ReplyTo(requests_[t_.Choose(requests_.size())]));
        else if (step < 25)
            RunRounds();
        else if (step < 32)
            SendOtherReply();
        else if (step < 35)
            Write(DrawKey());
        else if (step < 37)
            WriteToPeers(DrawKey(), SetModel::Draw(t_));
        else if (step < 39)
            RequestTree(false);
        else
            Restart();
    }

    // Adds a key while a request is outstanding, and then replies. The key and
    // its range may sort before or after the comparison's current position.
    void GrowAndReply()
    {
        if (requests_.empty())
            return RunRounds();
        Write(new_keys_[t_.Choose(new_keys_.size())]);
        Deliver(peer_, ReplyTo(requests_[t_.Choose(requests_.size())]));
    }

    void Finish()
    {
        node_.Close();
    }

  private:
    struct Request {
        OwnedMessage message;
        Owners range;
        MerkleNode subtree;
    };

    static constexpr node_id kOutsider = 9; // never a peer

    // The IDs differ in more than their lowest byte.
    static NodeSetup DrawSetup(Trial &t, bool growing)
    {
        const uint32_t sizes[][2] = {{3, 3}, {5, 3}, {4, 2}, {2, 2},
                                     {5, 4}, {5, 5}, {5, 2}, {2, 1}};
        const size_t with_many_ranges[] = {1, 4, 6};
        const auto [nodes, n] =
            sizes[growing ? with_many_ranges[t.Choose(3)] : t.Choose(8)];
        NodeSetup setup = NodeOf(SyncedStoreOf(nodes, n, 1, 1), 1);

        setup.members = {0, 2, 256, 511, 1000};
        setup.members.resize(nodes);
        setup.self = setup.members[(1 + t.Choose(nodes)) % nodes];
        // Time advances in whole rounds, and a round is longer than any legal
        // timeout. The model therefore knows which peers are suspected.
        setup.sync_ms = 10 * setup.retry_ms;
        return setup;
    }

    // ---- Keys ----

    void DrawKeys(bool growing)
    {
        enum { Few, Disjoint, Many, Deep };
        const uint64_t shape = t_.Choose(growing ? 2 : 4);
        const size_t counts[] = {6, 2 * MERKLE_LEAF_MAX, 60, 26};
        static const std::vector<std::string> deep =
            KeysWithCommonPrefix(counts[Deep], 2);
        std::vector<OwnedMessage> merges;

        keys_ = {"k", "kk", std::string(1, '\0'), "\xf1\xff",
                 std::string(KEY_SIZE_MAX, 'k')};
        if (shape == Disjoint)
            keys_ = KeysOfOneRange(counts[shape]);
        for (size_t i = 0; keys_.size() < counts[shape]; i++)
            keys_.push_back(shape == Deep ? deep[i] : ManyKey(i));
        for (size_t i = 0; i < keys_.size(); i++) {
            enum { Same, OursOnly, TheirsOnly, Different };
            const std::string &key = keys_[i];
            const uint64_t kind = shape == Disjoint   ? OursOnly + i % 2
                                  : t_.Choose(2) == 0 ? uint64_t{Same}
                                                      : t_.Choose(4);
            const SetModel set = SetModel::Of(72);

            if (kind != OursOnly)
                WriteToPeers(key, kind == Different ? SetModel::Draw(t_) : set);
            if (kind != TheirsOnly && Owns(setup_.self, RangeOf(key))) {
                merges.push_back(MessageOf(MESSAGE_MERGE, 1, key, set.Bytes()));
                Store(key, set);
            }
        }
        (void)node_.DeliverMany(kOutsider, merges,
                                "the test sends the node a \"merge\" for each "
                                "of " +
                                    std::to_string(merges.size()) + " keys");
        lists_other_ranges_ = t_.Choose(2) == 1;
    }

    std::vector<std::string> KeysOfOneRange(size_t count) const
    {
        std::vector<std::string> keys;

        for (uint64_t i = 0; keys.size() < count; i++)
            if (const Owners range = RangeOf(ManyKey(i));
                keys.empty() ? Owns(setup_.self, range)
                             : range == RangeOf(keys[0]))
                keys.push_back(ManyKey(i));
        return keys;
    }

    const std::string &DrawKey()
    {
        return keys_[t_.Choose(keys_.size())];
    }

    Owners RangeOf(const std::string &key) const
    {
        Owners owners = placement_.Owners(key, setup_.n);

        std::sort(owners.begin(), owners.end());
        return owners;
    }

    static bool Owns(node_id node, const Owners &range)
    {
        return std::count(range.begin(), range.end(), node) > 0;
    }

    void Store(const std::string &key, const SetModel &set)
    {
        ours_[key].Merge(set);
        our_trees_[RangeOf(key)].Put(key, ours_[key].Bytes());
    }

    // All peers hold the same data.
    void WriteToPeers(const std::string &key, const SetModel &set)
    {
        theirs_[key].Merge(set);
        their_trees_[RangeOf(key)].Put(key, theirs_[key].Bytes());
    }

    // ---- Steps ----

    SentMessages Tell(node_id from, const OwnedMessage &message)
    {
        asked_.erase(from);
        return node_.Tell(from, message);
    }

    // A key that the node does not own must not create a range.
    void Write(const std::string &key)
    {
        const SetModel set = SetModel::Draw(t_);

        (void)Tell(kOutsider, MessageOf(MESSAGE_MERGE, 1, key, set.Bytes()));
        if (Owns(setup_.self, RangeOf(key)))
            Store(key, set);
    }

    void Restart()
    {
        node_.CrashAndRestart();
        asked_.clear();
        requests_.clear();
        subtrees_.clear();
        previous_peer_.reset();
        any_peer_is_next_ = false;
    }

    // Serving a peer must not disturb the node's own comparison.
    void RequestTree(bool from_current_peer)
    {
        const std::string &key = DrawKey();
        const Owners range = from_current_peer ? range_ : RangeOf(key);
        const node_id from =
            from_current_peer ? peer_ : range[t_.Choose(range.size())];
        const MerkleNode subtree =
            NodeOfKey(key, static_cast<uint32_t>(t_.Choose(4)));
        const MerkleModel tree =
            our_trees_.count(range) > 0 ? our_trees_[range] : MerkleModel();
        const Digest hash = their_trees_[range].Hash(subtree);
        OwnedMessage ask = MessageOf(MESSAGE_ASK_TREE, uint64_t{1} << 63 | 1);

        if (from == setup_.self)
            return;
        ask.range = RangeName(range);
        ask.path = PathBytes(subtree);
        ask.hash.assign(hash.begin(), hash.end());
        const SentMessages sent = Tell(from, ask);
        if (!Owns(setup_.self, range))
            return ExpectNone(sent, "for a range that it does not own");
        OwnedMessage reply = ask;
        reply.kind = MESSAGE_TREE;
        reply.tree = hash == tree.Hash(subtree) ? "" : tree.Describe(subtree);
        t_.Expect(sent.size() == 1 && sent[0].first == from &&
                      Echoes(sent[0].second, reply),
                  "the node sends only " + DescribeSent({{from, reply}}),
                  DescribeSent(sent));
        t_.Expect(sent[0].second.tree == reply.tree,
                  "the description in the \"tree\" is " +
                      ShowDescription(reply.tree),
                  ShowDescription(sent[0].second.tree));
    }

    void RunRounds()
    {
        for (uint64_t rounds = t_.Between(1, 4); rounds > 0; rounds--) {
            if (!requests_.empty())
                InterfereWithRetry();
            // Keep most peers from being suspected.
            for (const node_id peer : std::set<node_id>(asked_))
                if (t_.Choose(4) != 3)
                    (void)Tell(peer, MessageOf(MESSAGE_PONG));
            const SentMessages sent =
                Replica::AntiEntropyMessages(node_.Wait(setup_.sync_ms));

            if (requests_.empty())
                ExpectNewComparison(sent, "in a round with no comparison in "
                                          "progress");
            else if (asked_.count(peer_) > 0)
                ExpectNewComparison(sent, "in a round that abandons a "
                                          "comparison with a suspected peer");
            else if (retries_ == ANTIENTROPY_AGAIN)
                ExpectNewComparison(sent, "in a round that abandons a "
                                          "comparison after ANTIENTROPY_AGAIN "
                                          "retries without a valid reply");
            else
                ExpectRetransmissions(sent);
        }
    }

    // A retry must carry the current hash, and only a valid reply resets the
    // retry count.
    void InterfereWithRetry()
    {
        const uint64_t step = t_.Choose(5);

        if (step == 1)
            Write(DrawKey());
        else if (step == 2)
            SendOtherReply();
        else if (step == 3)
            DeliverIgnored(peer_, Truncated(ReplyTo(requests_[0])),
                           "its contents are invalid");
        else if (step == 4)
            RequestTree(true);
    }

    // Returns a correct peer's reply to a request.
    OwnedMessage ReplyTo(const Request &request)
    {
        OwnedMessage reply = request.message;

        reply.hash.clear();
        if (reply.kind == MESSAGE_ASK_VERSIONS) {
            reply.kind = MESSAGE_VERSIONS;
            reply.versions = theirs_[reply.key].Bytes();
            return reply;
        }
        MerkleModel tree = their_trees_[request.range];
        // A peer that uses another ring also lists keys of other ranges.
        for (size_t i = 0; lists_other_ranges_ && i < 3; i++)
            if (RangeOf(keys_[i]) != request.range)
                tree.Put(keys_[i], "");
        for (size_t i = 0; lists_other_ranges_ && i < 8; i++)
            if (const Owners range = RangeOf(ManyKey(i));
                range != request.range && Owns(setup_.self, range) &&
                Owns(peer_, range))
                tree.Put(ManyKey(i), "");
        const Digest hash = tree.Hash(request.subtree);
        reply.kind = MESSAGE_TREE;
        if (request.message.hash != std::string(hash.begin(), hash.end()))
            reply.tree = tree.Describe(request.subtree);
        return reply;
    }

    // Sends a reply to an earlier request, or a reply with one wrong field.
    void SendOtherReply()
    {
        if (history_.empty())
            return RunRounds();
        const uint64_t change = t_.Choose(8);
        const size_t age = t_.Choose(std::min<size_t>(history_.size(), 8));
        OwnedMessage reply = ReplyTo(change < 2 || requests_.empty()
                                         ? history_[history_.size() - 1 - age]
                                         : requests_[age % requests_.size()]);
        const bool is_tree = reply.kind == MESSAGE_TREE;
        node_id from = peer_;

        if (change == 1 && !requests_.empty())
            reply.operation = requests_[0].message.operation;
        else if (change == 2)
            reply.operation--;
        else if (change == 3)
            reply.operation ^= uint64_t{1} << (t_.Choose(2) == 0 ? 1 : 40);
        else if (change == 4)
            from = setup_.members[t_.Choose(setup_.members.size())];
        else if (change == 5 && is_tree)
            reply.range = RangeName(RangeOf(DrawKey()));
        else if (change == 5)
            reply.key = DrawKey();
        else if (change == 6)
            Resize(is_tree ? &reply.path : &reply.key);
        else if (change == 7)
            return DeliverIgnored(from, Truncated(reply),
                                  "its contents are invalid");
        if (from == setup_.self)
            return;
        if (!is_tree)
            reply.versions = theirs_[reply.key].Bytes();
        Deliver(from, reply);
    }

    // Turns a path or key into a prefix or an extension of itself.
    void Resize(std::string *bytes)
    {
        if (bytes->size() == KEY_SIZE_MAX ||
            (bytes->size() > 1 && t_.Choose(2) == 0))
            bytes->pop_back();
        else
            bytes->push_back('\0');
    }

    static OwnedMessage Truncated(OwnedMessage reply)
    {
        if (reply.kind == MESSAGE_TREE)
            reply.tree = "L";
        else
            reply.versions = SetModel::Of(99).Bytes().substr(0, 9);
        return reply;
    }

    // ---- Replies ----

    static bool Echoes(const OwnedMessage &reply, const OwnedMessage &request)
    {
        const auto is_tree = [](const OwnedMessage &message) {
            return message.kind == MESSAGE_TREE ||
                   message.kind == MESSAGE_ASK_TREE;
        };

        return is_tree(reply) == is_tree(request) &&
               reply.operation == request.operation &&
               reply.key == request.key && reply.range == request.range &&
               reply.path == request.path;
    }

    void Deliver(node_id from, OwnedMessage reply)
    {
        const auto found = std::find_if(
            requests_.begin(), requests_.end(),
            [&](const Request &each) { return Echoes(reply, each.message); });

        if (from != peer_ || found == requests_.end()) {
            // A new version makes it obvious if the node accepts the reply.
            if (reply.kind == MESSAGE_VERSIONS)
                reply.versions = SetModel::Of(99).Bytes();
            return DeliverIgnored(from, reply,
                                  "it matches no outstanding request");
        }
        const Request request = *found;
        MerkleDifference difference;
        if (!reply.tree.empty() &&
            our_trees_[range_].Compare(request.subtree, reply.tree,
                                       &difference) != DYN_OK)
            return DeliverIgnored(from, reply, "its contents are invalid");
        requests_.erase(found);
        retries_ = 0;
        SentMessages sent = Replica::AntiEntropyMessages(Tell(from, reply));
        const std::string when = "after the reply " + DescribeMessage(reply);
        std::set<std::string> keys;

        if (reply.kind == MESSAGE_VERSIONS)
            ExpectMerged(reply, &sent);
        subtrees_.insert(subtrees_.end(), difference.nodes.begin(),
                         difference.nodes.end());
        for (const std::string &key : difference.keys)
            if (RangeOf(key) == range_)
                keys.insert(key);
        if (!keys.empty())
            ExpectKeyRequests(sent, keys, when);
        else if (requests_.empty())
            ExpectNextSubtree(sent, when);
        else
            ExpectNone(sent, when + ", because other \"versions?\" requests "
                                    "are still outstanding");
    }

    SentMessages OutstandingRequests() const
    {
        SentMessages requests;

        for (const Request &each : requests_)
            requests.emplace_back(peer_, each.message);
        return requests;
    }

    void DeliverIgnored(node_id from, const OwnedMessage &reply,
                        const std::string &reason)
    {
        const Entries before = node_.Stored();
        const SentMessages sent =
            Replica::AntiEntropyMessages(Tell(from, reply));

        if (!sent.empty() || node_.Stored() != before)
            t_.Fail("the node ignores " + DescribeMessage(reply) +
                        " from node " + std::to_string(from) + ", because " +
                        reason + "; the outstanding requests are: " +
                        DescribeSent(OutstandingRequests()),
                    sent.empty() ? "the node stored the versions in the reply"
                                 : "the node sent " + DescribeSent(sent));
    }

    // Checks that the node has merged a "versions" reply, and has sent the
    // result back if necessary. Removes that "merge" from *sent.
    void ExpectMerged(const OwnedMessage &reply, SentMessages *sent)
    {
        const std::string &key = reply.key;

        Store(key, theirs_[key]);
        const std::string set = ours_[key].Bytes();
        ExpectSet(t_,
                  node_
                      .Ask(kOutsider, MessageOf(MESSAGE_ASK_VERSIONS, 1, key),
                           "the node replies to \"versions?\"")
                      .versions,
                  set,
                  "after the node has merged " + DescribeMessage(reply) +
                      ", its set");
        if (set == reply.versions)
            return;
        const auto merge =
            std::find_if(sent->begin(), sent->end(), [&](const auto &one) {
                return one.first == peer_ && one.second.key == key &&
                       one.second.kind == MESSAGE_MERGE &&
                       one.second.operation >> 63 != 0;
            });
        t_.Expect(merge != sent->end(),
                  "the node sends its peer a \"merge\" whose operation has "
                  "the highest bit set, because its set differs from the one "
                  "in " +
                      DescribeMessage(reply),
                  DescribeSent(*sent));
        ExpectSet(t_, merge->second.versions, set, "the set in the \"merge\"");
        sent->erase(merge);
        WriteToPeers(key, ours_[key]);
    }

    // ---- Requests ----

    void ExpectNone(const SentMessages &sent, const std::string &when)
    {
        if (!sent.empty())
            t_.Fail("the node sends no further message " + when,
                    DescribeSent(sent));
    }

    void Record(const OwnedMessage &message, const MerkleNode &subtree = {})
    {
        t_.Expect(message.operation >> 63 != 0,
                  "the operation number of a request has its highest bit set",
                  DescribeMessage(message));
        if (message.kind == MESSAGE_ASK_TREE) {
            const Digest hash = our_trees_[range_].Hash(subtree);

            t_.Expect(message.hash == std::string(hash.begin(), hash.end()),
                      DescribeMessage(message) +
                          " carries the current hash of the subtree, whose "
                          "description is " +
                          ShowDescription(our_trees_[range_].Describe(subtree)),
                      "the message carries a different hash");
        }
        requests_.push_back({message, range_, subtree});
        history_.push_back(requests_.back());
        asked_.insert(peer_);
    }

    void ExpectRetransmissions(const SentMessages &sent)
    {
        const std::string rule =
            "the round retransmits each outstanding request, and sends nothing "
            "else: " +
            DescribeSent(OutstandingRequests());

        t_.Expect(sent.size() == requests_.size(), rule, DescribeSent(sent));
        for (const Request &request : std::exchange(requests_, {})) {
            const auto again =
                std::find_if(sent.begin(), sent.end(), [&](const auto &one) {
                    return one.first == peer_ &&
                           one.second.kind == request.message.kind &&
                           Echoes(one.second, request.message);
                });

            t_.Expect(again != sent.end(), rule, DescribeSent(sent));
            Record(again->second, request.subtree);
        }
        retries_++;
    }

    void ExpectKeyRequests(const SentMessages &sent, std::set<std::string> keys,
                           const std::string &when)
    {
        const std::string rule =
            when + ", the node sends its peer one \"versions?\" for each of " +
            "the " + std::to_string(keys.size()) +
            " keys of the range that differ, such as \"" +
            TraceBytes(*keys.begin()) + "\"";

        t_.Expect(sent.size() == keys.size(), rule, DescribeSent(sent));
        for (const auto &[to, message] : sent) {
            t_.Expect(to == peer_ && message.kind == MESSAGE_ASK_VERSIONS &&
                          keys.erase(message.key) == 1,
                      rule, DescribeSent({{to, message}}));
            Record(message);
        }
    }

    bool IsTreeRequest(const SentMessages &sent, const Owners &range,
                       const MerkleNode &subtree) const
    {
        return sent.size() == 1 && sent[0].first == peer_ &&
               sent[0].second.kind == MESSAGE_ASK_TREE &&
               sent[0].second.range == RangeName(range) &&
               sent[0].second.path == PathBytes(subtree);
    }

    // The node may request the remaining subtrees of a range in any order.
    void ExpectNextSubtree(const SentMessages &sent, const std::string &when)
    {
        const auto fail = [&](const Owners &range, const std::string &what) {
            t_.Fail(when + ", the node sends only a \"tree?\" to node " +
                        std::to_string(peer_) + " for the range of nodes " +
                        ShowOwners(range) + ", " + what,
                    DescribeSent(sent));
        };

        for (auto at = subtrees_.begin(); at != subtrees_.end(); ++at)
            if (IsTreeRequest(sent, range_, *at)) {
                Record(sent[0].second, *at);
                subtrees_.erase(at);
                return;
            }
        if (!subtrees_.empty())
            fail(range_, "and one of the differing subtrees that remain, such "
                         "as " +
                             Show(subtrees_[0]));
        for (auto at = our_trees_.upper_bound(range_); at != our_trees_.end();
             ++at) {
            if (IsTreeRequest(sent, at->first, {}) && Owns(peer_, at->first)) {
                range_ = at->first;
                return Record(sent[0].second);
            }
            // A range that got its first key during the comparison is optional.
            if (Owns(peer_, at->first) && ranges_at_start_.count(at->first) > 0)
                fail(at->first, "the whole tree");
        }
        ExpectNone(sent, when + ", because the comparison is complete");
    }

    void ExpectNewComparison(const SentMessages &sent, std::string when)
    {
        std::set<node_id> candidates;

        requests_.clear();
        subtrees_.clear();
        range_.clear();
        ranges_at_start_.clear();
        retries_ = 0;
        for (const auto &[range, tree] : our_trees_) {
            ranges_at_start_.insert(range);
            candidates.insert(range.begin(), range.end());
        }
        candidates.erase(setup_.self);
        for (const node_id suspected : asked_) {
            candidates.erase(suspected);
            when +=
                ", while node " + std::to_string(suspected) + " is suspected";
        }
        if (candidates.empty()) {
            any_peer_is_next_ = true;
            return ExpectNone(sent,
                              when + ", because it has no candidate peer");
        }
        const auto next = previous_peer_
                              ? candidates.upper_bound(*previous_peer_)
                              : candidates.begin();
        peer_ = next == candidates.end() ? *candidates.begin() : *next;
        if (std::exchange(any_peer_is_next_, false) && !sent.empty() &&
            candidates.count(sent[0].first) > 0)
            peer_ = sent[0].first;
        if (previous_peer_)
            when += " (the previous peer was node " +
                    std::to_string(*previous_peer_) + ")";
        previous_peer_ = peer_;
        ExpectNextSubtree(sent, when);
    }

    Trial &t_;
    NodeSetup setup_;
    Placement placement_;
    SingleNode node_;
    std::vector<std::string> keys_;
    std::vector<std::string> new_keys_; // owned, but not held at the start
    std::map<std::string, SetModel> ours_, theirs_;
    std::map<Owners, MerkleModel> our_trees_, their_trees_;
    bool lists_other_ranges_ = false;
    std::set<node_id> asked_;      // the peers that the next round will suspect
    std::vector<Request> history_; // all requests that the node has sent

    std::optional<node_id> previous_peer_;
    bool any_peer_is_next_ = false; // the last round found no candidate

    // The current comparison. It is in progress while requests are outstanding.
    node_id peer_ = 0;
    std::set<Owners> ranges_at_start_;
    Owners range_;
    std::vector<MerkleNode> subtrees_; // not requested yet
    std::vector<Request> requests_;
    int retries_ = 0;
};

} // namespace

void ExpectComparisonsMatchModel(Trial &t)
{
    ComparisonTwin twin(t, false);

    for (uint64_t steps = t.Choose(100); steps > 0; steps--)
        twin.Step();
    twin.Finish();

    ComparisonTwin growing(t, true);

    for (uint64_t steps = t.Choose(16); steps > 0; steps--)
        growing.GrowAndReply();
    growing.Finish();
}

} // namespace judge

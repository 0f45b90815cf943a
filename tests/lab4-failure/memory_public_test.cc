// memory_public_test.cc: public graded tests in which allocations fail.
#include "judge/api/contract_checks.h"
#include "lab4-failure/antientropy_fixture.h"
#include "lab4-failure/detector_model.h"
#include "lab4-failure/gossip_fixture.h"
#include "lab4-failure/peers_fixture.h"
#include "simulator/set_text.h"
#include "simulator/student_program.h"

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

// ---- Part A ----

GRADED_TEST(
    DetectorMemory, HandlesAllocationFailure,
    "A call that runs out of memory returns DYN_ENOMEM and changes nothing.")
{
    const detector_config config = {100, 50, 400};

    for (const node_id others : {0, 1, 4, 8, 16, 24, 32}) {
        CheckedDetector detector(t, config);
        std::vector<node_id> nodes = {77};

        for (node_id node = 100; node < 100 + others; node++) {
            nodes.push_back(node);
            detector.Asked(node, node);
        }
        ExpectHandlesAllocationFailures(
            t, "detector_asked",
            [&] { return detector.student.Asked(/*node=*/77, /*now_ms=*/600); },
            [&] { detector.Check(nodes, /*now_ms=*/600); });
        detector.Asked(/*node=*/77, /*now_ms=*/600);
        detector.Due(/*now_ms=*/1400, /*capacity=*/64);
        ExpectHandlesAllocationFailures(
            t, "detector_heard",
            [&] {
                return detector.student.Heard(/*node=*/77, /*now_ms=*/1400);
            },
            [&] { detector.Check(nodes, /*now_ms=*/1400); });
        detector.Heard(/*node=*/77, /*now_ms=*/1400);
        detector.Check(nodes, /*now_ms=*/1500);
    }
    ExpectHandlesAllocationFailures(
        t, "detector_open", [&] { return StudentDetector::Refused(t, config); },
        [] {});
}

// ---- Part C ----

OwnedMessage HintOf(node_id owner, const SetModel &set)
{
    OwnedMessage hint =
        MessageOf(MESSAGE_HINT, /*operation=*/1, "x", set.Bytes());

    hint.owner = owner;
    return hint;
}

// Catches a node that ignores an error and acts on an incomplete result.
GRADED_TEST(HandoffMemory, HandlesResourceExhaustion,
            "A node that runs out of memory may ignore a message. It never "
            "loses a hinted version, and never reuses an actor ID, even if it "
            "has run out of generations.")
{
    const Setup setup = SloppyStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x");
    const node_id self = IdOf(OthersThan(setup, owners)[0]),
                  owner = IdOf(owners[0]), other = IdOf(owners[1]);
    const SetModel own = SetModel::Of(self), more = SetModel::Of(/*actor=*/71);
    SetModel all = own;
    StudentProgram node(t, NodeOf(setup, self));
    SentMessages sent;
    std::optional<OwnedMessage> reply;

    all.Merge(more);
    t.ExpectCode(DYN_OK, node.Open(), "open");
    (void)node.Deliver(other, HintOf(owner, own));
    (void)node.Deliver(owner, HintOf(other, more));
    const Entries original = node.Stored();
    const auto hint = [&] { return StoredHint(node.Stored(), owner, "x"); };
    const auto deliver = [&](const OwnedMessage &message,
                             const std::function<void()> &check) {
        FailEachAllocation(
            t, [&] { sent = node.Deliver(owner, message).sent; },
            [&] {
                reply = FindReply(sent, owner, message);
                t.Guards(Harm::Unsafe);
                check();
                t.Guards(Harm::None);
                node.Reopen(original);
            });
    };

    ExpectSet(t, hint(), own.Bytes(), "the stored hint");
    deliver(HintOf(owner, more), [&] {
        if (reply || hint() != own.Bytes())
            ExpectSet(t, hint(), all.Bytes(),
                      "unless the node ignores a second \"hint\", its stored "
                      "hint");
    });
    deliver(MessageOf(MESSAGE_ASK_VERSIONS, /*operation=*/1, "x"), [&] {
        if (reply)
            ExpectSet(t, reply->versions, all.Bytes(),
                      "unless the node ignores \"versions?\", the set in its "
                      "reply");
    });
    // If `held` or `hold` fails, the node must not go on with the put.
    OwnedMessage put = MessageOf(MESSAGE_STAND_IN, /*operation=*/1, "x");
    put.owner = owner;
    put.value = "new";
    deliver(put, [&] {
        const bool is_sent =
            (reply && reply->code == DYN_OK) ||
            std::ranges::any_of(sent, [&](const auto &one) {
                return HasValue(one.second.versions, put.value);
            });
        const std::vector<DottedValue> versions = VersionsOf(t, hint());

        t.Expect((!is_sent && hint() == own.Bytes()) ||
                     (versions.size() == 3 && versions[1].counter == 2 &&
                      versions[1].value == put.value),
                 "unless the node ignores or rejects a \"stand in\", its hint "
                 "holds " +
                     SetText(Slice(all.Bytes())) +
                     " and the value \"new\" with counter 2",
                 "the node did not abandon the put, and its hint is now " +
                     SetText(Slice(hint())));
    });
    // AwaitReply runs handoff rounds, in which the owners reply.
    const auto expect_no_reuse = [&](uint64_t before) {
        const uint64_t after = StoredGeneration(node.Stored());

        t.Guards(Harm::Unsafe);
        t.Expect(
            after < HANDOFF_NAMES && (!hint().empty() || after > before),
            Format("the node either keeps the hint that contains its counter, "
                   "or stores a generation above {} and below HANDOFF_NAMES",
                   before),
            (after < HANDOFF_NAMES
                 ? "the node deleted the hint without changing its actor "
                   "ID, so it can reuse a dot. The generation is "
                 : "the generation has reached ") +
                std::to_string(after));
        t.Guards(Harm::None);
    };
    FailEachAllocation(
        t, [&] { (void)node.AwaitReply(); },
        [&] {
            expect_no_reuse(/*before=*/0);
            node.Reopen(original);
        });
    const node_id last = HANDOFF_NAMES - 1;
    Entries exhausted = original;

    exhausted[{static_cast<char>(NAME_KEY)}] = BigEndian(last, 4);
    node.Reopen(exhausted);
    (void)node.Deliver(other, HintOf(owner, SetModel::Of(last << 10 | self)));
    (void)node.AwaitReply();
    expect_no_reuse(last);
    node.Close();
}

// ---- Part D ----

GRADED_TEST(
    MerkleMemory, HandlesAllocationFailure,
    "A call that runs out of memory returns DYN_ENOMEM and changes nothing.")
{
    for (const uint64_t keys : {0, 1, 15, 16, 17, 40}) {
        MerkleTwin twin(t), other(t);
        MerkleDifference found;
        Encoded encoded;
        Digest hash = {};

        if (keys > 0)
            twin.PutMany(/*first=*/0, keys, /*revision=*/1);
        other.PutMany(/*first=*/0, /*count=*/17, /*revision=*/2);
        const auto unchanged = [&] {
            twin.ExpectRoot("after a failed allocation");
        };
        ExpectHandlesAllocationFailures(
            t, "merkle_put with a new key",
            [&] { return twin.tree.Put("new", "v"); }, unchanged);
        twin.model.Put("new", "v");
        unchanged();
        ExpectHandlesAllocationFailures(
            t, "merkle_put with an existing key",
            [&] { return twin.tree.Put("new", "w"); }, unchanged);
        twin.model.Put("new", "w");
        unchanged();
        ExpectQueryHandlesAllocationFailures(
            t, "merkle_hash", [&] { return twin.tree.Hash({}, &hash); },
            unchanged, [&] { return Show(hash); });
        ExpectQueryHandlesAllocationFailures(
            t, "merkle_describe",
            [&] {
                return (encoded =
                            twin.tree.Describe({}, MERKLE_DESCRIPTION_MAX))
                    .code;
            },
            unchanged, [&] { return ShowExactly(encoded.bytes); });
        ExpectQueryHandlesAllocationFailures(
            t, "merkle_compare",
            [&] {
                return twin.tree.Compare({}, other.model.Describe({}), &found);
            },
            unchanged, [&] { return Show(found); });
        ExpectHandlesAllocationFailures(
            t, "merkle_remove", [&] { return twin.tree.Remove("new"); },
            unchanged);
        twin.model.Remove("new");
        unchanged();
    }
    ExpectHandlesAllocationFailures(
        t, "merkle_open", [&] { return StudentMerkle::Open(t); }, [] {});
}

// If all keys of a full leaf share their next hex digit, one put splits several
// levels, and can fail between two of them.
GRADED_TEST(MerkleMemory, SurvivesAFailedSplit,
            "If merkle_put runs out of memory while it splits a leaf, later "
            "calls behave as if the put had never been attempted.")
{
    const std::vector<std::string> keys =
        KeysWithCommonPrefix(MERKLE_LEAF_MAX + 1, /*depth=*/2);
    const std::string elsewhere = ManyKey(NodeOfKey(ManyKey(0), /*depth=*/1) ==
                                          NodeOfKey(keys[0], /*depth=*/1));
    std::optional<MerkleTwin> twin;
    int code = DYN_OK;
    const auto fill = [&] {
        twin.emplace(t);
        for (size_t i = 1; i < keys.size(); i++)
            twin->Put(keys[i], "v");
    };

    fill();
    FailEachAllocation(
        t, [&] { code = twin->tree.Put(keys[0], "v"); },
        [&] {
            if (code == DYN_OK)
                twin->model.Put(keys[0], "v");
            else
                t.ExpectCode(DYN_ENOMEM, code,
                             "merkle_put, when an allocation fails,");
            twin->ExpectRoot("after the last step");
            twin->Put(elsewhere, "v");
            twin->ExpectRoot("after one more put");
            twin->Remove(elsewhere);
            twin->ExpectDescription({});
            twin->Remove(keys[1]);
            twin->ExpectRoot("after two removals");
            twin->tree.Close();
            fill();
        });
}

// ---- Part E ----

const OwnedMessage kQuery =
    MessageOf(MESSAGE_ASK_VERSIONS, /*operation=*/1, "a");

// Returns the set in a node's reply to kQuery, if it has replied.
std::optional<std::string> ReportedSet(const SentMessages &sent, node_id to)
{
    const std::optional<OwnedMessage> reply = FindReply(sent, to, kQuery);

    return reply ? std::optional(reply->versions) : std::nullopt;
}

// Runs anti-entropy between node 2 and a node 1 that starts with `set` for the
// key "a", and checks that the two converge.
void ExpectConvergesWithPeer(Trial &t, const Setup &setup, StudentProgram *node,
                             const std::string &set)
{
    constexpr int kMaxRoundTrips = 20;
    const auto describe = [](const std::optional<std::string> &held) {
        return held ? "holds " + SetText(Slice(*held))
                    : "does not reply to \"versions?\"";
    };
    SingleNode peer(t, NodeOf(setup, /*self=*/1));
    std::optional<std::string> ours, theirs;
    SentMessages to_peer,
        to_node; // a long exchange continues in the next round

    if (!set.empty())
        (void)peer.Tell(kTestSender,
                        MessageOf(MESSAGE_MERGE, /*operation=*/1, "a", set));
    for (uint64_t ms = 0; ms < ConvergenceMs(setup); ms += setup.sync_ms) {
        Append(&to_peer, node->AwaitReply(/*peers_reply=*/false).sent);
        Append(&to_node, peer.Wait(setup.sync_ms));
        for (int trip = 0; trip < kMaxRoundTrips; trip++) {
            for (const auto &[to, message] : std::exchange(to_peer, {}))
                for (const auto &reply : peer.Tell(/*from=*/2, message))
                    to_node.push_back(reply);
            for (const auto &[to, message] : std::exchange(to_node, {}))
                if (to == 2)
                    for (const auto &reply :
                         node->Deliver(/*from=*/1, message).sent)
                        to_peer.push_back(reply);
        }
        ours =
            ReportedSet(node->Deliver(kTestSender, kQuery).sent, kTestSender);
        theirs = ReportedSet(peer.Tell(kTestSender, kQuery), kTestSender);
        if (ours && describe(ours) == describe(theirs))
            return peer.Close();
    }
    t.Fail("two replicas converge after an allocation has failed on node 2",
           "node 1 " + describe(theirs) + ", and node 2 " + describe(ours));
}

// If a tree differs from the store, comparisons overlook the missing versions.
GRADED_TEST(AntiEntropy, HandlesAllocationFailure,
            "Replicas still converge if an allocation fails while a node "
            "opens, stores a set or compares trees.")
{
    Setup setup = SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1);

    // With these timeouts, AwaitReply runs a single round.
    setup.retry_ms = setup.sync_ms / 4;
    setup.give_up_ms = setup.sync_ms / 2;
    StudentProgram node(t, NodeOf(setup, /*self=*/2));
    std::string peer_set;
    const auto check = [&] {
        ExpectConvergesWithPeer(t, setup, &node, peer_set);
    };
    // If `storing` fails, the node must not acknowledge the write.
    const auto expect_stored = [&](bool acknowledged,
                                   const std::string &value) {
        const std::optional<std::string> reported =
            ReportedSet(node.Deliver(/*from=*/1, kQuery).sent, /*to=*/1);
        const std::string set = reported.value_or("");

        t.Expect(!acknowledged || reported,
                 "a replica replies to \"versions?\"", "no reply");
        t.Guards(Harm::Unsafe);
        t.Expect(!acknowledged || HasValue(set, value),
                 "the node holds the value \"" + value +
                     "\", because it has acknowledged the write",
                 "the node acknowledged a write of "
                 "key a that it had not stored. It holds " +
                     (set.empty() ? "nothing" : SetText(Slice(set))));
        t.Guards(Harm::None);
    };

    t.ExpectCode(DYN_OK, node.Open(), "open");
    // The first set creates the range, and the second updates the key.
    for (const uint64_t number : {1, 2}) {
        const Entries original = node.Stored();
        const OwnedMessage merge =
            MessageOf(MESSAGE_MERGE, /*operation=*/1, "a", SetNumber(number));
        SentMessages sent;

        FailEachAllocation(
            t, [&] { sent = node.Deliver(/*from=*/1, merge).sent; },
            [&] {
                expect_stored(
                    FindReply(sent, /*requester=*/1, merge).has_value(),
                    ValueName(number));
                check();
                node.Reopen(original);
            });
        (void)node.Deliver(/*from=*/1, merge);
        peer_set = number == 1 ? merge.versions
                               : MergedSets(t, peer_set, merge.versions);
    }
    const Entries before_put = node.Stored();
    std::optional<int> put_code;
    FailEachAllocation(
        t, [&] { put_code = node.Serve("a", "new").replied; },
        [&] {
            expect_stored(put_code == DYN_OK, "new");
            check();
            node.Reopen(before_put);
        });
    node.Close();
    peer_set.clear();
    int code = DYN_OK;
    FailEachAllocation(
        t, [&] { code = node.Open(); },
        [&] {
            if (code != DYN_OK)
                return t.ExpectCode(DYN_ENOMEM, code,
                                    "open, when an allocation fails,");
            check();
            node.Close();
        });
    t.ExpectCode(DYN_OK, node.Open(), "open");
    const Entries original = node.Stored();
    peer_set = SetNumber(7);
    FailEachAllocation(t, check, [&] { node.Reopen(original); });
    node.Close();
}

// Catches a node that stops comparing after an error, until it restarts.
GRADED_TEST(AntiEntropy, ContinuesAfterAllocationFailure,
            "After an allocation has failed, a node still repairs later "
            "differences.")
{
    Setup setup = SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1);

    setup.retry_ms = setup.sync_ms / 4;
    setup.give_up_ms = setup.sync_ms / 2;
    StudentProgram node(t, NodeOf(setup, /*self=*/2));
    const OwnedMessage merge =
        MessageOf(MESSAGE_MERGE, /*operation=*/1, "a", SetNumber(1));

    t.ExpectCode(DYN_OK, node.Open(), "open");
    FailEachAllocation(
        t, [&] { (void)node.Deliver(/*from=*/1, merge); }, [] {});
    ExpectConvergesWithPeer(t, setup, &node, SetNumber(2));
    node.Close();
}

// ---- Part F ----

GRADED_TEST(
    ViewMemory, HandlesAllocationFailure,
    "A call that runs out of memory returns DYN_ENOMEM and changes nothing.")
{
    for (const node_id members : {0, 1, 7, 8, 15, 16}) {
        ViewTwin view(t), other(t);
        std::string hash;
        Encoded encoded;
        std::optional<StudentView> decoded;

        for (node_id node = 0; node < members; node++)
            view.Join(/*by=*/1, node, /*weight=*/1);
        other.Join(/*by=*/2, /*node=*/3, /*weight=*/2);
        other.Join(/*by=*/2, /*node=*/100, /*weight=*/1);
        const auto unchanged = [&] {
            view.ExpectChanges("after a failed allocation");
        };
        ExpectHandlesAllocationFailures(
            t, "view_join",
            [&] { return view.view.Join(/*by=*/1, /*node=*/77, /*weight=*/1); },
            unchanged);
        (void)view.model.Join(/*by=*/1, /*node=*/77, /*weight=*/1);
        unchanged();
        ExpectHandlesAllocationFailures(
            t, "view_leave",
            [&] { return view.view.Leave(/*by=*/1, /*node=*/77); }, unchanged);
        (void)view.model.Leave(/*by=*/1, /*node=*/77);
        unchanged();
        ExpectHandlesAllocationFailures(
            t, "view_merge", [&] { return view.view.Merge(other.view); },
            unchanged);
        view.model.Merge(other.model);
        unchanged();
        ExpectQueryHandlesAllocationFailures(
            t, "view_encode",
            [&] {
                return (encoded = view.view.Encode(/*capacity=*/4096)).code;
            },
            unchanged, [&] { return ShowExactly(encoded.bytes); });
        ExpectQueryHandlesAllocationFailures(
            t, "view_hash", [&] { return view.view.Hash(&hash); }, unchanged,
            [&] { return ShowExactly(hash); });
        const std::string bytes = view.model.Bytes();
        ExpectHandlesAllocationFailures(
            t, "view_decode",
            [&] { return StudentView::Decode(t, bytes, &decoded); }, unchanged);
        ExpectBytes(t, decoded->Bytes(), bytes,
                    "view_encode reproduces the decoded input");
        view.Join(/*by=*/1, /*node=*/78, /*weight=*/1);
        view.ExpectMatchesModel("after one more join");
    }
    ExpectHandlesAllocationFailures(
        t, "view_open", [&] { return StudentView::Open(t); }, [] {});
}

// A ring that is missing some members places keys where no other node expects
// them.
GRADED_TEST(
    ViewRing, HandlesAllocationFailure,
    "If view_ring runs out of memory, it returns DYN_ENOMEM and no ring.")
{
    ViewTwin view(t);
    SeenRing seen;

    for (node_id node = 1; node <= 3; node++)
        view.Join(/*by=*/1, node, node);
    view.Leave(/*by=*/1, /*node=*/2);
    for (const ring_strategy strategy : {RING_PARTITIONS, RING_TOKENS}) {
        const ring_config config = {strategy, 1, 8, 1};
        const SeenRing right = RingOf(t, config, view.model.All());

        // Continue after a success, because view_ring may absorb a failure.
        for (uint64_t nth = 1;; nth += 1 + nth / 256) {
            uint64_t allocations = 0;

            t.FailAllocation(nth);
            const int code = view.view.Ring(config, &seen, &allocations);

            if (code == DYN_OK) {
                t.Expect(seen.members == std::vector<node_id>{1, 3},
                         "either DYN_ENOMEM, or a ring with all members: 1, 3",
                         "DYN_OK and a ring with " + ShowNodes(seen.members));
                ExpectSamePlacement(t, seen, right);
            } else {
                t.ExpectCode(
                    allocations < nth ? DYN_OK : DYN_ENOMEM, code,
                    Format("view_ring, when allocation number {} fails,", nth));
            }
            view.ExpectChanges("after a failed allocation");
            if (allocations < nth)
                break;
        }
        view.ExpectRing(config);
    }
}

// Checks that a view is either changed and stored, or left as it was.
void ExpectViewSurvivesAllocationFailures(Trial &t)
{
    Setup setup = GossipStoreOf(/*nodes=*/5, /*first=*/4);

    setup.sync_ms = 0;
    setup.give_up_ms = setup.gossip_ms; // AwaitReply then runs a single round
    setup.ring.tokens = 1;
    StudentProgram node(t, NodeOf(setup, /*self=*/1));
    t.ExpectCode(DYN_OK, node.Open(), "open");
    const Entries original = node.Stored();
    const ViewModel before = FirstView(setup);
    ViewModel joined = before, left = before;
    OwnedMessage view = MessageOf(MESSAGE_VIEW),
                 ask = MessageOf(MESSAGE_ASK_VIEW);
    StudentProgram::Served served;
    const auto attempt = [&](const ViewModel &after,
                             const std::function<void()> &action) {
        FailEachAllocation(t, action, [&] {
            const auto at = node.Stored().find(ViewStoreKey());
            const std::string stored =
                at == node.Stored().end() ? before.Bytes() : at->second;
            const bool changed = served.replied ? served.replied == DYN_OK
                                                : stored != before.Bytes();
            const ViewModel &expected = changed ? after : before;
            SentMessages sent = node.Deliver(/*from=*/2, ask).sent;

            if (!GossipNode::ViewSentTo(/*to=*/2, sent))
                sent = node.AwaitReply().sent; // the next round may reply
            t.Expect(stored == expected.Bytes(),
                     "the stored view is " + Show(expected.All()),
                     ShowView(stored));
            for (const auto &[to, reply] : served.sent)
                t.Expect(reply.kind != MESSAGE_VIEW || reply.view == stored ||
                             reply.view == before.Bytes(),
                         "the node sends only a view that it has stored",
                         Format("the stored view is {}, and the reply has {}",
                                ShowView(stored), ShowView(reply.view)));
            t.Expect(GossipNode::ViewSentTo(/*to=*/2, sent) == stored,
                     "the node replies to \"view?\" with its stored view, " +
                         ShowView(stored),
                     GossipNode::ShowSent(sent));
            node.Reopen(original);
        });
    };

    ask.hash.resize(16);
    (void)joined.Join(/*by=*/1, /*node=*/5, /*weight=*/2);
    (void)left.Leave(/*by=*/1, /*node=*/4);
    view.view = joined.Bytes();
    attempt(joined, [&] { served = node.Command(/*who=*/5, /*weight=*/2); });
    attempt(left, [&] { served = node.Command(/*who=*/4, /*weight=*/0); });
    attempt(joined, [&] { served = node.Deliver(/*from=*/2, view); });
    // This view lacks the initial changes, so the node replies to it.
    view.view = ViewBytesOf({joined.All().back()});
    attempt(joined, [&] { served = node.Deliver(/*from=*/2, view); });
    attempt(before, [&] { served = node.AwaitReply(); });
    node.Close();
}

// Catches an implementation that crashes, losing all pending client requests,
// when a single request or message exhausts its memory.
GRADED_TEST(Membership, HandlesAllocationFailure,
            "If an allocation fails, the node either replies DYN_ENOMEM or "
            "completes the request anyway. It keeps running and leaks "
            "nothing.")
{
    const Setup setup = GossipStoreOf(/*nodes=*/4, /*first=*/3);
    OwnedMessage hint, versions, tree, ask, view;
    ViewModel theirs = FirstView(setup);
    int keys = 0;

    hint.kind = MESSAGE_HINT;
    hint.key = versions.key = "x";
    hint.versions = SetOf({{3, 1, "b"}});
    hint.owner = 2;
    versions.kind = MESSAGE_ASK_VERSIONS;
    tree.kind = MESSAGE_ASK_TREE;
    tree.range = BigEndian(1, 4) + BigEndian(2, 4) + BigEndian(3, 4);
    ask.kind = MESSAGE_ASK_VIEW;
    view.kind = MESSAGE_VIEW;
    (void)theirs.Join(/*by=*/2, /*node=*/4, /*weight=*/1);
    view.view = theirs.Bytes();
    ExpectSurvivesAllocationFailures(
        t, NodeOf(setup, /*self=*/1), [&] { return Format("x{}", keys++); },
        {hint, versions, tree, ask, view}, {DYN_EUNAVAILABLE});
    ExpectViewSurvivesAllocationFailures(t);
}

} // namespace
} // namespace judge

// limits_public_test.cc: public graded tests for sets that a node must reject,
// because they are too large for the store or cannot be decoded.
#include "lab4-failure/antientropy_fixture.h"
#include "simulator/peer_replies.h"
#include "simulator/set_text.h"

#include <algorithm>

namespace judge
{
namespace
{

// Returns four large versions, which together with `others` encode to exactly
// `size` bytes. The actors in `others` must be below 80.
std::vector<DottedValue> Padding(std::vector<DottedValue> others, size_t size)
{
    std::vector<DottedValue> padding;

    for (node_id actor = 80; actor < 84; actor++)
        others.push_back({actor, 1, ""});
    size_t left = size - SetOf(others).size();
    for (node_id actor = 80; actor < 84; actor++) {
        const size_t length = std::min<size_t>(left, VALUE_SIZE_MAX);

        padding.push_back({actor, 1, std::string(length, 'v')});
        left -= length;
    }
    return padding;
}

constexpr node_id kNonMember = 9;
const DottedValue kSmallVersion = {70, 1, "a"};
const char *const kTooLarge = "the result would exceed STORE_VALUE_MAX bytes";
const char *const kTruncated = "its set is truncated";

std::string TruncatedSet()
{
    const std::string set = SetOf({{71, 1, "bc"}});

    return set.substr(0, set.size() - 1);
}

// Checks that the node neither stores nor acknowledges a "merge" or "hint".
void ExpectRejected(Trial &t, SingleNode *node, const OwnedMessage &message,
                    const std::string &reason)
{
    const auto held = [&] {
        return node
            ->Ask(kNonMember,
                  MessageOf(MESSAGE_ASK_VERSIONS, /*operation=*/1, message.key),
                  "the node replies to \"versions?\"")
            .versions;
    };
    const std::string before = held();
    const SentMessages sent = node->Tell(kNonMember, message);
    const std::string what = DescribeMessage(message) + ", because " + reason;

    t.Guards(reason == kTooLarge ? Harm::Unsafe : Harm::None);
    t.Expect(!FindReply(sent, kNonMember, message),
             "the node does not acknowledge " + what, DescribeSent(sent));
    t.Expect(held() == before, "the node stores nothing for " + what,
             "its versions of the key have changed");
    t.Guards(Harm::None);
}

// ---- Part C ----

GRADED_WORLD(Hint, IsAcknowledgedOnlyIfStored, /*cases=*/0, /*explored=*/0,
             "A hint may grow to exactly STORE_VALUE_MAX bytes. A node does "
             "not acknowledge a hint or a put that it cannot store.")
{
    const Setup setup = SloppyStoreOf(/*nodes=*/3, /*n=*/3, /*r=*/1, /*w=*/1);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x");
    const node_id self = IdOf(owners[0]), owner = IdOf(owners[1]);
    SingleNode node(t, NodeOf(setup, self));
    const auto hint = [&](const std::string &key, const std::string &set) {
        OwnedMessage message =
            MessageOf(MESSAGE_HINT, /*operation=*/1, key, set);

        message.owner = owner;
        return message;
    };
    const auto keep = [&](const std::string &key, const std::string &set) {
        (void)node.Ask(kNonMember, hint(key, set),
                       "the node replies to a \"hint\" that fits in the store");
    };
    const std::string small = SetOf({kSmallVersion});

    // A node may store the first hint for a key without decoding it.
    keep("y", small);
    ExpectRejected(t, &node, hint("y", TruncatedSet()), kTruncated);
    ExpectRejected(
        t, &node,
        hint("y", SetOf(Padding({kSmallVersion}, STORE_VALUE_MAX + 1))),
        kTooLarge);

    const std::string largest = SetOf(Padding({}, STORE_VALUE_MAX));
    keep("x", largest);
    t.Guards(Harm::Unsafe);
    t.Expect(StoredHint(node.Stored(), owner, "x") == largest,
             "the node keeps an acknowledged hint of STORE_VALUE_MAX bytes",
             "the hint is missing or has changed");
    t.Guards(Harm::None);

    // A put applies to the hints too, so its result is too large.
    OwnedMessage put = MessageOf(MESSAGE_STAND_IN, /*operation=*/1, "x");
    put.owner = owner;
    const OwnedMessage reply =
        node.Ask(kNonMember, put, "the node replies to \"stand in\"");
    t.Expect(reply.kind == MESSAGE_FORWARDED && reply.code != DYN_OK,
             std::string("the node rejects \"stand in\", because ") + kTooLarge,
             DescribeMessage(reply) + " with " + CodeName(reply.code));
    node.Close();
}

// ---- Part E ----

// If a tree records a set that the node does not hold, comparisons overlook
// versions that the node is missing.
GRADED_WORLD(AntiEntropy, ConvergesAfterRejectedWrites, /*cases=*/0,
             /*explored=*/0,
             "A set that is too large or cannot be decoded does not keep the "
             "replicas from converging. A set of exactly STORE_VALUE_MAX "
             "bytes is stored.")
{
    const DottedValue missed = {71, 1, "b"};
    std::vector<DottedValue> excess =
        Padding({kSmallVersion, missed}, STORE_VALUE_MAX + 1);
    SyncCluster cluster(t,
                        SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1));

    // Merging `excess` would give both replicas the same set.
    excess.insert(excess.begin(), missed);
    cluster.Write(/*node=*/1, {{"x", SetOf({kSmallVersion, missed})}});
    cluster.Write(/*node=*/2, {{"x", SetOf({kSmallVersion})}});
    for (const node_id id : {1, 2}) {
        ExpectRejected(
            t, &cluster.Node(id),
            MessageOf(MESSAGE_MERGE, /*operation=*/1, "x", TruncatedSet()),
            kTruncated);
        ExpectRejected(
            t, &cluster.Node(id),
            MessageOf(MESSAGE_MERGE, /*operation=*/1, "x", SetOf(excess)),
            kTooLarge);
    }
    cluster.ExpectConvergence("after both have rejected the same sets");
    excess.back().value.pop_back();
    (void)cluster.Node(1).Ask(
        /*from=*/2,
        MessageOf(MESSAGE_MERGE, /*operation=*/1, "x", SetOf(excess)),
        "the node replies to a \"merge\" whose result has exactly "
        "STORE_VALUE_MAX bytes");
    cluster.Close();
}

} // namespace
} // namespace judge

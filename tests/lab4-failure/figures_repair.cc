// figures_repair.cc: measures the traffic that two replicas exchange until they
// converge.
#include "lab4-failure/antientropy_fixture.h"
#include "lab4-failure/figures_measure.h"
#include "simulator/single_node.h"

#include <deque>
#include <functional>
#include <stdexcept>

namespace judge
{
namespace
{

constexpr uint64_t kDiffers[] = {1, 10, 100, 1000};
constexpr size_t kValueSize = 100;
constexpr uint64_t kBatchSize = 10000;

// Returns the set that results from `revision` sequential writes to a key.
std::string SetOfRevision(uint64_t revision)
{
    return SetOf({{1, revision, std::string(kValueSize, 'v')}});
}

// Returns the cost of a naive repair, in which one replica sends all of its
// keys with the MD5s of their values. The versions are then exchanged as in
// anti-entropy.
uint64_t Naive(uint64_t keys, const Repair &repair)
{
    uint64_t bytes = 0;

    for (uint64_t i = 0; i < keys; i++)
        bytes += 2 + ManyKey(i).size() + 16;
    return bytes + repair.bytes - repair.trees;
}

// Calls `visit` for each key that should differ. `second` is true if the second
// replica should get the newer version.
void ForDiffering(
    uint64_t keys, uint64_t differ,
    const std::function<void(const std::string &key, bool second)> &visit)
{
    for (uint64_t i = 0; i < differ; i++)
        visit(ManyKey(i * (keys / differ)), i % 2 == 0);
}

void Add(const OwnedMessage &message, Repair *sum)
{
    const size_t bytes = BytesOf(message).size();

    sum->bytes += bytes;
    if (message.kind == MESSAGE_ASK_TREE || message.kind == MESSAGE_TREE ||
        message.kind == MESSAGE_SYNC)
        sum->trees += bytes;
}

OwnedMessage MergeOf(const std::string &key, uint64_t revision)
{
    OwnedMessage merge;

    merge.kind = MESSAGE_MERGE;
    merge.operation = 1;
    merge.key = key;
    merge.versions = SetOfRevision(revision);
    return merge;
}

// ---- Complete nodes ----

// Runs one round of `starter`, until no messages remain in flight.
void RunRound(SingleNode *first, SingleNode *second, SingleNode *starter,
              uint64_t sync_ms, Repair *sum)
{
    // Each entry is a recipient and a message.
    std::deque<std::pair<node_id, OwnedMessage>> in_flight;

    for (auto &sent : starter->Wait(sync_ms))
        in_flight.push_back(sent);
    while (!in_flight.empty()) {
        const auto [to, message] = in_flight.front();

        in_flight.pop_front();
        // Probes and replies to "merge" are not part of anti-entropy.
        if (message.kind != MESSAGE_MERGED && message.kind != MESSAGE_PING &&
            message.kind != MESSAGE_PONG)
            Add(message, sum);
        for (auto &sent :
             to == 1 ? first->Tell(2, message) : second->Tell(1, message))
            in_flight.push_back(sent);
    }
}

bool HoldsRevision(SingleNode *node, const std::string &key, uint64_t revision)
{
    return node->Ask(kTestSender,
                     MessageOf(MESSAGE_ASK_VERSIONS, /*operation=*/1, key),
                     "the node replies to \"versions?\"")
               .versions == SetOfRevision(revision);
}

} // namespace

std::vector<Repair> RepairOfNodes(uint64_t keys)
{
    const Setup setup = SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1);
    Trial trial(nullptr, Choices(1));
    SingleNode first(trial, NodeOf(setup, /*self=*/1)),
        second(trial, NodeOf(setup, /*self=*/2));
    std::vector<Repair> repairs;
    uint64_t revision = 1;

    for (uint64_t at = 0; at < keys; at += kBatchSize) {
        std::vector<OwnedMessage> merges;

        for (uint64_t i = at; i < std::min(keys, at + kBatchSize); i++)
            merges.push_back(MergeOf(ManyKey(i), revision));
        (void)first.DeliverMany(2, merges, "");
        (void)second.DeliverMany(1, merges, "");
    }
    for (const uint64_t differ : kDiffers) {
        revision++;
        ForDiffering(keys, differ, [&](const std::string &key, bool ahead) {
            (void)(ahead ? second.Tell(1, MergeOf(key, revision))
                         : first.Tell(2, MergeOf(key, revision)));
        });
        Repair repair;
        uint64_t rounds = 0;
        // The nodes take turns, because a protocol may only push or only pull.
        ForDiffering(keys, differ, [&](const std::string &key, bool ahead) {
            while (!HoldsRevision(ahead ? &first : &second, key, revision)) {
                if (rounds / 2 * setup.sync_ms > ConvergenceMs(setup, differ))
                    throw std::runtime_error(
                        Format("after comparing two nodes that differed in {} "
                               "of {} keys, some keys still differ",
                               differ, keys));
                RunRound(&first, &second, rounds++ % 2 == 0 ? &first : &second,
                         setup.sync_ms, &repair);
            }
        });
        repair.keys = keys;
        repair.differ = differ;
        repair.naive = Naive(keys, repair);
        repairs.push_back(repair);
    }
    return repairs;
}

// ---- Trees only ----

namespace
{

struct Tree {
    merkle *tree = nullptr;

    Tree()
    {
        if (merkle_open(&tree) != DYN_OK)
            throw std::runtime_error("merkle_open failed");
    }
    ~Tree()
    {
        merkle_close(tree);
    }
    Tree(const Tree &) = delete;
    Tree &operator=(const Tree &) = delete;

    void Put(const std::string &key, uint64_t revision)
    {
        const std::string set = SetOfRevision(revision);

        if (merkle_put(tree, Slice(key), Slice(set)) != DYN_OK)
            throw std::runtime_error("merkle_put failed");
    }
};

// Computes the traffic that two nodes with these trees would exchange. `ahead`
// contains the keys for which the second tree has the newer version.
Repair RunComparison(const Tree &first, const Tree &second,
                     const std::set<std::string> &ahead, uint64_t revision,
                     std::vector<std::string> *keys)
{
    std::vector<merkle_node> left(1);
    uint64_t operation = uint64_t{1} << 63;
    Repair sum;

    left[0] = {};
    while (!left.empty()) {
        const merkle_node node = left.back();
        merkle_difference difference = {};
        uint8_t buffer[MERKLE_DESCRIPTION_MAX];
        digest ours, theirs;
        OwnedMessage ask, answer;
        size_t length = 0;

        left.pop_back();
        if (merkle_hash(first.tree, &node, &ours) != DYN_OK ||
            merkle_hash(second.tree, &node, &theirs) != DYN_OK ||
            merkle_describe(second.tree, &node, buffer, sizeof buffer,
                            &length) != DYN_OK)
            throw std::runtime_error("merkle_hash or merkle_describe failed");
        ask.kind = MESSAGE_ASK_TREE;
        answer.kind = MESSAGE_TREE;
        ask.operation = answer.operation = ++operation;
        ask.range = answer.range = BigEndian(1, 4) + BigEndian(2, 4);
        ask.path = answer.path = std::string(node.depth, 0); // only sizes count
        ask.hash = std::string(ours.byte, ours.byte + 16);
        if (!std::equal(ours.byte, ours.byte + 16, theirs.byte)) {
            answer.tree = std::string(buffer, buffer + length);
            if (merkle_compare(first.tree, &node, buffer, length,
                               &difference) != DYN_OK)
                throw std::runtime_error("merkle_compare failed");
        }
        Add(ask, &sum);
        Add(answer, &sum);
        for (size_t more = difference.node_count; more > 0; more--)
            left.push_back(difference.nodes[more - 1]);
        operation += difference.key_count > 0;
        const std::vector<slice> differing(
            difference.keys, difference.keys + difference.key_count);
        for (const slice &name : differing) {
            OwnedMessage request, versions;
            const std::string key(View(name));
            const bool second_has = ahead.contains(key);

            request.kind = MESSAGE_ASK_VERSIONS;
            versions = MergeOf(key, second_has ? revision : 1);
            versions.kind = MESSAGE_VERSIONS;
            request.operation = versions.operation = operation;
            request.key = key;
            Add(request, &sum);
            Add(versions, &sum);
            versions.kind = MESSAGE_MERGE;
            if (!second_has)
                Add(versions, &sum);
            keys->push_back(key);
        }
    }
    return sum;
}

} // namespace

std::vector<Repair> RepairOfTrees(uint64_t keys)
{
    Tree first, second;
    std::vector<Repair> repairs;
    uint64_t revision = 1;

    for (uint64_t i = 0; i < keys; i++) {
        first.Put(ManyKey(i), revision);
        second.Put(ManyKey(i), revision);
    }
    for (const uint64_t differ : kDiffers) {
        std::set<std::string> ahead;
        std::vector<std::string> found;

        revision++;
        ForDiffering(keys, differ,
                     [&](const std::string &key, bool second_ahead) {
                         (second_ahead ? second : first).Put(key, revision);
                         if (second_ahead)
                             ahead.insert(key);
                     });
        Repair repair = RunComparison(first, second, ahead, revision, &found);
        if (found.size() != differ)
            throw std::runtime_error(
                Format("{} of {} keys differ, but the comparison found {}",
                       differ, keys, found.size()));
        for (const std::string &key : found) {
            first.Put(key, revision);
            second.Put(key, revision);
        }
        repair.keys = keys;
        repair.differ = differ;
        repair.whole = false;
        repair.naive = Naive(keys, repair);
        repairs.push_back(repair);
    }
    return repairs;
}

} // namespace judge

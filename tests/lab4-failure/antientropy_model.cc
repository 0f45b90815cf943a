#include "lab4-failure/antientropy_model.h"

#include "harness/base/bytes.h"
#include "harness/world/owned_message.h"
#include "harness/world/set_text.h"
#include "harness/world/trace_log.h"

#include <algorithm>
#include <deque>

namespace judge
{

Owners OwnersOf(const Setup &setup, const std::string &key)
{
    Owners owners;

    for (const uint32_t node : ReplicasOf(setup, key))
        owners.push_back(node + 1);
    std::sort(owners.begin(), owners.end());
    return owners;
}

std::string RangeName(const Owners &owners)
{
    std::string name;

    for (const node_id owner : owners)
        name += BigEndian(owner, 4);
    return name;
}

std::string ShowOwners(const Owners &owners)
{
    std::string text;

    for (size_t i = 0; i < owners.size(); i++)
        text += (i == 0                   ? ""
                 : i + 1 == owners.size() ? " and "
                                          : ", ") +
                std::to_string(owners[i]);
    return text;
}

std::string PathBytes(const MerkleNode &node)
{
    std::string path;

    for (uint32_t i = 0; i < node.depth; i++)
        path += static_cast<char>(i % 2 == 0 ? node.path[i / 2] >> 4
                                             : node.path[i / 2] & 15);
    return path;
}

MerkleModel TreeOf(const Setup &setup, const Owners &owners,
                   const std::map<std::string, std::string> &holds)
{
    MerkleModel tree;

    for (const auto &[key, set] : holds)
        if (OwnersOf(setup, key) == owners)
            tree.Put(key, set);
    return tree;
}

std::string SetNumber(uint64_t number)
{
    return SetOf(
        {{static_cast<node_id>(number + 1), 1, ValueName(number % 1000)}});
}

std::string MergedSets(Trial &t, const std::string &a, const std::string &b)
{
    // Versions of different actors are concurrent, and each version supersedes
    // the earlier ones of its own actor.
    std::map<node_id, DottedValue> latest;
    std::vector<DottedValue> versions;

    for (const std::string *set : {&a, &b})
        for (const DottedValue &version : VersionsOf(t, *set))
            if (version.counter >= latest[version.name].counter)
                latest[version.name] = version;
    for (const auto &[actor, version] : latest)
        versions.push_back(version);
    return SetOf(versions);
}

// ---- One replica ----

Replica::Replica(Trial &trial, const Setup &cluster, node_id id, Entries stored)
    : t(&trial), setup(cluster), self(id),
      node(trial, NodeOf(cluster, id), std::move(stored))
{
}

std::vector<std::string> Replica::KeysOf(const Owners &owners,
                                         size_t count) const
{
    std::vector<std::string> keys;

    for (uint64_t i = 0; keys.size() < count; i++)
        if (OwnersOf(setup, ManyKey(i)) == owners)
            keys.push_back(ManyKey(i));
    return keys;
}

void Replica::Merge(const std::string &key, const std::string &set)
{
    OwnedMessage merge;

    merge.kind = MESSAGE_MERGE;
    merge.operation = ++asked_;
    merge.key = key;
    merge.versions = set;
    // Log the merge as a single line, to leave space in the timeline for the
    // steps under test.
    const size_t sent =
        node.DeliverMany(self == 1 ? 2 : 1, {merge},
                         "the test sends the node a \"merge\" for \"" +
                             TraceBytes(key) + "\": " + SetText(Slice(set)));
    t->Expect(sent == 1, "the node sends exactly one reply to \"merge\"",
              std::to_string(sent) + " messages were sent");
    const auto before = holds.find(key);
    holds[key] =
        before == holds.end() ? set : MergedSets(*t, before->second, set);
}

void Replica::MergeMany(uint64_t first, uint64_t count)
{
    std::vector<OwnedMessage> merges(count);

    for (uint64_t i = 0; i < count; i++) {
        merges[i].kind = MESSAGE_MERGE;
        merges[i].operation = ++asked_;
        merges[i].key = ManyKey(first + i);
        merges[i].versions = holds[merges[i].key] = SetNumber(first + i);
    }
    const size_t sent = node.DeliverMany(self == 1 ? 2 : 1, merges,
                                         "the test sends the node a \"merge\" "
                                         "for each of " +
                                             std::to_string(count) + " keys");
    t->Expect(sent == count,
              "the node sends exactly one reply to each \"merge\"",
              std::to_string(sent) + " messages were sent in reply to " +
                  std::to_string(count));
}

std::string Replica::Held(const std::string &key)
{
    OwnedMessage ask;

    ask.kind = MESSAGE_ASK_VERSIONS;
    ask.operation = ++asked_;
    ask.key = key;
    return node.Ask(self == 1 ? 2 : 1, ask, "the node replies to \"versions?\"")
        .versions;
}

SentMessages Replica::AskTree(node_id from, const std::string &range,
                              const std::string &path, const std::string &hash,
                              uint64_t *bytes)
{
    OwnedMessage ask;

    ask.kind = MESSAGE_ASK_TREE;
    ask.operation = ++asked_ + (uint64_t{1} << 63);
    ask.range = range;
    ask.path = path;
    ask.hash = hash;
    if (bytes != nullptr)
        *bytes += BytesOf(ask).size();
    return node.Tell(from, ask);
}

void Replica::ExpectTree(const Owners &owners, const MerkleNode &where,
                         const Digest &hash, const std::string &tree)
{
    const node_id from = owners[0] == self ? owners[1] : owners[0];
    const std::string range = RangeName(owners), path = PathBytes(where);
    const SentMessages sent =
        AskTree(from, range, path, std::string(hash.begin(), hash.end()));
    const std::string about = "the range of nodes " + ShowOwners(owners) +
                              ", " + Show(where) + ", requested by node " +
                              std::to_string(from);

    t->Expect(sent.size() == 1 && sent[0].first == from &&
                  sent[0].second.kind == MESSAGE_TREE &&
                  sent[0].second.operation == asked_ + (uint64_t{1} << 63) &&
                  sent[0].second.range == range && sent[0].second.path == path,
              "the node immediately replies to \"tree?\" with a \"tree\" "
              "that has the same operation, range and path: " +
                  about,
              DescribeSent(sent));
    if (sent[0].second.tree != tree)
        t->Fail(
            about + ": " +
                (tree.empty() ? "an empty description, because the hashes match"
                              : ShowDescription(tree)),
            sent[0].second.tree.empty() ? "an empty description"
                                        : ShowDescription(sent[0].second.tree));
}

void Replica::ExpectNoTree(node_id from, const std::string &range,
                           const std::string &path, const std::string &why)
{
    const SentMessages sent = AskTree(from, range, path, std::string(16, 'h'));

    t->Expect(sent.empty(), "the node does not reply to \"tree?\" " + why,
              DescribeSent(sent));
}

void Replica::ExpectTreeOf(const Owners &owners, const MerkleModel &model)
{
    Digest other = {};
    std::deque<MerkleNode> ask = {{}};

    other[15] = 1;
    while (!ask.empty()) {
        const MerkleNode where = ask.front();

        ask.pop_front();
        ExpectTree(owners, where, other, model.Describe(where));
        if (model.Describe(where)[0] == 'N')
            for (const MerkleNode &child : ChildrenOf(where))
                ask.push_back(child);
    }
}

SentMessages Replica::AntiEntropyMessages(const SentMessages &sent)
{
    SentMessages compared;

    for (const auto &[to, message] : sent)
        if (message.kind == MESSAGE_ASK_TREE ||
            message.kind == MESSAGE_ASK_VERSIONS ||
            message.kind == MESSAGE_MERGE)
            compared.push_back({to, message});
    return compared;
}

SentMessages Replica::RunRound()
{
    return AntiEntropyMessages(node.Wait(setup.sync_ms));
}

OwnedMessage Replica::ExpectTreeRequest(const SentMessages &sent, node_id to,
                                        const Owners &owners,
                                        const MerkleNode &where,
                                        const Digest &hash,
                                        const std::string &when)
{
    const std::string rule = when + ", node " + std::to_string(self) +
                             " sends node " + std::to_string(to) +
                             " a \"tree?\" for the range of nodes " +
                             ShowOwners(owners) + ", " + Show(where) +
                             ", and sends no other request";

    t->Expect(sent.size() == 1 && sent[0].first == to &&
                  sent[0].second.kind == MESSAGE_ASK_TREE &&
                  sent[0].second.range == RangeName(owners) &&
                  sent[0].second.path == PathBytes(where),
              rule, DescribeSent(sent));
    t->Expect(sent[0].second.hash == std::string(hash.begin(), hash.end()),
              "the \"tree?\" carries the result of merkle_hash for " +
                  Show(where) + " in the sender's tree of that range",
              "a different hash of " +
                  std::to_string(sent[0].second.hash.size()) + " bytes");
    t->Expect(sent[0].second.operation >> 63 != 0,
              "the operation number has its highest bit set",
              std::to_string(sent[0].second.operation));
    return sent[0].second;
}

void Replica::ExpectNothing(const SentMessages &sent, const std::string &when)
{
    t->Expect(sent.empty(), "no anti-entropy message is sent " + when,
              DescribeSent(sent));
}

SentMessages Replica::Answer(node_id from, const OwnedMessage &asked,
                             const std::string &tree)
{
    OwnedMessage answer;

    answer.kind = MESSAGE_TREE;
    answer.operation = asked.operation;
    answer.range = asked.range;
    answer.path = asked.path;
    answer.tree = tree;
    return AntiEntropyMessages(node.Tell(from, answer));
}

Replica::Traffic Replica::ActAsPeer(node_id peer,
                                    std::map<std::string, std::string> *theirs,
                                    SentMessages sent)
{
    Trees trees;

    return ActAsPeer(peer, theirs, std::move(sent), &trees);
}

Replica::Traffic Replica::ActAsPeer(node_id peer,
                                    std::map<std::string, std::string> *theirs,
                                    SentMessages sent, Trees *trees)
{
    // A generous limit: many times the number of messages needed to request
    // every key individually.
    const uint64_t max_messages =
        1000 + 64 * (theirs->size() + node.Stored().size());
    Traffic traffic;
    size_t outstanding = 0;

    while (!sent.empty()) {
        t->Expect(traffic.trees + traffic.versions + traffic.merges +
                          sent.size() <
                      max_messages,
                  "the comparison terminates",
                  "after " + std::to_string(traffic.trees) + " \"tree?\" and " +
                      std::to_string(traffic.versions) +
                      " \"versions?\" requests, the node is still sending: " +
                      DescribeSent(sent));
        const auto [to, message] = sent.front();
        OwnedMessage answer;
        SentMessages more;

        sent.erase(sent.begin());
        t->Expect(to == peer, "a comparison involves only one peer",
                  DescribeSent({{to, message}}));
        traffic.wire += BytesOf(message).size();
        answer.operation = message.operation;
        answer.key = message.key;
        if (message.kind == MESSAGE_ASK_TREE) {
            Owners owners;
            MerkleNode where;

            for (size_t at = 0; at + 4 <= message.range.size(); at += 4)
                owners.push_back(static_cast<uint8_t>(message.range[at + 3]));
            where.depth = static_cast<uint32_t>(message.path.size());
            for (size_t i = 0; i < message.path.size() && i < 32; i++)
                where.path[i / 2] |= static_cast<uint8_t>(
                    (message.path[i] & 15) << (i % 2 == 0 ? 4 : 0));
            if (trees->count(owners) == 0)
                (*trees)[owners] = TreeOf(setup, owners, *theirs);
            const MerkleModel &tree = (*trees)[owners];
            const Digest hash = tree.Hash(where);
            answer.kind = MESSAGE_TREE;
            answer.range = message.range;
            answer.path = message.path;
            if (message.hash != std::string(hash.begin(), hash.end()))
                answer.tree = tree.Describe(where);
            traffic.trees++;
            traffic.bytes += message.range.size() + message.path.size() +
                             message.hash.size() + answer.range.size() +
                             answer.path.size() + answer.tree.size();
            traffic.wire += BytesOf(answer).size();
            more = AntiEntropyMessages(node.Tell(peer, answer));
        } else if (message.kind == MESSAGE_ASK_VERSIONS) {
            const auto found = theirs->find(message.key);

            answer.kind = MESSAGE_VERSIONS;
            if (found != theirs->end())
                answer.versions = found->second;
            traffic.versions++;
            traffic.keys.insert(message.key);
            traffic.wire += BytesOf(answer).size();
            outstanding--;
            more = AntiEntropyMessages(node.Tell(peer, answer));
        } else {
            const auto found = theirs->find(message.key);

            (*theirs)[message.key] =
                found == theirs->end()
                    ? message.versions
                    : MergedSets(*t, found->second, message.versions);
            for (auto &[owners, tree] : *trees)
                if (owners == OwnersOf(setup, message.key))
                    tree.Put(message.key, (*theirs)[message.key]);
            traffic.merges++;
        }
        for (const auto &one : more)
            outstanding += one.second.kind == MESSAGE_ASK_VERSIONS;
        t->Expect(outstanding <= 2 * MERKLE_LEAF_MAX,
                  "at most " + std::to_string(2 * MERKLE_LEAF_MAX) +
                      " \"versions?\" requests are outstanding at a time",
                  std::to_string(outstanding));
        sent.insert(sent.end(), more.begin(), more.end());
    }
    return traffic;
}

Replica::Traffic Replica::ActAsRequester(const Owners &owners,
                                         const MerkleModel &tree)
{
    const node_id from = owners[0] == self ? owners[1] : owners[0];
    std::deque<MerkleNode> ask = {{}};
    Traffic traffic;

    while (!ask.empty()) {
        const MerkleNode where = ask.front();
        const Digest hash = tree.Hash(where);
        const SentMessages sent =
            AskTree(from, RangeName(owners), PathBytes(where),
                    std::string(hash.begin(), hash.end()), &traffic.wire);
        MerkleDifference difference;

        ask.pop_front();
        traffic.trees++;
        t->Expect(sent.size() == 1 && sent[0].first == from &&
                      sent[0].second.kind == MESSAGE_TREE,
                  "the node replies with \"tree\" to a \"tree?\" for " +
                      Show(where),
                  DescribeSent(sent));
        const std::string &bytes = sent[0].second.tree;
        traffic.wire += BytesOf(sent[0].second).size();
        if (bytes.empty())
            continue;
        t->Expect(tree.Compare(where, bytes, &difference) == DYN_OK,
                  "the reply is a valid description of " + Show(where),
                  ShowDescription(bytes));
        ask.insert(ask.end(), difference.nodes.begin(), difference.nodes.end());
        traffic.keys.insert(difference.keys.begin(), difference.keys.end());
    }
    return traffic;
}

ByteBudget BudgetOf(size_t n, uint64_t count, uint64_t differ, size_t key_size,
                    size_t set_size)
{
    OwnedMessage ask, tree, leaf, ask_key, key;
    ByteBudget budget;
    uint64_t subtrees = 1; // number of subtrees at the current depth

    ask.kind = MESSAGE_ASK_TREE;
    tree.kind = leaf.kind = MESSAGE_TREE;
    ask_key.kind = MESSAGE_ASK_VERSIONS;
    key.kind = MESSAGE_MERGE; // a "versions" message has the same fields
    for (OwnedMessage *message : {&ask, &tree, &leaf, &ask_key, &key}) {
        message->operation = UINT64_MAX;
        message->range.resize(4 * n);
        message->key.resize(key_size);
    }
    ask.hash.resize(16);
    tree.tree.resize(1 + 16 * 16);
    leaf.tree.resize(3 + MERKLE_LEAF_MAX * (2 + key_size + 16));
    key.versions.resize(set_size);
    // At each depth, at most `differ` subtrees differ, and each is requested
    // once. Positions are uniformly distributed hashes, so at the first depth
    // with as many subtrees as keys, assume that no subtree has more than
    // MERKLE_LEAF_MAX keys.
    for (bool deepest = false; !deepest; subtrees *= 16) {
        deepest = subtrees >= count;
        budget.trees += std::min(subtrees, differ) *
                        (BytesOf(ask).size() + BytesOf(tree).size());
        ask.path += '\0';
        tree.path = leaf.path = ask.path;
    }
    // Each path ends at a leaf, whose description may be longer than 16 hashes.
    budget.trees += differ * BytesOf(leaf).size();
    // Each key needs a request, a reply and a "merge".
    budget.versions =
        differ * (BytesOf(ask_key).size() + 2 * BytesOf(key).size());
    // Identical trees still need one request and one reply.
    if (differ == 0)
        budget.trees = BytesOf(ask).size() + BytesOf(tree).size();
    return budget;
}

} // namespace judge

// antientropy_model.h: test fixture that runs anti-entropy against a single
// node and checks the messages that the node sends.
#pragma once

#include "harness/world/single_node.h"
#include "lab4-failure/merkle_model.h"
#include "lab4-failure/store_model.h"

extern "C" {
#include "dynamo/antientropy.h"
}

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

// The IDs of a range's owners, in ascending order.
using Owners = std::vector<node_id>;

// OwnersOf returns the owners of a key's range. RangeName returns the name of
// the range that has the given owners.
Owners OwnersOf(const Setup &setup, const std::string &key);
std::string RangeName(const Owners &owners);
// Formats a list of owners, such as "1, 2 and 5".
std::string ShowOwners(const Owners &owners);
// Encodes the path of a subtree for use in a message.
std::string PathBytes(const MerkleNode &node);

// A single node under test. The test plays the role of all of its peers.
// `setup` should come from SyncedStoreOf.
class Replica
{
  public:
    Replica(Trial &trial, const Setup &setup, node_id self,
            Entries stored = {});

    // Returns `count` keys in the range that has these owners.
    std::vector<std::string> KeysOf(const Owners &owners, size_t count) const;
    // Sends the node a "merge", as another replica would.
    void Merge(const std::string &key, const std::string &set);
    // Sends the node `count` keys, numbered from `first`. Key ManyKey(i) gets
    // the set SetNumber(i). The node must not hold any of these keys yet.
    void MergeMany(uint64_t first, uint64_t count);
    // Returns the set that the node reports in reply to "versions?".
    std::string Held(const std::string &key);

    // ---- Requests to the node ----

    // Sends the node a "tree?" and returns all messages that it sends in
    // response. Adds the size of the request to *bytes.
    SentMessages AskTree(node_id from, const std::string &range,
                         const std::string &path, const std::string &hash,
                         uint64_t *bytes = nullptr);
    // Checks that the node replies to a "tree?" with exactly the description
    // `tree`, which may be empty.
    void ExpectTree(const Owners &owners, const MerkleNode &node,
                    const Digest &hash, const std::string &tree);
    void ExpectNoTree(node_id from, const std::string &range,
                      const std::string &path, const std::string &why);
    // Checks the node's entire tree for a range against `model`.
    void ExpectTreeOf(const Owners &owners, const MerkleModel &model);

    // ---- Requests from the node ----

    // Advances time by sync_ms and returns the anti-entropy messages that the
    // node sends.
    SentMessages RunRound();
    // Returns the anti-entropy messages among `sent`.
    static SentMessages AntiEntropyMessages(const SentMessages &sent);
    // Checks that `sent` is a single "tree?" to node `to`, and returns that
    // message.
    OwnedMessage ExpectTreeRequest(const SentMessages &sent, node_id to,
                                   const Owners &owners, const MerkleNode &node,
                                   const Digest &hash, const std::string &when);
    void ExpectNothing(const SentMessages &sent, const std::string &when);
    // Replies to a "tree?" with the description `tree`.
    SentMessages Answer(node_id from, const OwnedMessage &asked,
                        const std::string &tree);
    // Statistics for one comparison.
    struct Traffic {
        uint64_t trees = 0, versions = 0, merges = 0;
        uint64_t bytes = 0; // size of ranges, paths, hashes and descriptions
        uint64_t wire = 0;  // encoded size of all messages in both directions
        std::set<std::string> keys; // the keys that were requested
    };
    using Trees = std::map<Owners, MerkleModel>;
    // Acts as the node's peer, using *holds as the peer's data. Replies to
    // `sent` and to all later requests until the node stops sending. *trees
    // caches the peer's trees, which are built on demand and kept up to date.
    Traffic ActAsPeer(node_id peer, std::map<std::string, std::string> *holds,
                      SentMessages sent, Trees *trees);
    Traffic ActAsPeer(node_id peer, std::map<std::string, std::string> *holds,
                      SentMessages sent);
    // Acts as a peer that has the given tree for a range. Requests subtrees
    // from the node until all differing keys are found.
    Traffic ActAsRequester(const Owners &owners, const MerkleModel &tree);

    Trial *t;
    Setup setup;
    node_id self;
    SingleNode node;
    // The sets that the test has sent to the node, indexed by key.
    std::map<std::string, std::string> holds;

  private:
    uint64_t asked_ = 0;
};

// Builds the model tree for the keys in `holds` that belong to a range.
MerkleModel TreeOf(const Setup &setup, const Owners &owners,
                   const std::map<std::string, std::string> &holds);

// An upper bound on the encoded bytes that two replicas may exchange. BudgetOf
// computes it for a range with n owners and `count` keys, of which `differ`
// keys differ. Keys have at most `key_size` bytes, and sets at most `set_size`
// bytes.
struct ByteBudget {
    uint64_t trees = 0;    // requests and replies for subtrees
    uint64_t versions = 0; // requests and replies for keys
};
ByteBudget BudgetOf(size_t n, uint64_t count, uint64_t differ, size_t key_size,
                    size_t set_size);

// Returns a distinct single-version set for each number.
std::string SetNumber(uint64_t number);
// Merges two sets. In each set, a version may supersede only the earlier
// versions of its own actor.
std::string MergedSets(Trial &t, const std::string &a, const std::string &b);

} // namespace judge

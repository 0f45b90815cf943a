// merkle_model.h: reference model for merkle.h.
#pragma once

#include "judge/support/bytes.h"
#include "lab4-failure/student_merkle.h"

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

class MerkleModel
{
  public:
    void Put(const std::string &key, const std::string &stored);
    // Inserts the same keys and values as the host's merkle_put_many.
    void PutMany(uint64_t first, uint64_t count, uint64_t revision);
    int Remove(const std::string &key);
    size_t Count() const
    {
        return keys_.size();
    }
    Digest Hash(const MerkleNode &node) const;
    std::string Describe(const MerkleNode &node) const;
    int Compare(const MerkleNode &node, const std::string &description,
                MerkleDifference *difference) const;

  private:
    struct Key {
        std::string key;
        Digest stored;
    };
    // The same order as std::less, without a call to memcmp.
    struct ByPosition {
        bool operator()(const Digest &a, const Digest &b) const
        {
            size_t i = 0;

            while (i + 1 < a.size() && a[i] == b[i])
                i++;
            return a[i] < b[i];
        }
    };
    using Keys = std::map<Digest, Key, ByPosition>;
    Keys keys_;
    // Cached hashes of inner nodes. Every update clears the cache.
    mutable std::map<std::pair<uint32_t, Digest>, Digest> known_;

    // Returns the half-open range of the keys in a subtree.
    std::pair<Keys::const_iterator, Keys::const_iterator>
    Below(const MerkleNode &node) const;
    // Returns the number of keys in the range, but stops counting at `limit`.
    static size_t CountUpTo(Keys::const_iterator from, Keys::const_iterator to,
                            size_t limit);
};

// Returns the 16 subtrees that are one hex digit deeper than `node`.
std::vector<MerkleNode> ChildrenOf(const MerkleNode &node);
// Returns the subtree at the given depth that contains `key`.
MerkleNode NodeOfKey(const std::string &key, uint32_t depth);

// Returns `count` keys whose positions share their first `depth` hex digits.
std::vector<std::string> KeysWithCommonPrefix(size_t count, uint32_t depth);

// These functions return the key (such as "key-17") and the value that
// merkle_put_many generates for `number`.
std::string ManyKey(uint64_t number);
std::string ManyStored(uint64_t number, uint64_t revision);

// Checks that a call has failed. Any error code is accepted.
void ExpectMerkleError(Trial &t, int code, const std::string &call);

// Applies each call to both the student's tree and the model.
struct MerkleTwin {
    explicit MerkleTwin(Trial &trial) : t(&trial), tree(trial)
    {
    }
    void Put(const std::string &key, const std::string &stored);
    void PutMany(uint64_t first, uint64_t count, uint64_t revision);
    void Remove(const std::string &key);
    // Checks merkle_hash against the model. `what` names the subtree in the
    // failure message.
    void ExpectHash(const MerkleNode &node, const std::string &what);
    void ExpectRoot(const std::string &when);
    // Checks merkle_describe against the model and returns the description.
    std::string ExpectDescription(const MerkleNode &node);
    MerkleDifference ExpectDifference(const MerkleNode &node,
                                      const std::string &description);

    Trial *t;
    StudentMerkle tree;
    MerkleModel model;
};

// The result of a top-down comparison of two trees. In ExchangeAll, the peer
// describes each requested subtree, and `ours` compares that description with
// its own subtree.
struct Exchange {
    std::vector<std::string> keys; // the keys that differ
    uint64_t bytes = 0;            // total size of all descriptions
    uint64_t descriptions = 0;
};
Exchange
ExchangeAll(const std::function<std::string(const MerkleNode &)> &describe,
            MerkleTwin *ours);

// Builds two trees of `count` keys that differ in `differ` keys. Checks that an
// exchange finds those keys within a byte budget proportional to `differ`.
void ExpectCheapExchange(Trial &t, uint64_t count, uint64_t differ);

} // namespace judge

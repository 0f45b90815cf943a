// student_merkle.h: test-side proxy for merkle.h. The student's code runs in
// the host process.
#pragma once

#include "judge/api/student_object.h"
#include "judge/support/bytes.h"

extern "C" {
#include "dynamo/merkle.h"
}

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

struct MerkleNode {
    uint32_t depth = 0;
    Digest path = {};

    bool operator==(const MerkleNode &) const = default;
};

struct MerkleDifference {
    std::vector<MerkleNode> nodes;
    std::vector<std::string> keys;
};

std::string Brief(const Digest &digest); // "00ff12ab...", or "0"
// Formats a description, such as "'L' and 1 key 'tea' 1ffd9e75..." or "'N' and
// the hashes ...". An invalid description is shown as raw bytes.
std::string ShowDescription(const std::string &bytes);
std::string Show(const Digest &digest);   // "00ff...", or "16 zero bytes"
std::string Show(const MerkleNode &node); // "the whole tree", "subtree 3f0"
std::string Show(const MerkleDifference &difference);

class StudentMerkle : public StudentObject
{
  public:
    // Calls merkle_open and fails the test unless it succeeds.
    explicit StudentMerkle(Trial &t);
    // Calls merkle_open and returns its result code.
    static int Open(Trial &t);

    int Put(const std::string &key, const std::string &stored);
    // Calls merkle_put for `count` keys. Stops at the first error and returns
    // it.
    int PutMany(uint64_t first, uint64_t count, uint64_t revision);
    int Remove(const std::string &key);
    uint64_t Count() const;
    // Sets *hash only if the call succeeds.
    int Hash(const MerkleNode &node, Digest *hash) const;
    // Like Hash, but does not check the result or record a step in the failure
    // report.
    Digest QuietHash(const MerkleNode &node) const;
    Encoded Describe(const MerkleNode &node, uint64_t capacity) const;
    int Compare(const MerkleNode &node, const std::string &description,
                MerkleDifference *difference) const;

  private:
    StudentMerkle(Trial &t, Unopened) : StudentObject(t, "tree", "merkle")
    {
    }
};

// Returns the number of times that the student's code has called md5.
uint64_t Md5Calls(Trial &t);

void ExpectMerkleNullsRefused(Trial &t);

} // namespace judge

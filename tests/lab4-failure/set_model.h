// set_model.h: builds, decodes and compares encoded sets of versions (dvv.h).
#pragma once

#include "judge/api/graded_test.h"
#include "judge/support/contract.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

struct DottedValue {
    node_id name;
    uint64_t counter;
    std::string value;
};

// Encodes a set (dvv.h) whose clock covers these versions, and the first dot of
// each actor in `superseded`. The versions must be in ascending order.
std::string SetOf(const std::vector<DottedValue> &versions,
                  const std::vector<node_id> &superseded = {});
// Decodes the versions of a set. Returns nullopt if the encoding is truncated.
std::optional<std::vector<DottedValue>> ReadSet(const std::string &set);
// Decodes the versions of a set that the student's code encoded. Fails the test
// if the encoding is truncated.
std::vector<DottedValue> VersionsOf(Trial &t, const std::string &set);
// Returns the actors in the clock of a valid encoded set.
std::vector<node_id> ActorsOf(const std::string &set);
// Returns whether a set is zero bytes or an encoded empty set.
bool IsEmptySet(const std::string &set);
// Returns whether an encoded set has a version with this value.
bool HasValue(const std::string &set, const std::string &value);
// Checks that two encoded sets are equal. `what` names the set in the failure
// message, which shows both sets in decoded form.
void ExpectSet(Trial &t, const std::string &seen, const std::string &expected,
               const std::string &what);

// Returns three sets that a careless hash would confuse. They have the same
// size, values and first few hundred bytes. The last two are concurrent updates
// of the first, and their counters have the same sum.
std::vector<std::string> SimilarSets();

// A set in which each actor has written at most once. That is enough to have
// siblings and superseded versions, and it makes merging trivial.
class SetModel
{
  public:
    // Returns a random non-empty set of the versions of a few other actors. It
    // may also cover the dot of `actor`.
    static SetModel Draw(Trial &t, std::optional<node_id> actor = {});
    // Returns the set that holds only the version of `actor`.
    static SetModel Of(node_id actor);

    void Merge(const SetModel &other);
    bool Covers(node_id actor) const
    {
        return is_live_.contains(actor);
    }
    const std::string &Bytes() const // zero bytes for the empty set
    {
        return bytes_;
    }

  private:
    void Encode();

    std::string bytes_;
    std::map<node_id, bool> is_live_; // false if the version is superseded
};

} // namespace judge

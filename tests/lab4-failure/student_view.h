// student_view.h: test-side proxy for view.h. The student's code runs in the
// host process.
#pragma once

#include "judge/api/student_object.h"
#include "judge/support/bytes.h"

extern "C" {
#include "dynamo/view.h"
}

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Mirrors struct view_change and adds comparison operators.
struct Change {
    uint64_t stamp = 0;
    node_id by = 0, node = 0;
    uint32_t kind = 0, weight = 0;

    auto operator<=>(const Change &) const = default;
};

using Changes = std::vector<Change>;

std::string Show(const Change &change);   // "3 by 1: 5 joins, weight 2"
std::string Show(const Changes &changes); // "[1 by 2: 7 leaves; ...]"

// The observable state of a ring, for any strategy.
struct SeenRing {
    std::vector<node_id> members;
    // The first node at each of several evenly spaced positions on the ring.
    std::vector<node_id> places;
    std::string encoding; // only for strategy 3
};

class StudentView : public StudentObject
{
  public:
    // Calls view_open and fails the test unless it succeeds.
    explicit StudentView(Trial &t);
    static int Open(Trial &t); // Calls view_open and returns its result code.
    // Calls view_decode and returns its result code. Sets *view only on
    // success.
    static int Decode(Trial &t, const std::string &bytes,
                      std::optional<StudentView> *view);

    int Join(node_id by, node_id node, uint32_t weight);
    int Leave(node_id by, node_id node);
    int Merge(const StudentView &from);
    // These methods return the total count and store at most `capacity`
    // entries.
    uint64_t ListChanges(uint64_t capacity, Changes *changes) const;
    uint64_t ListMembers(uint64_t capacity, std::vector<node_id> *nodes) const;
    // These methods return all entries, sorting the members. `count` is the
    // expected number of entries.
    Changes AllChanges(size_t count) const;
    std::vector<node_id> AllMembers(size_t count) const;

    Encoded Encode(uint64_t capacity) const
    {
        return EncodeInto(capacity);
    }
    std::string Bytes() const; // encodes into a buffer that is large enough
    int Hash(std::string *hash) const;
    // Stores the number of allocations that view_ring attempted in
    // *allocations, unless that pointer is null.
    int Ring(const ring_config &config, SeenRing *placement,
             uint64_t *allocations = nullptr) const;

  private:
    StudentView(Trial &t, Unopened) : StudentObject(t, "view", "view")
    {
    }
};

// Builds a ring by calling ring_join and ring_leave for these changes, in
// order.
SeenRing RingOf(Trial &t, const ring_config &config, const Changes &changes);

void ExpectViewNullsRefused(Trial &t);

} // namespace judge

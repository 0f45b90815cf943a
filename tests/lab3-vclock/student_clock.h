// student_clock.h: test-side proxy for vclock.h. The student's code runs in the
// host process.
#pragma once

#include "judge/api/graded_test.h"
#include "judge/api/student_object.h"
#include "judge/support/contract.h"

extern "C" {
#include "dynamo/vclock.h"
}

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// The model of a clock maps each node to a counter and a timestamp.
struct Stamp {
    uint64_t counter = 0, time_ms = 0;

    bool operator==(const Stamp &) const = default;
};
using Clock = std::map<node_id, Stamp>;

std::string Show(const Clock &clock); // "<1:2 @1000, 3:1 @0>"
std::string ShowOrder(int order);     // "VCLOCK_BEFORE" or an error name

// Parses clock entries from the host's reply, without checking that they form a
// valid clock.
std::vector<vclock_pair> AnswerPairs(Trial &t, const nlohmann::json &answer,
                                     size_t index);
std::string ShowPairs(const std::vector<vclock_pair> &pairs);
// Converts entries to a Clock. Fails the test unless the node IDs are strictly
// ascending.
Clock ClockOf(Trial &t, const std::vector<vclock_pair> &pairs);

class StudentClock : public StudentObject
{
  public:
    // Calls vclock_open and then vclock_raise for each entry. All calls must
    // succeed.
    explicit StudentClock(Trial &t, const Clock &clock = {});
    // Calls vclock_copy, which must succeed.
    StudentClock Copy() const;
    int Copy(std::optional<StudentClock> *copy) const; // returns the error code
    // Calls vclock_decode and returns its error code. Sets *clock on success.
    static int Decode(Trial &t, const std::string &bytes,
                      std::optional<StudentClock> *clock);

    int Raise(node_id node, uint64_t counter, uint64_t time_ms);
    int Increment(node_id node, uint64_t time_ms);
    uint64_t Counter(node_id node) const;
    uint64_t Pairs(size_t capacity, std::vector<vclock_pair> *pairs) const;
    // Returns all entries, and checks that they are in ascending order.
    Clock All() const;
    int Compare(const StudentClock &other) const;
    int Merge(const StudentClock &from);
    int Truncate(uint64_t most);
    Encoded Encode(std::optional<uint64_t> capacity) const
    {
        return EncodeInto(capacity);
    }
    using StudentObject::Bytes; // fails the test if encoding fails

  private:
    friend class StudentSiblings;
    friend class StudentDvv;
    StudentClock(Trial &t, Unopened) : StudentObject(t, "clock", "vclock")
    {
    }
};

// Calls `function`, which is either vclock_false_conflict or vclock_lost_write,
// and returns its error code.
int StudentHistory(Trial &t, const std::string &function, uint64_t most,
                   vclock_history *history);

void ExpectClockNullsRefused(Trial &t);
void ExpectTruncationNullsRefused(Trial &t);

// Calls vclock_close(NULL), which provided code relies on.
void CloseNullClock(Trial &t);

} // namespace judge

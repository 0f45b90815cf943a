// student_clock.h: vclock.h as a test sees it, with the student's code far away.
#pragma once

#include "harness/api/graded_test.h"
#include "harness/api/student_object.h"
#include "harness/base/contract.h"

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

// A clock as the contract defines it: counters and times by node.
struct Stamp {
    uint64_t counter = 0, time_ms = 0;

    bool operator==(const Stamp &other) const
    {
        return counter == other.counter && time_ms == other.time_ms;
    }
};
using Clock = std::map<node_id, Stamp>;

std::string Show(const Clock &clock); // "<1:2 @1000, 3:1 @0>"
std::string ShowOrder(int order);     // "VCLOCK_BEFORE", or an error's name

// Pairs as a host answers them: nothing says yet that they are a clock.
std::vector<vclock_pair> AnswerPairs(Trial &t, const nlohmann::json &answer,
                                     size_t index);
std::string ShowPairs(const std::vector<vclock_pair> &pairs);
Clock ClockOf(Trial &t, const std::vector<vclock_pair> &pairs); // must ascend

class StudentClock : public StudentThing
{
  public:
    // vclock_open, which must succeed; then vclock_raise for each pair.
    explicit StudentClock(Trial &t, const Clock &clock = {});
    // vclock_copy, which must succeed.
    StudentClock Copy() const;
    // vclock_decode: the code; *clock is set if it is DYN_OK.
    static int Decode(Trial &t, const std::string &bytes,
                      std::optional<StudentClock> *clock);

    int Raise(node_id node, uint64_t counter, uint64_t time_ms);
    int Increment(node_id node, uint64_t time_ms);
    uint64_t Counter(node_id node) const;
    uint64_t Pairs(size_t capacity, std::vector<vclock_pair> *pairs) const;
    // All pairs, which must ascend.
    Clock All() const;
    int Compare(const StudentClock &other) const;
    int Merge(const StudentClock &from);
    int Truncate(uint64_t most);
    Encoded Encode(std::optional<uint64_t> capacity) const
    {
        return EncodeInto(capacity);
    }
    std::string Bytes() const; // which must be had

  private:
    friend class StudentSiblings;
    friend class StudentDvv;
    struct Unmade {
    };
    StudentClock(Trial &t, Unmade) : StudentThing(t, "clock", "vclock")
    {
    }
};

// vclock_false_conflict and vclock_lost_write.
int StudentHistory(Trial &t, const std::string &function, uint64_t most,
                   vclock_history *history);

void ExpectClockNullsRefused(Trial &t);
void ExpectTruncationNullsRefused(Trial &t);

} // namespace judge

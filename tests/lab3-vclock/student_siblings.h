// student_siblings.h: test-side proxy for siblings.h. The student's code runs
// in the host process.
#pragma once

#include "lab3-vclock/student_clock.h"

extern "C" {
#include "dynamo/siblings.h"
}

#include <optional>
#include <string>
#include <vector>

namespace judge
{

// A version that is identified by its vector clock.
struct ClockedVersion {
    Clock clock;
    std::string value;
};

class StudentSiblings : public StudentObject
{
  public:
    explicit StudentSiblings(Trial &t);
    static int Decode(Trial &t, const std::string &bytes,
                      std::optional<StudentSiblings> *set);

    int Add(const StudentClock &clock, const std::string &value);
    int Merge(const StudentSiblings &from);
    uint64_t Count() const;
    int At(uint64_t index, ClockedVersion *version) const;
    // Returns all versions, using siblings_count and siblings_at.
    std::vector<ClockedVersion> All() const;
    StudentClock Context() const; // fails the test on error
    int Context(std::optional<StudentClock> *context) const;
    int Put(const StudentClock &context, node_id node, uint64_t time_ms,
            const std::string &value, uint64_t most);
    Encoded Encode(std::optional<uint64_t> capacity) const
    {
        return EncodeInto(capacity);
    }
    using StudentObject::Bytes;

  private:
    StudentSiblings(Trial &t, Unopened) : StudentObject(t, "set", "siblings")
    {
    }
};

void ExpectSiblingsNullsRefused(Trial &t);

} // namespace judge

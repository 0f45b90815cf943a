// student_dvv.h: test-side proxy for dvv.h. The student's code runs in the host
// process.
#pragma once

#include "lab3-vclock/student_clock.h"

extern "C" {
#include "dynamo/dvv.h"
}

#include <map>
#include <optional>
#include <string>
#include <utility>

namespace judge
{

using Dot = std::pair<node_id, uint64_t>;
std::string Show(const Dot &dot); // "(1, 2)"

class StudentDvv : public StudentObject
{
  public:
    explicit StudentDvv(Trial &t);
    static int Decode(Trial &t, const std::string &bytes,
                      std::optional<StudentDvv> *set);

    int Put(const StudentClock &context, node_id node, uint64_t time_ms,
            const std::string &value);
    int Merge(const StudentDvv &from);
    uint64_t Count() const;
    int At(uint64_t index, Dot *dot, std::string *value) const;
    // Returns all versions, using dvv_count and dvv_at. Fails the test if a dot
    // appears twice.
    std::map<Dot, std::string> All() const;
    StudentClock Context() const;
    int Context(std::optional<StudentClock> *context) const;
    Encoded Encode(std::optional<uint64_t> capacity) const
    {
        return EncodeInto(capacity);
    }
    using StudentObject::Bytes;

  private:
    StudentDvv(Trial &t, Unopened) : StudentObject(t, "dotted set", "dvv")
    {
    }
};

void ExpectDvvNullsRefused(Trial &t);

} // namespace judge

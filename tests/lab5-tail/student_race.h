// student_race.h: race.h as a test sees it, with the student's code far away.
#pragma once

#include "harness/api/student_object.h"

extern "C" {
#include "dynamo/race.h"
}

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

class StudentRace : public StudentThing
{
  public:
    // The nodes that a client asks at a moment, and when it wants to ask again.
    struct Requests {
        struct Ask {
            uint64_t get;
            uint32_t node;
        };
        std::vector<Ask> asks; // nothing in them is to be believed
        std::optional<uint64_t> next_us;
    };

    // race_open, which must succeed.
    StudentRace(Trial &t, uint32_t nodes);

    // Something happens; then race_ask until there is no node to ask, and race_next.
    Requests Begin(uint64_t now_us, uint64_t get,
                   const std::vector<uint32_t> &nodes);
    Requests Answered(uint64_t now_us, uint64_t get, uint32_t node);
    Requests TimePasses(uint64_t now_us);

    // race_close(NULL), which does nothing.
    static void CloseNull(Trial &t);

  private:
    Requests Tell(const std::string &text, int what, uint64_t now_us,
                  uint64_t get, const std::vector<uint32_t> &nodes);
};

} // namespace judge

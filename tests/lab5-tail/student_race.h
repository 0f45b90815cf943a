// student_race.h: test-side proxy for race.h. The student's code runs in the
// host process.
#pragma once

#include "judge/api/student_object.h"

extern "C" {
#include "dynamo/race.h"
}

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

class StudentRace : public StudentObject
{
  public:
    // The requests that the client sends after an event, and the client's next
    // wake-up time.
    struct Requests {
        struct Ask {
            uint64_t get;
            uint32_t node;
        };
        std::vector<Ask> asks; // untrusted; must be validated before use
        std::optional<uint64_t> next_us;
    };

    // Calls race_open and fails the test unless it succeeds.
    StudentRace(Trial &t, uint32_t nodes);

    // Each of these functions reports an event, calls race_ask until it returns
    // no node, and then calls race_next.
    Requests Begin(uint64_t now_us, uint64_t get,
                   const std::vector<uint32_t> &nodes);
    Requests Answered(uint64_t now_us, uint64_t get, uint32_t node);
    Requests TimePasses(uint64_t now_us);

  private:
    Requests Report(const std::string &text, int event, uint64_t now_us,
                    uint64_t get, const std::vector<uint32_t> &nodes);
};

} // namespace judge

// student_detector.h: test-side proxy for detector.h. The student's code runs
// in the host process.
#pragma once

#include "judge/api/student_object.h"

extern "C" {
#include "dynamo/detector.h"
}

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Formats a list of nodes, such as "1, 4" or "no nodes".
std::string ShowNodes(const std::vector<node_id> &nodes);

class StudentDetector : public StudentObject
{
  public:
    // Calls detector_open and fails the test unless it succeeds.
    StudentDetector(Trial &t, const detector_config &config);
    // Calls detector_open and returns its result code. Use this function for
    // calls that are expected to fail.
    static int Refused(Trial &t, const detector_config &config);

    int Asked(node_id node, uint64_t now_ms);
    // Calls detector_asked `count` times. Stops at the first error and returns
    // it.
    int AskedMany(node_id node, uint64_t now_ms, uint64_t count);
    int Heard(node_id node, uint64_t now_ms);
    bool Suspects(node_id node, uint64_t now_ms) const;
    // Sets *nodes only if the call succeeds.
    int Due(uint64_t now_ms, size_t capacity, std::vector<node_id> *nodes);
    // Returns nullopt if no probe is scheduled.
    std::optional<uint64_t> Next() const;

  private:
    StudentDetector(Trial &t, Unopened)
        : StudentObject(t, "detector", "detector")
    {
    }
    int Open(const detector_config &config);
};

void ExpectDetectorNullsRefused(Trial &t);

} // namespace judge

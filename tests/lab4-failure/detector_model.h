// detector_model.h: checks a student's detector against the limits in
// detector.h.
#pragma once

#include "lab4-failure/student_detector.h"

#include <map>
#include <vector>

namespace judge
{

class CheckedDetector
{
  public:
    CheckedDetector(Trial &t, const detector_config &config)
        : student(t, config), t_(t), config_(config)
    {
    }

    void Asked(node_id node, uint64_t now_ms);
    // Records `count` more requests to a node that already has an outstanding
    // request.
    void AskedAgain(node_id node, uint64_t now_ms, uint64_t count);
    void Heard(node_id node, uint64_t now_ms);
    // Checks detector_suspects for each of `nodes`, and detector_next.
    void Check(const std::vector<node_id> &nodes, uint64_t now_ms);
    // Calls detector_due until it has listed every node that is due.
    void Due(uint64_t now_ms, size_t capacity = 8);
    // Calls Due when detector_next asks for it, and returns the last such time.
    uint64_t Probe(int times, uint64_t now_ms);

    StudentDetector student;

  private:
    struct Outage {
        uint64_t asked_ms;
        uint64_t suspected_ms; // the latest possible start of the suspicion
        uint64_t probed_ms = 0;
        double excess = 0; // a leaky bucket that counts the recent probes
    };
    uint64_t ProbeDeadline(const Outage &outage) const;
    void RecordProbe(node_id node, uint64_t now_ms);

    Trial &t_;
    detector_config config_;
    std::map<node_id, Outage> outages_;
};

} // namespace judge

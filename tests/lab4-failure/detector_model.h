// detector_model.h: reference model for detector.h.
#pragma once

#include "lab4-failure/student_detector.h"

#include <map>
#include <optional>
#include <set>
#include <vector>

namespace judge
{

// Models the permitted behaviour of a detector. Where detector.h allows a
// choice (an adaptive timeout), the model adopts the student's choice and
// requires later results to be consistent with it.
class DetectorModel
{
  public:
    explicit DetectorModel(const detector_config &config) : config_(config)
    {
    }

    void Asked(node_id node, uint64_t now_ms);
    void Heard(node_id node, uint64_t now_ms);
    // Each of these functions returns the student's result, `seen`, if
    // detector.h permits that result. Otherwise it returns a correct result.
    bool Suspects(node_id node, uint64_t now_ms, bool seen);
    std::vector<node_id> Due(uint64_t now_ms, size_t capacity,
                             const std::vector<node_id> &seen);
    std::optional<uint64_t> Next(std::optional<uint64_t> seen);
    // Returns the time of the node's next probe. The node must have an
    // outstanding request, and none of its earlier replies may have been slow
    // enough to permit an adaptive timeout.
    uint64_t ProbeOf(node_id node) const
    {
        return pending_.at(node).first_ms;
    }

  private:
    struct PendingRequest {
        uint64_t asked_ms;
        uint64_t first_ms, last_ms; // bounds on the time of the next probe
        int probes;                 // number of probes so far
    };
    // Returns the time at which a suspicion begins, given the time of its first
    // probe.
    uint64_t SuspicionOf(uint64_t probe_ms) const
    {
        return probe_ms - config_.probe_ms;
    }
    detector_config config_;
    std::map<node_id, PendingRequest> pending_;
    std::set<node_id> slow_;
};

// Checks detector_suspects for each of `nodes`, and detector_next, against the
// model.
void ExpectDetector(Trial &t, const StudentDetector &seen,
                    DetectorModel *expected, const std::vector<node_id> &nodes,
                    uint64_t now_ms);

// Checks detector_due against the model. Afterwards, both the detector and the
// model treat the returned nodes as probed.
void ExpectDue(Trial &t, StudentDetector *seen, DetectorModel *expected,
               uint64_t now_ms, size_t capacity);

} // namespace judge

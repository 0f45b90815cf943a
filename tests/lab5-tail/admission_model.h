// admission_model.h: checks the guarantees of admission.h, and simulates a disk
// that foreground and background work share.
#pragma once

#include "lab5-tail/caller_fixture.h"
#include "lab5-tail/histogram_model.h"
#include "lab5-tail/student_admission.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace judge
{

// Calls the student's controller, and checks that each number of slices can be
// reached from the previous one under the rules of admission.h.
class CheckedAdmission
{
  public:
    CheckedAdmission(Trial &t, const admission_config &config)
        : seen(t, config), call(t), t_(t), config_(config), max_(config.most)
    {
    }
    void Note(uint64_t now_us, uint64_t us);
    // Returns whether a slice may start.
    bool Take(uint64_t now_us);
    // Calls admission_take until no slices are left.
    void TakeAll(uint64_t now_us);
    uint32_t Slices(uint64_t now_us);

    StudentAdmission seen;
    Caller call;

  private:
    uint64_t PeriodOf(uint64_t now_us) const
    {
        return (now_us - config_.begin_us) / config_.period_us;
    }
    // Returns the latency percentile over the given number of periods before
    // period_, or 0 if they have no requests.
    uint64_t PercentileOfLast(uint64_t periods) const;
    // Moves to the next period, and updates the bounds.
    void Step();

    Trial &t_;
    admission_config config_;
    // These maps are indexed by period.
    std::map<uint64_t, HistogramModel> ended_; // request latencies
    std::map<uint64_t, uint64_t> attempts_;    // calls of Take
    uint64_t period_ = 0;
    uint32_t min_ = 1, max_; // bounds on the slices of period_
    std::string previous_;   // describes the last result, for failure messages
};

// The results of SimulateSharedDisk. The latencies are those of the foreground
// requests.
struct SharedDiskResult : Latencies {
    // finish time of the last slice, or 0 if that slice never started
    uint64_t done_us = 0;
};

struct SharedDiskConfig {
    uint64_t requests, every_us, takes_us; // foreground requests
    uint64_t slices, slice_us;             // background work
    // Number of background tasks. Each task runs one slice at a time.
    size_t tasks;
};

// Simulates a FIFO disk that serves evenly spaced foreground requests along
// with slices of background work. Each task starts its next slice as soon as
// the controller admits it. If `admission` is NULL, every slice is admitted.
SharedDiskResult SimulateSharedDisk(Trial &t, StudentAdmission *admission,
                                    const SharedDiskConfig &disk_config);

} // namespace judge

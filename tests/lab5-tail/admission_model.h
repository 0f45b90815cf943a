// admission_model.h: reference model for admission.h, and a simulation of a
// disk that foreground and background work share.
#pragma once

#include "lab5-tail/histogram_model.h"
#include "lab5-tail/student_admission.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Remembers every request and every period, and evaluates the recurrence in
// admission.h on demand.
class AdmissionModel
{
  public:
    explicit AdmissionModel(const admission_config &config) : config_(config)
    {
    }
    void Note(uint64_t now_us, uint64_t us);
    bool Take(uint64_t now_us);
    uint32_t Slices(uint64_t now_us);
    // Explains the number of slices in the current period, for failure
    // messages.
    std::string Why(uint64_t now_us);

  private:
    uint64_t PeriodOf(uint64_t now_us) const
    {
        return (now_us - config_.begin_us) / config_.period_us;
    }
    // Returns the requests that finished in the window of a period.
    HistogramModel WindowOf(uint64_t period) const;
    // Returns a period's slices if they do not have to be derived from those
    // of the previous period.
    std::optional<uint32_t> Known(uint64_t period) const;
    // Applies AIMD without the starvation limit. The previous period must be
    // known.
    uint32_t Adjusted(uint64_t period) const;
    // Returns whether each of the `patience` previous periods had no slices.
    bool IsStarved(uint64_t period) const;
    uint32_t SlicesOf(uint64_t period);

    admission_config config_;
    // These maps are indexed by period.
    std::map<uint64_t, HistogramModel> ended_; // request latencies
    std::map<uint64_t, uint32_t> slices_ = {{0, 1}};
    std::map<uint64_t, uint64_t> attempts_; // calls of Take
};

// Applies each call to both the student's controller and the model, and
// compares the results.
struct AdmissionTwin {
    AdmissionTwin(Trial &trial, const admission_config &config)
        : t(&trial), seen(trial, config), model(config)
    {
    }
    void Note(uint64_t now_us, uint64_t us);
    // Returns whether a slice may start.
    bool Take(uint64_t now_us);
    // Calls admission_take until no slices are left.
    void TakeAll(uint64_t now_us);
    void Slices(uint64_t now_us);

    Trial *t;
    StudentAdmission seen;
    AdmissionModel model;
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

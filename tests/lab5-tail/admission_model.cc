#include "lab5-tail/admission_model.h"

#include "harness/api/contract_checks.h"

#include <algorithm>
#include <queue>

namespace judge
{

// ---- The model ----

HistogramModel AdmissionModel::WindowOf(uint64_t period) const
{
    HistogramModel all;

    for (const auto &[ended, times] : ended_)
        if (ended < period && ended + config_.window >= period)
            all.Merge(times);
    return all;
}

void AdmissionModel::AdvanceTo(uint64_t period)
{
    while (period_ < period) {
        const uint32_t before = slices_;
        const HistogramModel window = WindowOf(period_ + 1);

        // Skip ahead, because the window stays empty until `period` and the
        // number of slices is already at its maximum.
        if (window.Count() == 0 && slices_ == config_.most) {
            period_ = period;
            taken_ = 0;
            why_ = "no request finished within the window, and the maximum "
                   "number of slices is " +
                   std::to_string(config_.most);
            return;
        }
        period_++;
        taken_ = 0;
        why_ = "period " + std::to_string(period_ - 1) + " had " +
               std::to_string(before) + (before == 1 ? " slice" : " slices");
        if (window.Count() > 0) {
            const uint64_t us = window.Percentile(config_.per_million);

            why_ += ", and the " + ShowShare(config_.per_million) +
                    " quantile of the " + std::to_string(window.Count()) +
                    " requests in the window is " + std::to_string(us) +
                    " us, against a threshold of " +
                    std::to_string(config_.threshold_us) + " us";
            slices_ = us > config_.threshold_us
                          ? before / 2
                          : std::min(config_.most, before + 1);
        } else {
            why_ += ", and no request finished within the window";
            slices_ = std::min(config_.most, before + 1);
        }
        if (slices_ == 0 && starved_periods_ >= config_.patience) {
            slices_ = 1;
            why_ += config_.patience == 0
                        ? "; with `patience` set to 0, every period gets at "
                          "least one slice"
                        : "; the " + std::to_string(config_.patience) +
                              " previous periods had no slices, so the "
                              "starvation limit has been reached";
        }
        starved_periods_ = slices_ == 0 ? starved_periods_ + 1 : 0;
    }
}

void AdmissionModel::Note(uint64_t now_us, uint64_t us)
{
    AdvanceTo(PeriodOf(now_us));
    ended_[period_].Record(us, 1);
}

bool AdmissionModel::Take(uint64_t now_us)
{
    AdvanceTo(PeriodOf(now_us));
    if (taken_ == slices_)
        return false;
    taken_++;
    return true;
}

uint32_t AdmissionModel::Slices(uint64_t now_us)
{
    AdvanceTo(PeriodOf(now_us));
    return slices_;
}

std::string AdmissionModel::Why(uint64_t now_us)
{
    AdvanceTo(PeriodOf(now_us));
    return "in period " + std::to_string(period_) + "; " + why_;
}

// ---- The student's controller and the model together ----

void AdmissionTwin::Note(uint64_t now_us, uint64_t us)
{
    t->ExpectCode(DYN_OK, seen.Note(now_us, us), "admission_note");
    model.Note(now_us, us);
}

bool AdmissionTwin::Take(uint64_t now_us)
{
    const int code = seen.Take(now_us);
    const std::string why = model.Why(now_us);
    const uint32_t slices = model.Slices(now_us);
    const bool right = model.Take(now_us);

    t->Expect(code == (right ? DYN_OK : DYN_ENOENT),
              std::string(right ? "DYN_OK" : "DYN_ENOENT") + ": " +
                  std::to_string(slices) + " slices may start " + why,
              CodeText(code));
    return right;
}

void AdmissionTwin::TakeAll(uint64_t now_us)
{
    while (Take(now_us))
        continue;
}

void AdmissionTwin::Slices(uint64_t now_us)
{
    uint32_t slices = 0;

    t->ExpectCode(DYN_OK, seen.Slices(now_us, &slices), "admission_slices");
    const uint32_t right = model.Slices(now_us);
    t->Expect(slices == right,
              std::to_string(right) + " slices " + model.Why(now_us),
              std::to_string(slices));
}

// ---- A shared disk ----

SharedDiskResult SimulateSharedDisk(Trial &t, StudentAdmission *admission,
                                    const SharedDiskConfig &disk_config)
{
    SharedDiskResult shared;
    uint64_t free_us = 0; // the time at which the disk's queue becomes empty
    uint64_t begun = 0;   // number of slices started
    // The finish time of each task's current slice.
    std::vector<uint64_t> busy_us(disk_config.tasks, 0);
    // The finish time and latency of each foreground request in progress.
    std::queue<std::pair<uint64_t, uint64_t>> ending;

    for (uint64_t i = 0; i < disk_config.requests; i++) {
        const uint64_t now = i * disk_config.every_us;

        while (!ending.empty() && ending.front().first <= now) {
            const auto [at, took] = ending.front();

            ending.pop();
            if (admission != nullptr)
                t.ExpectCode(DYN_OK, admission->Note(now, took),
                             "admission_note");
            shared.latencies_us.push_back(took);
        }
        for (uint64_t &task : busy_us) {
            if (begun == disk_config.slices || task > now)
                continue;
            const int code =
                admission != nullptr ? admission->Take(now) : int{DYN_OK};

            t.Expect(code == DYN_OK || code == DYN_ENOENT,
                     "admission_take returns DYN_OK or DYN_ENOENT",
                     CodeText(code));
            if (code != DYN_OK)
                break;
            free_us = std::max(free_us, now) + disk_config.slice_us;
            task = free_us;
            if (++begun == disk_config.slices)
                shared.done_us = free_us;
        }
        free_us = std::max(free_us, now) + disk_config.takes_us;
        ending.emplace(free_us, free_us - now);
    }
    for (; !ending.empty(); ending.pop())
        shared.latencies_us.push_back(ending.front().second);
    std::sort(shared.latencies_us.begin(), shared.latencies_us.end());
    return shared;
}

} // namespace judge

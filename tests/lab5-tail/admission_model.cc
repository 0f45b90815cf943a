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

std::optional<uint32_t> AdmissionModel::Known(uint64_t period) const
{
    const auto later = ended_.lower_bound(period);
    const uint64_t latest =
        later == ended_.begin() ? 0 : std::prev(later)->first;

    if (const auto found = slices_.find(period); found != slices_.end())
        return found->second;
    // After this many idle periods, the earlier history no longer matters.
    if (period - latest > uint64_t{config_.window} + config_.most)
        return config_.most;
    return std::nullopt;
}

uint32_t AdmissionModel::Adjusted(uint64_t period) const
{
    const HistogramModel window = WindowOf(period);
    const uint32_t before = Known(period - 1).value();

    return window.Count() > 0 &&
                   window.Percentile(config_.per_million) > config_.threshold_us
               ? before / 2
               : std::min(config_.most, before + 1);
}

bool AdmissionModel::IsStarved(uint64_t period) const
{
    // Period 0 has a slice, so the loop never looks further back than that.
    for (uint64_t ago = 1; ago <= config_.patience; ago++)
        if (Known(period - ago) != 0u)
            return false;
    return true;
}

uint32_t AdmissionModel::SlicesOf(uint64_t period)
{
    uint64_t known = period;

    while (!Known(known))
        known--;
    while (known++ < period) {
        const uint32_t slices =
            std::max<uint32_t>(Adjusted(known), IsStarved(known));

        slices_[known] = slices;
    }
    return *Known(period);
}

void AdmissionModel::Note(uint64_t now_us, uint64_t us)
{
    ended_[PeriodOf(now_us)].Record(us, 1);
}

bool AdmissionModel::Take(uint64_t now_us)
{
    return ++attempts_[PeriodOf(now_us)] <= Slices(now_us);
}

uint32_t AdmissionModel::Slices(uint64_t now_us)
{
    return SlicesOf(PeriodOf(now_us));
}

std::string AdmissionModel::Why(uint64_t now_us)
{
    const uint64_t period = PeriodOf(now_us);
    std::string text = "in period " + std::to_string(period) + "; ";

    if (period == 0)
        return text + "the first period always has 1 slice";
    const uint32_t before = SlicesOf(period - 1);
    const HistogramModel window = WindowOf(period);

    if (window.Count() == 0 && before == config_.most)
        return text +
               "no request finished within the window, and the maximum "
               "number of slices is " +
               std::to_string(config_.most);
    text += "period " + std::to_string(period - 1) + " had " +
            std::to_string(before) + (before == 1 ? " slice" : " slices");
    if (window.Count() == 0)
        return text + ", and no request finished within the window";
    text += ", and the " + ShowShare(config_.per_million) +
            " quantile of the " + std::to_string(window.Count()) +
            " requests in the window is " +
            std::to_string(window.Percentile(config_.per_million)) +
            " us, against a threshold of " +
            std::to_string(config_.threshold_us) + " us";
    if (Adjusted(period) == SlicesOf(period))
        return text;
    if (config_.patience == 0)
        return text + "; with `patience` set to 0, every period gets at least "
                      "one slice";
    return text + "; the " + std::to_string(config_.patience) +
           " previous periods had no slices, so the starvation limit has been "
           "reached";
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

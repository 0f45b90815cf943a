#include "lab5-tail/admission_model.h"

#include "judge/api/contract_checks.h"

#include <algorithm>
#include <queue>

namespace judge
{

// ---- The guarantees ----

uint64_t CheckedAdmission::PercentileOfLast(uint64_t periods) const
{
    HistogramModel all;

    for (const auto &[ended, times] : ended_)
        if (ended < period_ && ended + periods >= period_)
            all.Merge(times);
    return all.Count() > 0 ? all.Percentile(config_.per_million) : 0;
}

void CheckedAdmission::Step()
{
    period_++;
    const uint64_t us = PercentileOfLast(config_.window);
    const uint64_t margin = config_.threshold_us / 50;

    if (us > 0 && us >= config_.threshold_us - margin)
        min_ /= 4;
    else
        min_ = std::min(config_.most, min_ + 1);
    if (us <= config_.threshold_us + margin)
        max_ = std::min(config_.most, max_ + 1 + config_.most / 10);
    else if (max_ <= 1)
        max_ = 1;
    else if (PercentileOfLast(1) > config_.threshold_us + margin)
        max_ -= std::max(1u, max_ / 4);
}

void CheckedAdmission::Note(uint64_t now_us, uint64_t us)
{
    call("admission_note", [&] { return seen.Note(now_us, us); });
    ended_[PeriodOf(now_us)].Record(us, 1);
}

bool CheckedAdmission::Take(uint64_t now_us)
{
    const bool admitted =
        call.Found("admission_take", [&] { return seen.Take(now_us); });
    const uint32_t slices = Slices(now_us);
    const uint64_t attempt = ++attempts_[period_];

    t_.Expect(admitted == (attempt <= slices),
              Format("admission_take admits as many slices as this period has, "
                     "which is {}",
                     slices),
              Format("call {} of the period was {}", attempt,
                     admitted ? "admitted" : "refused"));
    return admitted;
}

void CheckedAdmission::TakeAll(uint64_t now_us)
{
    while (Take(now_us))
        continue;
}

uint32_t CheckedAdmission::Slices(uint64_t now_us)
{
    uint32_t slices = 0;

    call("admission_slices", [&] { return seen.Slices(now_us, &slices); });
    // After this period, the number of slices stays at its maximum.
    const uint64_t settled = (ended_.empty() ? 0 : ended_.rbegin()->first) +
                             config_.window + config_.most;

    while (period_ < std::min(settled, PeriodOf(now_us)))
        Step();
    period_ = PeriodOf(now_us);
    t_.Expect(slices >= min_ && slices <= max_,
              Format("period {} has {} .. {} slices{}; the percentile of the "
                     "window is {}, against a threshold of {}",
                     period_, min_, max_, previous_,
                     ShowUs(PercentileOfLast(config_.window)),
                     ShowUs(config_.threshold_us)),
              std::to_string(slices));
    min_ = max_ = slices;
    previous_ = Format(", after {} in period {}", slices, period_);
    return slices;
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
    std::ranges::sort(shared.latencies_us);
    return shared;
}

} // namespace judge

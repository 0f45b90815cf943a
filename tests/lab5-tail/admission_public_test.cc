// admission_public_test.cc: public graded tests for admission.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "lab5-tail/admission_model.h"

namespace judge
{
namespace
{

// ---- Part F ----

GRADED_TEST(Admission, IncreasesAdditively,
            "If requests are fast enough, or there are none, the number "
            "of slices grows additively in each period, up to `most`.")
{
    CheckedAdmission admission(t, {/*begin_us=*/1000, /*period_us=*/100,
                                   /*window=*/3, /*per_million=*/500000,
                                   /*threshold_us=*/50, /*most=*/4,
                                   /*patience=*/2});

    admission.Slices(1000);
    admission.Note(/*now_us=*/1050, /*us=*/20);
    admission.Slices(1099);
    admission.Slices(1100);
    for (const uint64_t now : {1110, 1199})
        admission.Note(now, /*us=*/40);
    admission.Slices(1200);
    for (uint64_t now = 1300; now < 1900; now += 100)
        admission.Slices(now);
    // Recover from a low number. The periods are not aligned with time 0.
    CheckedAdmission late(t, {/*begin_us=*/1050, /*period_us=*/100,
                              /*window=*/1, /*per_million=*/500000,
                              /*threshold_us=*/50, /*most=*/9, /*patience=*/2});
    for (uint64_t now = 1050; now < 3000; now += 50) {
        late.Note(now, now < 1800 ? 400 : 20);
        late.Slices(now);
    }
}

GRADED_TEST(Admission, DecreasesMultiplicatively,
            "If the latency percentile exceeds the threshold, the number "
            "of slices shrinks by between a quarter and three quarters.")
{
    CheckedAdmission admission(t,
                               {/*begin_us=*/0, /*period_us=*/100, /*window=*/1,
                                /*per_million=*/500000, /*threshold_us=*/1000,
                                /*most=*/20, /*patience=*/5});

    for (uint64_t now = 0; now < 1500; now += 100)
        admission.Slices(now);
    for (uint64_t i = 15; i < 21; i++) {
        admission.Note(100 * i + 10, /*us=*/2000);
        admission.Note(100 * i + 20, /*us=*/500);
        admission.Note(100 * i + 30, /*us=*/3000);
        admission.Slices(100 * i + 100);
    }
}

GRADED_TEST(AdmissionWindow, CoversOnlyRecentPeriods,
            "A period's window contains the requests that finished in the "
            "previous `window` periods. It excludes the period itself and "
            "all older periods.")
{
    CheckedAdmission admission(t,
                               {/*begin_us=*/0, /*period_us=*/100, /*window=*/2,
                                /*per_million=*/1000000, /*threshold_us=*/1000,
                                /*most=*/10, /*patience=*/9});

    for (uint64_t now = 0; now < 700; now += 100)
        admission.Slices(now);
    // This request finishes in period 6, so it is in the windows of periods 7
    // and 8, but not of periods 6 and 9.
    admission.Note(/*now_us=*/650, /*us=*/5000);
    admission.Slices(660);
    for (uint64_t now = 700; now < 1200; now += 100)
        admission.Slices(now);
    admission.Note(/*now_us=*/1201, /*us=*/10);
    admission.Note(/*now_us=*/1202, /*us=*/5000);
    for (uint64_t now = 1205; now < 1700; now += 100) {
        admission.Note(now, /*us=*/10);
        admission.Slices(now + 1);
    }
}

GRADED_TEST(AdmissionWindow, UsesMergedPercentile,
            "The percentile is computed over all requests in the window, not "
            "by averaging the percentiles of the individual periods.")
{
    CheckedAdmission admission(t,
                               {/*begin_us=*/0, /*period_us=*/100, /*window=*/3,
                                /*per_million=*/900000, /*threshold_us=*/1000,
                                /*most=*/10, /*patience=*/9});

    for (uint64_t now = 0; now < 500; now += 100)
        admission.Slices(now);
    // With 18 fast requests and 2 slow requests, the 90th percentile is below
    // the threshold.
    for (uint64_t i = 0; i < 18; i++)
        admission.Note(500 + i, /*us=*/100);
    admission.Note(/*now_us=*/600, /*us=*/9000);
    admission.Note(/*now_us=*/610, /*us=*/9000);
    admission.Slices(700);
    // A third slow request pushes the percentile above the threshold.
    admission.Note(/*now_us=*/720, /*us=*/9000);
    admission.Slices(800);
    admission.Slices(900);
    admission.Slices(1000);
}

GRADED_TEST(AdmissionSlices, EnforcesPerPeriodLimit,
            "admission_take succeeds exactly once for each slice of the "
            "current period. Unused slices do not carry over to the next "
            "period.")
{
    CheckedAdmission admission(t,
                               {/*begin_us=*/0, /*period_us=*/100, /*window=*/1,
                                /*per_million=*/500000, /*threshold_us=*/50,
                                /*most=*/5, /*patience=*/2});

    admission.TakeAll(0);
    admission.Take(99);
    admission.Take(100);
    admission.Slices(110);
    admission.TakeAll(199);
    admission.Take(205);
    admission.TakeAll(350);
    admission.Slices(399);
    admission.TakeAll(900);
}

GRADED_TEST(AdmissionFairness, PreventsStarvation,
            "No matter how slow foreground requests are, at most "
            "`patience` consecutive periods have no slices.")
{
    for (const uint32_t patience : {3, 1, 0}) {
        CheckedAdmission admission(t,
                                   {/*begin_us=*/0, /*period_us=*/100,
                                    /*window=*/1, /*per_million=*/500000,
                                    /*threshold_us=*/50, /*most=*/8, patience});
        uint32_t starved = 0;

        for (uint64_t now = 0; now < 2500; now += 100) {
            admission.Note(now, /*us=*/400);
            const bool admitted = admission.call.Found(
                "admission_take", [&] { return admission.seen.Take(now); });

            starved = admitted ? 0 : starved + 1;
            t.Expect(starved <= patience,
                     Format("at most {} consecutive periods with no slices",
                            patience),
                     std::to_string(starved));
        }
    }
}

GRADED_TEST(AdmissionTime, HandlesIdlePeriods,
            "Periods in which no function is called still count, and the "
            "first call after a long idle time returns quickly.")
{
    CheckedAdmission admission(t,
                               {/*begin_us=*/0, /*period_us=*/10, /*window=*/4,
                                /*per_million=*/990000, /*threshold_us=*/100,
                                /*most=*/6, /*patience=*/2});

    admission.Slices(35);
    admission.Note(/*now_us=*/39, /*us=*/500);
    admission.Slices(52); // two periods later
    admission.Slices(400);
    admission.Take(400);
    // Skip more than 2^32 periods.
    admission.TakeAll(42949672960100);
    admission.TakeAll(42949672960111);
    // Recovery starts only when the slow request has left the window.
    for (const uint32_t window : {3, 9})
        for (uint64_t gap = 1; gap <= window + 8; gap++) {
            CheckedAdmission slow(t,
                                  {/*begin_us=*/0, /*period_us=*/1, window,
                                   /*per_million=*/990000, /*threshold_us=*/100,
                                   /*most=*/6, /*patience=*/100});

            slow.Slices(0);
            slow.Note(/*now_us=*/0, /*us=*/500);
            slow.Slices(gap);
        }
    // The number of idle periods must not be truncated to fewer bits.
    for (const int bits : {8, 16, 32, 48}) {
        CheckedAdmission idle(t, {/*begin_us=*/0, /*period_us=*/1, /*window=*/2,
                                  /*per_million=*/990000, /*threshold_us=*/100,
                                  /*most=*/20, /*patience=*/2});

        for (uint64_t i = 1; i <= 3; i++)
            idle.Slices((i << bits) + 3 * i);
    }
}

// Without admission control, the background work would saturate the disk and
// delay the foreground requests.
GRADED_TEST(AdmissionFeedback, ProtectsForegroundLatency,
            "Admission control throttles background work enough to keep most "
            "requests fast, and the background work still finishes.")
{
    const admission_config config = {0, 50000, 4, 990000, 20000, 8, 2};
    const SharedDiskConfig disk_config = {8000, 1000, 500, 160, 6000, 16};
    StudentAdmission admission(t, config);
    const SharedDiskResult without =
        SimulateSharedDisk(t, nullptr, disk_config);
    const SharedDiskResult with =
        SimulateSharedDisk(t, &admission, disk_config);
    const uint64_t all_us = disk_config.requests * disk_config.every_us;

    t.Expect(with.done_us > 0 && with.done_us <= all_us,
             Format("all {} slices finish within {} s", disk_config.slices,
                    all_us / 1000000),
             with.done_us == 0 ? "some slices never started"
                               : Format("{} us", with.done_us));
    t.Expect(with.Percentile(950000) * 2 <= without.Percentile(950000),
             Format("a 95th percentile latency that is at most half of the "
                    "value without admission control, which is {} us",
                    without.Percentile(950000)),
             Format("{} us", with.Percentile(950000)));
}

GRADED_PROPERTY(Admission, RandomOperations, 60,
                "For any sequence of calls, the number of slices follows the "
                "AIMD rules of admission.h.")
{
    const uint64_t period = t.Between(1, 50);
    const uint32_t shares[] = {500000, 0, 1000000, 750000, 333334};
    const uint64_t threshold = 50;
    const auto window = static_cast<uint32_t>(t.Between(1, 5));
    const uint64_t begin = t.Choose(1000);
    CheckedAdmission admission(
        t, {/*begin_us=*/begin, /*period_us=*/period, window,
            /*per_million=*/shares[t.Choose(5)], /*threshold_us=*/threshold,
            /*most=*/static_cast<uint32_t>(t.Between(1, 12)),
            /*patience=*/static_cast<uint32_t>(t.Choose(4))});
    uint64_t now = begin + (t.Choose(2) == 0 ? 0 : t.Choose(20 * period));
    const uint64_t fast[] = {0, threshold - 5}, slow[] = {threshold + 5, 1000};
    // Goes to the last or first microsecond of a period.
    const auto to_boundary = [&] {
        now += period - (now - begin) % period - t.Choose(2);
    };
    // Stays idle for about as long as the window, or longer.
    const auto idle = [&] { now += t.Choose((2 * window + 4) * period); };

    RunRandomSteps(t, 80,
                   {[&] { admission.Note(now, ChooseFrom(t, fast)); },
                    [&] { admission.Note(now, ChooseFrom(t, slow)); },
                    [&] { admission.Take(now); },
                    [&] { admission.Slices(now); },
                    [&] { admission.Slices(now += period); },
                    [&] { now += t.Choose(2 * period); }, to_boundary, idle});
    admission.TakeAll(now);
}

GRADED_TEST(AdmissionInput, RejectsInvalidArguments,
            "NULL pointers and out-of-range values are rejected with "
            "DYN_EINVAL and change nothing.")
{
    const uint64_t late = uint64_t{1} << 63;

    for (const admission_config &config :
         {admission_config{late, 1, 1, 1, 1, 1, 1},
          admission_config{0, 0, 1, 1, 1, 1, 1},
          admission_config{0, ADMISSION_US_MAX + 1, 1, 1, 1, 1, 1},
          admission_config{0, 1, 0, 1, 1, 1, 1},
          admission_config{0, 1, ADMISSION_WINDOW_MAX + 1, 1, 1, 1, 1},
          admission_config{0, 1, 1, 1000001, 1, 1, 1},
          admission_config{0, 1, 1, 1, ADMISSION_US_MAX + 1, 1, 1},
          admission_config{0, 1, 1, 1, 1, 0, 1},
          admission_config{0, 1, 1, 1, 1, ADMISSION_SLICES_MAX + 1, 1},
          admission_config{0, 1, 1, 1, 1, 1, ADMISSION_PATIENCE_MAX + 1}})
        t.ExpectCode(DYN_EINVAL, StudentAdmission::Open(t, config),
                     "admission_open");
    CheckedAdmission extreme(
        t, {/*begin_us=*/late - 1, /*period_us=*/1, /*window=*/1,
            /*per_million=*/0, /*threshold_us=*/0, /*most=*/1, /*patience=*/0});
    extreme.TakeAll(late - 1);
    ExpectAdmissionNullsRefused(t);
}

} // namespace
} // namespace judge

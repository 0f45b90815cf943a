// admission_test.cc: hidden graded tests for admission.h.
#include "lab5-tail/admission_model.h"

namespace judge
{
namespace
{

// ---- Part F ----

GRADED_TEST(Admission, HandlesMaximumValues,
            "Times, periods, windows and slice counts may be as large as "
            "admission.h allows.")
{
    const uint64_t begin =
        (uint64_t{1} << 63) - 1 - 701 * uint64_t{ADMISSION_US_MAX};
    CheckedAdmission admission(
        t, {/*begin_us=*/begin, /*period_us=*/ADMISSION_US_MAX,
            /*window=*/ADMISSION_WINDOW_MAX, /*per_million=*/1000000,
            /*threshold_us=*/ADMISSION_US_MAX, /*most=*/ADMISSION_SLICES_MAX,
            /*patience=*/ADMISSION_PATIENCE_MAX});

    admission.Slices(begin);
    admission.Note(begin, 2 * uint64_t{ADMISSION_US_MAX});
    // Advance only a few periods per call, because an implementation that
    // merges the whole window for each period is slow but correct.
    for (uint64_t periods = 1; periods <= 700;
         periods += periods < 580 ? 20 : 1)
        admission.Slices(begin + periods * ADMISSION_US_MAX);
    admission.Note(begin + 700 * uint64_t{ADMISSION_US_MAX}, uint64_t{1} << 62);
    admission.Slices(begin + 701 * uint64_t{ADMISSION_US_MAX});
}

GRADED_TEST(AdmissionSlices, ReachesConfiguredMaximum,
            "The number of slices grows in each idle period, even up to a "
            "maximum of a thousand.")
{
    CheckedAdmission admission(t,
                               {/*begin_us=*/0, /*period_us=*/1, /*window=*/2,
                                /*per_million=*/990000, /*threshold_us=*/100,
                                /*most=*/1000, /*patience=*/2});

    for (const uint64_t now : {998, 999, 1000, 20000})
        admission.Slices(now);
    admission.Note(/*now_us=*/20000, /*us=*/5000);
    for (const uint64_t now : {20001, 20002, 20003, 20010})
        admission.Slices(now);
    // All slices of a period can be taken, even if there are hundreds.
    CheckedAdmission busy(t, {/*begin_us=*/0, /*period_us=*/1, /*window=*/1,
                              /*per_million=*/990000, /*threshold_us=*/100,
                              /*most=*/260, /*patience=*/2});
    busy.TakeAll(300);
}

// Catches a controller that, after a long overload, starves background work for
// longer or recovers more slowly.
GRADED_TEST(Admission, AdaptsAtAnyAge,
            "Background work is not starved during thousands of slow periods, "
            "and its slices grow again as soon as they end.")
{
    constexpr uint64_t kPeriodUs = 1000, kSlowPeriods = 2000;
    constexpr uint32_t kPatience = 3;
    CheckedAdmission admission(t, {/*begin_us=*/0, kPeriodUs, /*window=*/1,
                                   /*per_million=*/990000, /*threshold_us=*/50,
                                   /*most=*/8, kPatience});
    uint32_t starved = 0;

    for (uint64_t period = 0; period < 2 * kSlowPeriods + 20; period++) {
        const uint64_t now_us = period * kPeriodUs;

        starved = admission.Slices(now_us) > 0 ? 0 : starved + 1;
        t.Expect(starved <= kPatience,
                 "a slice is allowed after 3 periods with none",
                 Format("period {} has none either", period));
        if (period / kSlowPeriods == 1) // the others are idle
            admission.Note(now_us, /*us=*/500);
    }
}

} // namespace
} // namespace judge

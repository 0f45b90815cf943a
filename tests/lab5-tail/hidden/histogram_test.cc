// histogram_test.cc: hidden graded tests for histogram.h.
#include "judge/api/contract_checks.h"
#include "lab5-tail/histogram_model.h"

#include <algorithm>

namespace judge
{
namespace
{

// ---- Part A ----

const uint64_t kOrdinaryBuckets = BucketOf(uint64_t{1} << 40);

void ExpectBuckets(Trial &t, uint64_t begin, uint64_t end)
{
    for (uint64_t bucket = begin; bucket < end; bucket++) {
        uint64_t min_us = 0, max_us = 0;

        t.ExpectCode(DYN_OK, StudentBounds(t, bucket, &min_us, &max_us),
                     "histogram_bounds");
        t.Expect(min_us == BucketMin(bucket) && max_us == BucketMax(bucket),
                 Format("{} .. {} us", BucketMin(bucket), BucketMax(bucket)),
                 Format("{} .. {} us", min_us, max_us));
        for (const uint64_t us : {min_us, max_us}) {
            const uint64_t seen = StudentBucket(t, us);

            t.Expect(seen == bucket,
                     Format("{} us is in bucket {}", us, bucket),
                     Format("bucket {}", seen));
        }
    }
}

GRADED_TEST(HistogramBuckets, NoGapsOrOverlaps,
            "Each bucket starts right after the previous bucket ends, and "
            "histogram_bucket maps both of a bucket's bounds to that bucket.")
{
    ExpectBuckets(t, 0, kOrdinaryBuckets);
}

GRADED_TEST(Histogram, HandlesMaximumValues,
            "Latencies and request counts may be as large as 2^64 - 1. A "
            "call that would overflow the count returns DYN_ERANGE and "
            "changes nothing.")
{
    const uint64_t huge = UINT64_MAX / 2;
    HistogramTwin twin(t), other(t);

    ExpectBuckets(t, kOrdinaryBuckets, HISTOGRAM_BUCKETS);
    twin.Record(UINT64_MAX);
    twin.Record(UINT64_MAX - 1, /*requests=*/3);
    twin.Record(/*us=*/9, huge);
    twin.ExpectMatchesModel("after recording about 2^63 requests");
    twin.Record(/*us=*/1000, huge - 5);
    twin.Record(777);
    twin.ExpectMatchesModel("after recording 2^64 - 2 requests");
    other.Record(/*us=*/5, /*requests=*/2);
    for (const uint64_t requests : {uint64_t{2}, huge, UINT64_MAX})
        t.ExpectCode(DYN_ERANGE, twin.seen.Record(/*us=*/5, requests),
                     "histogram_record");
    t.ExpectCode(DYN_ERANGE, twin.seen.Merge(other.seen), "histogram_merge");
    twin.ExpectMatchesModel("after the rejected calls");
    for (const uint32_t share : {1u, 499999u, 500001u, 999999u})
        twin.ExpectPercentile(share);
    twin.Record(2);
    twin.ExpectMatchesModel("after recording 2^64 - 1 requests");
    t.ExpectCode(DYN_ERANGE, twin.seen.Record(/*us=*/5, /*requests=*/1),
                 "histogram_record");
    twin.ExpectMatchesModel("at the end");
    HistogramTwin again(t, twin.model);
    again.ExpectMatchesModel("after decoding");
    for (const uint64_t us : {UINT64_MAX, BucketMax(HISTOGRAM_BUCKETS - 2)})
        again.ExpectOver(us);
    // A merge may bring the count to exactly 2^64 - 1.
    HistogramTwin rest(t);
    rest.Record(UINT64_MAX / 3 * 2, UINT64_MAX - 2);
    other.Merge(rest);
    other.ExpectMatchesModel("after merging up to 2^64 - 1 requests");
    // Every bucket may be in use.
    HistogramModel full;
    for (uint64_t bucket = 0; bucket < HISTOGRAM_BUCKETS; bucket++)
        full.Record(BucketMin(bucket), /*requests=*/1);
    HistogramTwin(t, full).ExpectMatchesModel("with a request in each bucket");
}

// A histogram that stores every sample eventually runs out of memory,
// especially under heavy load.
GRADED_TEST(Histogram, UsesBoundedSpace,
            "A histogram counts latencies instead of storing each one, and "
            "is as accurate for many samples as for a few.")
{
    HistogramTwin twin(t);
    uint64_t us = 1;

    for (int i = 0; i < 200; i++) {
        std::vector<Recorded> times;

        for (int j = 0; j < 500; j++) {
            us = us * 6364136223846793005u + 1442695040888963407u;
            times.emplace_back((us >> 24) >> ((us >> 3) % 40), 1);
        }
        twin.RecordAll(times);
    }
    // The limit is half of the memory needed to store every sample, which still
    // allows more than 100 bytes per bucket.
    const uint64_t held = t.HeldBytes();
    t.Expect(
        held < 400000,
        "a histogram of 100,000 latencies uses less than half of the 800,000 "
        "bytes needed to store them all",
        Format("the histogram uses {} bytes", held));
    twin.ExpectMatchesModel("after recording 100,000 latencies");
    for (uint32_t share = 0; share <= 1000000; share += 7919)
        twin.ExpectPercentile(share);
}

GRADED_PROPERTY(HistogramEncoding, HandlesFuzzedInput, 200,
                "histogram_decode accepts valid encodings, and rejects the "
                "kinds of corruption that histogram.h lists.")
{
    HistogramModel model;
    std::optional<StudentHistogram> histogram;

    for (uint64_t left = t.Choose(4); left > 0; left--) {
        const uint64_t requests = t.Between(1, 300);

        model.Record(t.Choose(uint64_t{1} << (1 + t.Choose(40))), requests);
    }
    const std::string bytes = MutateEncoding(t, model.Bytes(), 20, 10);
    const std::optional<bool> valid = HistogramModel::IsValidEncoding(bytes);
    const int code = StudentHistogram::Decode(t, bytes, &histogram);

    t.ExpectCode(valid.value_or(code == DYN_OK) ? DYN_OK : DYN_ECORRUPT, code,
                 "histogram_decode");
    if (valid.value_or(false))
        ExpectEncoding(t, histogram->Bytes(), bytes,
                       "histogram_encode reproduces the decoded input");
}

} // namespace
} // namespace judge

// histogram_public_test.cc: public graded tests for histogram.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "judge/support/bytes.h"
#include "lab5-tail/histogram_model.h"

namespace judge
{
namespace
{

// ---- Part A ----

void ExpectBucket(Trial &t, uint64_t us)
{
    const uint64_t right = BucketOf(us), seen = StudentBucket(t, us);

    // histogram_bucket has no error codes, but its stub returns DYN_ETODO.
    if (seen == static_cast<uint64_t>(DYN_ETODO)) {
        t.SawUnimplemented({"histogram_bucket"});
        t.ExpectCode(DYN_OK, DYN_ETODO, "histogram_bucket");
    }
    t.Expect(seen == right,
             Format("bucket {}, which covers {} .. {} us", right,
                    BucketMin(right), BucketMax(right)),
             Format("bucket {}", seen));
}

void ExpectBounds(Trial &t, uint64_t bucket)
{
    uint64_t min_us = 0, max_us = 0;

    t.ExpectCode(DYN_OK, StudentBounds(t, bucket, &min_us, &max_us),
                 "histogram_bounds");
    t.Expect(min_us == BucketMin(bucket) && max_us == BucketMax(bucket),
             Format("{} .. {} us", BucketMin(bucket), BucketMax(bucket)),
             Format("{} .. {} us", min_us, max_us));
}

GRADED_TEST(HistogramBuckets, ExactBelow128,
            "Each latency below 128 us has its own bucket, whose number "
            "equals the latency.")
{
    for (const uint64_t us : {0, 1, 2, 63, 64, 65, 126, 127}) {
        ExpectBucket(t, us);
        ExpectBounds(t, us);
    }
}

GRADED_TEST(HistogramBuckets, LogLinearAbove128,
            "From 128 us up, each range from one power of two to the next is "
            "divided into 64 buckets of equal width, numbered consecutively.")
{
    for (unsigned bits = 7; bits < 40; bits += bits < 12 ? 1 : 9) {
        const uint64_t power = uint64_t{1} << bits, width = power / 64;

        ExpectBucket(t, power - 1);
        for (const uint64_t us :
             {power, power + width - 1, power + width, power + 17 * width + 1,
              power + 63 * width - 1, power + (power - 1)}) {
            ExpectBucket(t, us);
            ExpectBounds(t, BucketOf(us));
        }
    }
}

GRADED_TEST(Histogram, CountsRequests,
            "histogram_count returns the number of recorded requests, "
            "including requests with the same latency.")
{
    HistogramTwin twin(t);

    twin.ExpectCount("for an empty histogram");
    twin.Record(40);
    twin.Record(/*us=*/40, /*requests=*/5);
    twin.ExpectCount("after recording the same latency six times");
    twin.Record(/*us=*/90000, /*requests=*/7);
    twin.Record(0);
    twin.ExpectCount("at the end");
}

// A loop that counts a billion requests one by one would be far too slow.
GRADED_TEST(Histogram, RecordsInConstantTime,
            "histogram_record runs in constant time, even when it records "
            "2^39 requests at once.")
{
    HistogramTwin twin(t);

    twin.Record(/*us=*/700, uint64_t{1} << 39);
    twin.Record(uint64_t{1} << 39, /*requests=*/3);
    twin.ExpectCount("after both calls");
}

// Alerts are based on the slowest request in a thousand, so an off-by-one error
// in the rank can change the result drastically.
GRADED_TEST(HistogramPercentile, UsesNearestRank,
            "A percentile is the smallest recorded latency L such that at "
            "least the given fraction of all requests have a latency of L or "
            "less.")
{
    HistogramTwin ten(t), thousand(t), two(t), million(t);

    for (uint64_t i = 1; i <= 10; i++)
        ten.Record(10 * i);
    for (const uint32_t share : {1u, 99999u, 100000u, 100001u, 500000u, 500001u,
                                 899999u, 900000u, 900001u, 999999u})
        ten.ExpectPercentile(share);
    thousand.Record(/*us=*/20, /*requests=*/998);
    thousand.Record(60);
    thousand.Record(120);
    for (const uint32_t share :
         {997999u, 998000u, 998001u, 998500u, 999000u, 999001u, 999900u})
        thousand.ExpectPercentile(share);
    two.Record(30);
    two.Record(50);
    for (const uint32_t share : {1u, 499999u, 500000u, 500001u})
        two.ExpectPercentile(share);
    million.Record(/*us=*/30, /*requests=*/499999);
    million.Record(/*us=*/50, /*requests=*/500000); // 999,999 requests in total
    for (const uint32_t share : {499999u, 500000u})
        million.ExpectPercentile(share);
}

GRADED_TEST(HistogramPercentile, ReturnsExactMinAndMax,
            "The percentiles for 0 % and 100 % are exactly the minimum "
            "and the maximum latency.")
{
    HistogramTwin one(t), three(t);

    one.Record(1000003);
    one.ExpectPercentiles(kShares);
    for (const uint64_t us : {1000001, 1000002, 1000003})
        three.Record(us);
    three.ExpectPercentiles(kShares);
    three.Record(/*us=*/5, /*requests=*/2);
    three.Record(/*us=*/80000000, /*requests=*/1);
    three.ExpectPercentiles(kShares);
}

// Generates up to `max_count` random latencies that span many orders of
// magnitude and may be 0.
std::vector<Recorded> DrawTimes(Trial &t, uint64_t max_count)
{
    std::vector<Recorded> times;

    for (uint64_t left = t.Between(1, max_count); left > 0; left--) {
        const uint64_t scale = uint64_t{1} << t.Choose(31);
        const uint64_t requests = t.Choose(4) == 0 ? t.Between(1, 1000) : 1;

        times.emplace_back(scale - 1 + t.Choose(scale + 1), requests);
    }
    return times;
}

GRADED_PROPERTY(
    HistogramPercentile, AccurateToOnePercent, 60,
    "For any recorded latencies, every percentile is within 1 % of the exact "
    "value.")
{
    HistogramTwin twin(t);

    twin.RecordAll(DrawTimes(t, 40));
    twin.ExpectPercentiles(kShares);
    twin.ExpectPercentile(static_cast<uint32_t>(t.Choose(1000001)));
}

GRADED_PROPERTY(HistogramMean, AccurateToOnePercent, 30,
                "histogram_mean is within 1 % of the exact mean.")
{
    HistogramTwin twin(t), two(t);

    twin.RecordAll(DrawTimes(t, 40));
    twin.ExpectMean();
    // The mean of these latencies is not an integer.
    two.RecordAll({{1, 1}, {2, 1}});
    two.ExpectMean();
    // Requests that took no time count too.
    two.Record(/*us=*/0, /*requests=*/2);
    two.ExpectMean();
}

GRADED_TEST(Histogram, CountsRequestsAboveThreshold,
            "histogram_over counts the requests in buckets above the bucket "
            "that contains the given latency.")
{
    HistogramTwin twin(t);

    twin.ExpectOver(0);
    twin.RecordAll({{0, 1},
                    {50, 2},
                    {127, 4},
                    {128, 8},
                    {129, 16},
                    {130, 32},
                    {300000, 64}});
    for (const uint64_t us :
         {0, 49, 50, 126, 127, 128, 129, 130, 200000, 299000, 300000, 4000000})
        twin.ExpectOver(us);
}

// A cluster's percentile must be computed from all of its requests, not by
// averaging the percentiles of its nodes.
GRADED_TEST(HistogramMerge, CombinesAllSamples,
            "After histogram_merge, the target contains the requests of both "
            "histograms. The source is unchanged.")
{
    HistogramTwin fast(t), slow(t), empty(t), sum(t);

    fast.Record(/*us=*/900, /*requests=*/9990);
    fast.Record(/*us=*/2000, /*requests=*/10);
    slow.Record(/*us=*/800, /*requests=*/50);
    slow.Record(/*us=*/90000, /*requests=*/50);
    sum.Merge(empty);
    sum.ExpectMatchesModel("after merging an empty histogram");
    sum.Merge(slow);
    sum.ExpectMatchesModel("after merging one non-empty histogram");
    sum.Merge(empty);
    sum.ExpectMatchesModel("after merging an empty histogram again");
    sum.Merge(fast);
    sum.ExpectMatchesModel("after merging both non-empty histograms");
    for (const HistogramTwin *part : {&fast, &slow, &empty})
        part->ExpectMatchesModel("for a source histogram after the merges");
    // A minimum or maximum of 0 does not mean that a histogram is empty.
    HistogramTwin zero(t);
    zero.Record(0);
    fast.Merge(zero);
    fast.ExpectMatchesModel("after merging a histogram whose maximum is 0");
    zero.Merge(slow);
    zero.ExpectMatchesModel(
        "after merging into a histogram whose maximum is 0");
}

GRADED_PROPERTY(Histogram, RandomOperations, 30,
                "After any sequence of calls, a histogram's results match "
                "the requests that were recorded in it.")
{
    HistogramTwin twins[] = {HistogramTwin(t), HistogramTwin(t),
                             HistogramTwin(t)};
    const std::vector<Recorded> times = DrawTimes(t, 12);
    const auto record = [&] {
        const auto [us, requests] = ChooseFrom(t, times);

        ChooseFrom(t, twins).Record(us, requests);
    };
    const auto merge = [&] {
        const auto [into, from] = ChooseTwo(t, 3);

        twins[into].Merge(twins[from]);
    };
    const auto decode = [&] {
        HistogramTwin &twin = ChooseFrom(t, twins);

        twin = HistogramTwin(t, twin.model);
    };
    // The final check repeats these queries, which exposes stale caches.
    const auto query = [&] {
        if (const auto &twin = ChooseFrom(t, twins); twin.model.Count() > 0) {
            twin.ExpectPercentile(500000);
            twin.ExpectMean();
            twin.ExpectOver(times[0].first);
        }
    };

    RunRandomSteps(t, 30, {record, record, record, merge, decode, query});
    for (const HistogramTwin &twin : twins) {
        if (twin.model.Count() > 0)
            twin.ExpectPercentile(500000);
        twin.ExpectMatchesModel("at the end");
    }
}

GRADED_TEST(HistogramEncoding, MatchesWireFormat,
            "histogram_encode writes the format that histogram.h specifies, "
            "and the encoding decodes to the same histogram.")
{
    HistogramTwin twin(t), empty(t);

    empty.ExpectMatchesModel("for an empty histogram");
    twin.Record(/*us=*/0, /*requests=*/3);
    twin.Record(127);
    twin.Record(0x1234, 0x1000002);
    twin.Record(1u << 31, /*requests=*/2);
    twin.Record((1u << 31) + 17);
    twin.ExpectMatchesModel("after recording five different latencies");
    for (const HistogramModel &model : {empty.model, twin.model}) {
        HistogramTwin decoded(t, model);

        decoded.ExpectMatchesModel("after decoding");
        decoded.Record(77);
        decoded.ExpectMatchesModel("after recording one more request");
    }
}

int DecodeHistogram(Trial &t, const std::string &bytes)
{
    std::optional<StudentHistogram> histogram;

    return StudentHistogram::Decode(t, bytes, &histogram);
}

// Encodes a histogram with the given minimum, maximum and buckets, without
// validating them.
std::string BytesOf(uint64_t min_us, uint64_t max_us,
                    const std::vector<Recorded> &buckets)
{
    std::string bytes = BigEndian(min_us, 8) + BigEndian(max_us, 8) +
                        BigEndian(buckets.size(), 4);

    for (const auto &[bucket, requests] : buckets)
        bytes += BigEndian(bucket, 2) + BigEndian(requests, 8);
    return bytes;
}

GRADED_TEST(HistogramEncoding, RejectsCorruptInput,
            "histogram_decode returns DYN_ECORRUPT for the kinds of "
            "corruption that histogram.h lists.")
{
    const std::string good =
        BytesOf(/*min_us=*/50, /*max_us=*/129, {{50, 2}, {60, 9}, {128, 1}});
    const uint64_t last = HISTOGRAM_BUCKETS - 1;

    t.ExpectCode(DYN_OK, DecodeHistogram(t, good),
                 "histogram_decode with a valid encoding");
    t.ExpectCode(
        DYN_OK,
        DecodeHistogram(t, BytesOf(/*min_us=*/128, /*max_us=*/129, {{128, 2}})),
        "histogram_decode with a valid encoding");
    t.ExpectCode(DYN_OK,
                 DecodeHistogram(
                     t, BytesOf(/*min_us=*/0, UINT64_MAX, {{0, 1}, {last, 1}})),
                 "histogram_decode with a valid encoding");
    ExpectCorruptionRejected(
        t, good,
        {{"with buckets that are out of order",
          BytesOf(/*min_us=*/50, /*max_us=*/129, {{60, 9}, {50, 2}, {128, 1}})},
         {"with inner buckets that are out of order",
          BytesOf(/*min_us=*/50, /*max_us=*/129,
                  {{50, 2}, {70, 1}, {60, 9}, {128, 1}})},
         {"with a duplicate first bucket 0",
          BytesOf(/*min_us=*/0, /*max_us=*/0, {{0, 1}, {0, 1}})},
         {"with a number of buckets whose size overflows 32 bits",
          good.substr(0, 16) + BigEndian((1u << 31) + 3, 4) + good.substr(20)},
         {"with more than 2^64 - 1 requests in the first buckets",
          BytesOf(/*min_us=*/50, /*max_us=*/70,
                  {{50, UINT64_MAX}, {60, UINT64_MAX}, {70, 1}})},
         {"with a minimum below the first bucket",
          BytesOf(/*min_us=*/49, /*max_us=*/129, {{50, 2}, {60, 9}, {128, 1}})},
         {"with a duplicate bucket",
          BytesOf(/*min_us=*/50, /*max_us=*/129,
                  {{50, 2}, {60, 9}, {60, 9}, {128, 1}})},
         {"with a bucket number that is out of range",
          BytesOf(/*min_us=*/50, UINT64_MAX,
                  {{50, 2}, {HISTOGRAM_BUCKETS, 1}})},
         {"with more than 2^64 - 1 requests",
          BytesOf(/*min_us=*/50, /*max_us=*/60, {{50, UINT64_MAX}, {60, 3}})},
         {"with a minimum that is not in the first bucket",
          BytesOf(/*min_us=*/51, /*max_us=*/129, {{50, 2}, {60, 9}, {128, 1}})},
         {"with a minimum that is in a later bucket",
          BytesOf(/*min_us=*/60, /*max_us=*/129, {{50, 2}, {60, 9}, {128, 1}})},
         {"with a maximum that is not in the last bucket",
          BytesOf(/*min_us=*/50, /*max_us=*/130, {{50, 2}, {60, 9}, {128, 1}})},
         {"with a maximum that is in an earlier bucket",
          BytesOf(/*min_us=*/50, /*max_us=*/60, {{50, 2}, {60, 9}, {128, 1}})},
         {"with a maximum that is less than the minimum",
          BytesOf(/*min_us=*/129, /*max_us=*/128, {{128, 2}})}},
        DecodeHistogram);
}

GRADED_TEST(HistogramEncoding, RejectsShortBuffer,
            "histogram_encode reports the required length, and writes "
            "nothing if the buffer is too small.")
{
    HistogramTwin twin(t);

    for (uint64_t us = 5; us < 300; us += 140) {
        const std::string right = twin.model.Bytes();

        ExpectCapacityChecked(
            t, "histogram_encode", right.size(),
            [&](uint64_t capacity) { return twin.seen.Encode(capacity); },
            right);
        twin.Record(us, /*requests=*/3);
    }
}

GRADED_TEST(HistogramInput, RejectsInvalidArguments,
            "NULL pointers, out-of-range buckets, a request count of 0 and "
            "fractions above 1,000,000 are rejected with DYN_EINVAL and "
            "change nothing.")
{
    HistogramTwin twin(t);
    uint64_t us = 0, max_us = 0;

    twin.Record(/*us=*/70, /*requests=*/2);
    t.ExpectCode(DYN_EINVAL, twin.seen.Record(/*us=*/80, /*requests=*/0),
                 "histogram_record");
    for (const uint32_t share : {1000001u, UINT32_MAX})
        t.ExpectCode(DYN_EINVAL, twin.seen.Percentile(share, &us),
                     "histogram_percentile");
    for (const uint64_t bucket : {uint64_t{HISTOGRAM_BUCKETS}, UINT64_MAX})
        t.ExpectCode(DYN_EINVAL, StudentBounds(t, bucket, &us, &max_us),
                     "histogram_bounds");
    twin.ExpectMatchesModel("at the end");
    ExpectHistogramNullsRefused(t);
}

} // namespace
} // namespace judge

#include "lab5-tail/histogram_model.h"

#include "judge/api/contract_checks.h"
#include "judge/support/bytes.h"

#include <algorithm>
#include <cmath>

namespace judge
{

__extension__ typedef unsigned __int128 Wide;

const std::vector<uint32_t> kShares = {500000, 900000, 990000, 999000, 999900};

uint64_t BucketOf(uint64_t us)
{
    uint64_t bucket = HISTOGRAM_SINGLE;

    if (us < HISTOGRAM_SINGLE)
        return us;
    // Halve the value until it fits in seven bits.
    for (; us >= HISTOGRAM_SINGLE; us /= 2)
        bucket += HISTOGRAM_HALVES;
    return bucket - HISTOGRAM_HALVES + us - HISTOGRAM_HALVES;
}

uint64_t BucketMin(uint64_t bucket)
{
    uint64_t width = 1;

    for (; bucket >= HISTOGRAM_SINGLE; bucket -= HISTOGRAM_HALVES)
        width *= 2;
    return bucket * width;
}

uint64_t BucketMax(uint64_t bucket)
{
    return bucket + 1 < HISTOGRAM_BUCKETS ? BucketMin(bucket + 1) - 1
                                          : UINT64_MAX;
}

void HistogramModel::Record(uint64_t us, uint64_t requests)
{
    times_[us] += requests;
    count_ += requests;
}

void HistogramModel::Merge(const HistogramModel &from)
{
    const std::map<uint64_t, uint64_t> added = from.times_;

    for (const auto &[us, requests] : added)
        Record(us, requests);
}

uint64_t HistogramModel::Over(uint64_t us) const
{
    uint64_t over = 0;

    for (const auto &[time, requests] : times_)
        if (BucketOf(time) > BucketOf(us))
            over += requests;
    return over;
}

uint64_t HistogramModel::Percentile(uint32_t per_million) const
{
    Wide seen = 0;

    for (const auto &[us, requests] : times_) {
        seen += requests;
        if (seen * 1000000 >= Wide(count_) * per_million)
            return us;
    }
    return Max();
}

double HistogramModel::Mean() const
{
    double sum = 0;

    for (const auto &[us, requests] : times_)
        sum += static_cast<double>(us) * static_cast<double>(requests);
    return sum / static_cast<double>(count_);
}

double HistogramModel::ShareOver(uint64_t us) const
{
    return static_cast<double>(Over(us)) / static_cast<double>(count_);
}

uint64_t Latencies::Percentile(uint32_t per_million) const
{
    const uint64_t rank =
        (latencies_us.size() * per_million + 999999) / 1000000;

    return latencies_us.empty() ? 0
                                : latencies_us[std::max<uint64_t>(rank, 1) - 1];
}

std::string HistogramModel::Bytes() const
{
    std::map<uint64_t, uint64_t> buckets;
    std::string bytes = BigEndian(times_.empty() ? 0 : Min(), 8) +
                        BigEndian(times_.empty() ? 0 : Max(), 8);

    for (const auto &[us, requests] : times_)
        buckets[BucketOf(us)] += requests;
    bytes += BigEndian(buckets.size(), 4);
    for (const auto &[bucket, requests] : buckets)
        bytes += BigEndian(bucket, 2) + BigEndian(requests, 8);
    return bytes;
}

std::optional<bool> HistogramModel::IsValidEncoding(const std::string &bytes)
{
    const auto number = [&](size_t at, size_t size) {
        return FromBigEndian(std::string_view(bytes).substr(at, size));
    };
    std::vector<uint64_t> buckets;
    Wide requests = 0;

    if (bytes.size() < 20 || (bytes.size() - 20) % 10 != 0 ||
        (bytes.size() - 20) / 10 != number(16, 4))
        return false;
    for (size_t at = 20; at < bytes.size(); at += 10) {
        const uint64_t bucket = number(at, 2);

        if ((!buckets.empty() && bucket <= buckets.back()) ||
            bucket >= HISTOGRAM_BUCKETS)
            return false;
        if (number(at + 2, 8) == 0)
            return std::nullopt;
        buckets.push_back(bucket);
        requests += number(at + 2, 8);
    }
    const uint64_t min_us = number(0, 8), max_us = number(8, 8);
    if (requests <= 1 && (min_us != max_us || (requests == 0 && min_us > 0)))
        return std::nullopt;
    if (buckets.empty())
        return true;
    return requests <= UINT64_MAX && min_us <= max_us &&
           BucketOf(min_us) == buckets.front() &&
           BucketOf(max_us) == buckets.back();
}

// Formats the fields of an encoding. Lists at most six buckets, starting with
// the one that contains byte offset `from`.
static std::string ShowHistogram(const std::string &bytes, size_t from)
{
    const auto number = [&](size_t at, size_t size) {
        return std::to_string(
            FromBigEndian(std::string_view(bytes).substr(at, size)));
    };
    std::string text = Format("{} bytes", bytes.size());
    size_t at = from < 20 ? 20 : from - from % 10;

    if (bytes.size() < 20)
        return text;
    text += Format(": minimum {} us, maximum {} us, {} buckets{}", number(0, 8),
                   number(8, 8), number(16, 4), at > 20 ? ", ..." : "");
    for (int shown = 0; shown < 6 && at + 10 <= bytes.size(); shown++, at += 10)
        text += Format(", {} in bucket {}", number(at + 2, 8), number(at, 2));
    return text + (at < bytes.size() ? ", ..." : "");
}

void ExpectEncoding(Trial &t, const std::string &seen,
                    const std::string &expected, const std::string &what)
{
    const size_t same =
        std::ranges::mismatch(seen, expected).in1 - seen.begin();

    if (seen != expected)
        t.Fail(what + ": " + ShowHistogram(expected, same),
               Format("{}\nFirst difference at offset {}",
                      ShowHistogram(seen, same), same));
}

bool IsNear(uint64_t seen, uint64_t expected)
{
    const uint64_t error = seen > expected ? seen - expected : expected - seen;

    return error <= expected / 100;
}

HistogramTwin::HistogramTwin(Trial &trial, const HistogramModel &source)
    : t(&trial), seen([&] {
          std::optional<StudentHistogram> decoded;

          trial.ExpectCode(
              DYN_OK, StudentHistogram::Decode(trial, source.Bytes(), &decoded),
              "histogram_decode with a valid encoding");
          return *decoded;
      }()),
      model(source)
{
}

void HistogramTwin::Record(uint64_t us, uint64_t requests)
{
    model.Record(us, requests);
    t->ExpectCode(DYN_OK, seen.Record(us, requests), "histogram_record");
}

void HistogramTwin::RecordAll(const std::vector<Recorded> &times)
{
    for (const auto &[us, requests] : times)
        model.Record(us, requests);
    t->ExpectCode(DYN_OK, seen.RecordAll(times), "histogram_record");
}

void HistogramTwin::Merge(const HistogramTwin &from)
{
    model.Merge(from.model);
    t->ExpectCode(DYN_OK, seen.Merge(from.seen), "histogram_merge");
}

void HistogramTwin::ExpectCount(const std::string &when) const
{
    const uint64_t count = seen.Count();

    t->Expect(count == model.Count(),
              Format("the count is {} {}", model.Count(), when),
              std::to_string(count));
}

void HistogramTwin::ExpectPercentile(uint32_t per_million) const
{
    uint64_t us = 0;

    t->ExpectCode(DYN_OK, seen.Percentile(per_million, &us),
                  "histogram_percentile");
    const uint64_t right = model.Percentile(per_million);
    const std::string name = Format("the {} quantile of {} requests",
                                    ShowShare(per_million), model.Count());
    if (per_million == 0 || per_million == 1000000)
        t->Expect(
            us == right,
            Format("{} latency, {} us",
                   per_million == 0 ? "the exact minimum" : "the exact maximum",
                   right),
            Format("{} us", us));
    t->Expect(IsNear(us, right),
              Format("{} is {}{}", name, right,
                     right < 100
                         ? " us exactly, because 1 % of that is less than 1 us"
                         : Format(" us, plus or minus {} us", right / 100)),
              Format("{} us", us));
}

void HistogramTwin::ExpectPercentiles(const std::vector<uint32_t> &shares) const
{
    ExpectPercentile(0);
    for (const uint32_t share : shares)
        ExpectPercentile(share);
    ExpectPercentile(1000000);
}

void HistogramTwin::ExpectMean() const
{
    double us = 0;

    t->ExpectCode(DYN_OK, seen.Mean(&us), "histogram_mean");
    const double right = model.Mean();
    t->Expect(std::fabs(us - right) <= right * 0.01 * (1 + 1e-9),
              "the mean latency is " + ShowReal(right, 10) +
                  " us, to within 1 %",
              ShowReal(us, 10) + " us");
}

void HistogramTwin::ExpectOver(uint64_t us) const
{
    const uint64_t over = seen.Over(us), right = model.Over(us);
    const uint64_t bucket = BucketOf(us);

    t->Expect(
        over == right,
        Format(
            "{} requests are in buckets above bucket {}, which ends at {} us",
            right, bucket, BucketMax(bucket)),
        std::to_string(over));
}

void HistogramTwin::ExpectMatchesModel(const std::string &when) const
{
    ExpectCount(when);
    if (model.Count() > 0) {
        ExpectPercentiles(kShares);
        ExpectMean();
        ExpectOver(model.Percentile(500000));
    } else {
        uint64_t us = 0;
        double mean = 0;

        t->ExpectCode(DYN_ENOENT, seen.Percentile(500000, &us),
                      "histogram_percentile on an empty histogram");
        t->ExpectCode(DYN_ENOENT, seen.Mean(&mean),
                      "histogram_mean on an empty histogram");
    }
    ExpectEncoding(*t, seen.Bytes(), model.Bytes(), "the encoding " + when);
}

void ExpectTimes(Trial &t, const StudentHistogram &seen,
                 const HistogramModel &right, const std::string &what,
                 const std::string &interval)
{
    const uint64_t count = seen.Count();

    t.Expect(
        count == right.Count(),
        Format("{} samples in {}, measured {}", right.Count(), what, interval),
        std::to_string(count));
    if (count == 0)
        return;
    for (const uint32_t share : {0u, 500000u, 990000u, 1000000u}) {
        const uint64_t exact = right.Percentile(share);
        const std::string which = share == 0 ? "the minimum"
                                  : share == 1000000
                                      ? "the maximum"
                                      : "the " + ShowShare(share) + " quantile";
        uint64_t us = 0;

        t.ExpectCode(DYN_OK, seen.Percentile(share, &us),
                     "histogram_percentile");
        t.Expect(IsNear(us, exact),
                 Format("{} of {} (measured {}) is {} us, to within 1 %", which,
                        what, interval, exact),
                 Format("{} us", us));
    }
}

} // namespace judge

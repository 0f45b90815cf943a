// histogram_model.h: reference model for histogram.h. It stores every recorded
// latency and computes exact results.
#pragma once

#include "lab5-tail/student_histogram.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

uint64_t BucketOf(uint64_t us); // as specified in histogram.h
uint64_t BucketMin(uint64_t bucket);
uint64_t BucketMax(uint64_t bucket);

class HistogramModel
{
  public:
    void Record(uint64_t us, uint64_t requests);
    void Merge(const HistogramModel &from);
    uint64_t Count() const
    {
        return count_;
    }
    uint64_t Over(uint64_t us) const;
    // The following four functions require a non-empty histogram.
    uint64_t Percentile(uint32_t per_million) const;
    double Mean() const;
    uint64_t Min() const
    {
        return times_.begin()->first;
    }
    uint64_t Max() const
    {
        return times_.rbegin()->first;
    }
    std::string Bytes() const; // the encoding specified in histogram.h
    // Returns whether histogram_decode must accept `bytes` or reject them, or
    // nullopt if it may do either.
    static std::optional<bool> IsValidEncoding(const std::string &bytes);

    // Returns the fraction of requests in buckets above the bucket that
    // contains `us`.
    double ShareOver(uint64_t us) const;

  private:
    std::map<uint64_t, uint64_t> times_; // latency in us -> request count
    uint64_t count_ = 0;
};

// A sorted list of request latencies.
struct Latencies {
    std::vector<uint64_t> latencies_us;

    uint64_t Percentile(uint32_t per_million) const; // 0 if the list is empty
};

// Checks that two encoded histograms are equal, and shows their fields if not.
void ExpectEncoding(Trial &t, const std::string &seen,
                    const std::string &expected, const std::string &what);

// Returns whether `seen` is within 1 % of `expected`.
bool IsNear(uint64_t seen, uint64_t expected);

// Checks that a histogram has the same count as the model, and that its
// minimum, median, 99th percentile and maximum are within 1 %. For the failure
// message, `what` names the histogram and `interval` says what it measures.
void ExpectTimes(Trial &t, const StudentHistogram &seen,
                 const HistogramModel &right, const std::string &what,
                 const std::string &interval);

// Applies each call to both the student's histogram and the model.
struct HistogramTwin {
    explicit HistogramTwin(Trial &trial) : t(&trial), seen(trial)
    {
    }
    // Creates the student's histogram by decoding the encoding of `source`.
    HistogramTwin(Trial &trial, const HistogramModel &source);

    void Record(uint64_t us, uint64_t requests = 1);
    void RecordAll(const std::vector<Recorded> &times);
    void Merge(const HistogramTwin &from);

    void ExpectCount(const std::string &when) const;
    void ExpectPercentile(uint32_t per_million) const;
    // Checks the given percentiles, as well as the minimum and the maximum.
    void ExpectPercentiles(const std::vector<uint32_t> &shares) const;
    void ExpectMean() const;
    void ExpectOver(uint64_t us) const;
    // Checks the count, percentiles, mean and encoding against the model.
    void ExpectMatchesModel(const std::string &when) const;

    Trial *t;
    StudentHistogram seen;
    HistogramModel model;
};

// Commonly used percentiles, in millionths.
extern const std::vector<uint32_t> kShares;

} // namespace judge

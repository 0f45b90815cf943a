// student_histogram.h: test-side proxy for histogram.h and fanout.h. The
// student's code runs in the host process.
#pragma once

#include "judge/api/student_object.h"

extern "C" {
#include "dynamo/fanout.h"
#include "dynamo/histogram.h"
}

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

// A latency in microseconds and the number of requests with that latency.
using Recorded = std::pair<uint64_t, uint64_t>;

std::string ShowUs(uint64_t us);             // "20 us"
std::string ShowShare(uint32_t per_million); // "99.9 %"
std::string ShowReal(double number, int digits = 17);
// Formats a list of samples, such as "[20 us, 3 x 40 us]".
std::string ShowTimes(const std::vector<Recorded> &times);

class StudentHistogram : public StudentObject
{
  public:
    // Calls histogram_open and fails the test unless it succeeds.
    explicit StudentHistogram(Trial &t);
    // Calls histogram_open and returns its result code.
    static int Open(Trial &t);
    // Calls histogram_decode and returns its result code. Sets *histogram only
    // on success.
    static int Decode(Trial &t, const std::string &bytes,
                      std::optional<StudentHistogram> *histogram);
    // Copies a histogram that belongs to a load generator or hedge object,
    // using histogram_open and histogram_merge. `owner` is the object's handle.
    // The host's `function` provides two histograms, and `second` selects
    // between them.
    static StudentHistogram Of(Trial &t, const std::string &function, int owner,
                               bool second, const std::string &text);

    int Record(uint64_t us, uint64_t requests);
    // Calls histogram_record for each entry. Stops at the first error and
    // returns it.
    int RecordAll(const std::vector<Recorded> &times);
    uint64_t Count() const;
    uint64_t Over(uint64_t us) const;
    int Percentile(uint32_t per_million, uint64_t *us) const;
    int Mean(double *us) const;
    int Merge(const StudentHistogram &from);
    Encoded Encode(uint64_t capacity) const
    {
        return EncodeInto(capacity);
    }
    using StudentObject::Bytes;

    int FanoutOver(uint32_t calls, uint64_t us, double *share) const;
    int FanoutPercentile(uint32_t calls, uint32_t per_million,
                         uint64_t *us) const;

  private:
    StudentHistogram(Trial &t, Unopened)
        : StudentObject(t, "histogram", "histogram")
    {
    }
};

uint64_t StudentBucket(Trial &t, uint64_t us);
int StudentBounds(Trial &t, uint64_t bucket, uint64_t *least_us,
                  uint64_t *most_us);
int StudentBudget(Trial &t, uint32_t calls, uint32_t per_million,
                  uint32_t *calls_per_million);

// Like StudentHistogram::Of, but passes a NULL owner, and checks that the
// function returns NULL.
void ExpectNoHistogram(Trial &t, const std::string &function, bool second,
                       const std::string &text);
void ExpectHistogramNullsRefused(Trial &t);
void ExpectFanoutNullsRefused(Trial &t);

} // namespace judge

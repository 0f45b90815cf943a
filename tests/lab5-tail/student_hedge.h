// student_hedge.h: test-side proxy for hedge.h. The student's code runs in the
// host process.
#pragma once

#include "lab5-tail/student_histogram.h"

extern "C" {
#include "dynamo/hedge.h"
}

#include <cstdint>
#include <optional>
#include <vector>

namespace judge
{

struct HedgedRequest {
    uint64_t read;
    uint32_t replica;
};

class StudentHedge : public StudentObject
{
  public:
    // Calls hedge_open and fails the test unless it succeeds.
    StudentHedge(Trial &t, const hedge_config &config);
    // Calls hedge_open and returns its result code.
    static int Open(Trial &t, const hedge_config &config,
                    std::optional<StudentHedge> *hedge = nullptr);

    int Begin(uint64_t now_us, const std::vector<uint32_t> &replicas,
              uint64_t *read);
    int Due(uint64_t now_us, HedgedRequest *request);
    // These methods return nullopt for DYN_ENOENT. Any other error fails the
    // test.
    std::optional<HedgedRequest> Due(uint64_t now_us);
    std::optional<uint64_t> Next() const;
    int Answered(uint64_t read, uint32_t replica, uint64_t now_us);
    int GiveUp(uint64_t read, uint64_t now_us);
    // Returns nullopt for DYN_ENOENT. Any other error fails the test.
    std::optional<uint32_t> Coordinator() const;
    StudentHistogram Latency() const;
    StudentHistogram First() const;

  private:
    StudentHedge(Trial &t, Unopened) : StudentObject(t, "hedge", "hedge")
    {
    }
    int OpenWith(const hedge_config &config);
};

void ExpectHedgeNullsRefused(Trial &t);

} // namespace judge

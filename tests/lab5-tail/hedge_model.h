// hedge_model.h: checks the guarantees of hedge.h, and simulates replicas that
// serve hedged reads.
#pragma once

#include "lab5-tail/caller_fixture.h"
#include "lab5-tail/histogram_model.h"
#include "lab5-tail/student_hedge.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

// Calls the student's hedge object, and checks that hedge.h allows each result.
// It keeps a lower and an upper bound on the credit and on each read's delay.
class CheckedHedge
{
  public:
    CheckedHedge(Trial &t, const hedge_config &config)
        : seen(t, config), call(t), t_(t), config_(config),
          delays_{config.first_us}
    {
    }
    uint64_t Begin(uint64_t now_us, const std::vector<uint32_t> &replicas);
    // Calls hedge_due once. Returns whether it sent a hedged request.
    bool Due(uint64_t now_us);
    // Calls hedge_due until no hedged request is due.
    void AskAll(uint64_t now_us);
    std::optional<uint64_t> Next() const;
    // Returns whether this was the read's first reply.
    bool Answer(uint64_t read, uint32_t replica, uint64_t now_us);
    void GiveUp(uint64_t read, uint64_t now_us);
    void ExpectLatency() const;
    void ExpectFirst() const;
    void ExpectCoordinator(uint32_t replica) const;

    StudentHedge seen;
    Caller call;

  private:
    struct Read {
        uint64_t begun_us;
        std::vector<uint32_t> replicas;
        std::set<uint32_t> in_flight;
        bool may_hedge, must_hedge; // once its delay has expired
        bool answered = false;
        uint64_t earliest_us = UINT64_MAX, latest_us = 0; // end of the delay
    };
    // Lets a read use the delay that applied at the given number of samples.
    void AllowDelay(Read &read, size_t samples) const;
    void RecordFirst(uint64_t us);
    // Sets the time. Reads that may have lacked credit need not be hedged.
    void Advance(uint64_t now_us);
    // Fails if a read has to be hedged before `at_us`.
    void ExpectNoneDueBefore(uint64_t at_us, const std::string &result) const;

    Trial &t_;
    hedge_config config_;
    std::vector<uint64_t> delays_; // indexed by the number of samples
    std::vector<Read> reads_;
    HistogramModel latency_, first_;
    uint64_t now_us_ = 0, min_credit_ = 0, max_credit_ = HEDGE_CREDIT;
};

// The results of simulating a workload.
struct WorkloadResult : Latencies {
    uint64_t hedges = 0; // number of hedged requests
};

// A series of reads from replicas 0 to 2, which take turns being the first
// replica.
struct Workload {
    uint64_t reads, interval_us;
    // Returns the latency, in microseconds, of a request that reaches a replica
    // at `now_us`. Called once per request.
    std::function<uint64_t(uint64_t read, uint32_t replica, uint64_t now_us)>
        service;
};

// Simulates a workload. If `hedge` is NULL, no hedged requests are sent.
WorkloadResult SimulateReads(Trial &t, StudentHedge *hedge,
                             const Workload &workload);

} // namespace judge

// hedge_model.h: reference model for hedge.h, and a simulation of replicas that
// serve hedged reads.
#pragma once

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

// Remembers every read and reply, and derives each result from that history.
class HedgeModel
{
  public:
    explicit HedgeModel(const hedge_config &config) : config_(config)
    {
    }
    // The caller supplies `delay_us`, because a percentile from the student's
    // histogram may differ from the exact value by 1 %.
    uint64_t Begin(uint64_t now_us, const std::vector<uint32_t> &replicas,
                   uint64_t delay_us);
    std::optional<HedgedRequest> Due(uint64_t now_us);
    std::optional<uint64_t> Next() const;
    bool Answered(uint64_t read, uint32_t replica, uint64_t now_us);
    bool GiveUp(uint64_t read, uint64_t now_us);
    std::optional<uint32_t> Coordinator() const;
    // These methods return the samples of hedge_latency and hedge_first.
    Latencies Latency() const;
    Latencies First() const;
    // Explains the result of Next, for failure messages.
    std::string WhyNext() const;
    // Explains the result of Due, for failure messages.
    std::string Why(uint64_t now_us) const;

  private:
    struct Reply {
        uint32_t replica;
        uint64_t at_us;
    };
    struct Read {
        uint64_t begun_us, delay_us;
        std::vector<uint32_t> replicas;
        // The number of hedged requests that were sent before this read began.
        size_t earlier_hedges;
        std::vector<Reply> replies = {};
        std::optional<uint64_t> abandoned_us = {};
    };
    // Returns the number of replicas that a read has queried.
    size_t Queried(uint64_t read) const;
    bool IsInProgress(uint64_t read) const;
    bool IsWaiting(uint64_t read) const; // to query its second replica
    // Returns how many thousandths of a hedged request may be sent now.
    uint64_t Credit() const;
    // Returns the due time and number of the next read to be hedged.
    std::optional<std::pair<uint64_t, uint64_t>> NextInLine() const;
    // Formats a read, such as "read 3, which started at 20 us with a delay of
    // 50 us".
    std::string DescribeRead(uint64_t read) const;

    hedge_config config_;
    std::vector<Read> reads_; // indexed by read number
    std::set<uint64_t> hedged_;
    std::vector<uint64_t> replied_; // the read of each reply, in order
};

// Applies each call to both the student's hedge object and the model, and
// compares the results.
struct HedgeTwin {
    HedgeTwin(Trial &trial, const hedge_config &hedge)
        : t(&trial), config(hedge), seen(trial, hedge), model(hedge)
    {
    }
    uint64_t Begin(uint64_t now_us, const std::vector<uint32_t> &replicas);
    // Calls hedge_due once. Returns whether a hedged request was due.
    bool Due(uint64_t now_us);
    // Calls hedge_due until no hedged request is due.
    void AskAll(uint64_t now_us);
    void Next() const;
    void Answer(uint64_t read, uint32_t replica, uint64_t now_us);
    void GiveUp(uint64_t read, uint64_t now_us);
    void Coordinator() const;
    void ExpectLatency() const;
    void ExpectFirst() const;

    Trial *t;
    hedge_config config;
    StudentHedge seen;
    HedgeModel model;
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

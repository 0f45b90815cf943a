// hedge_model.h: reference model for hedge.h, and a simulation of replicas that
// serve hedged reads.
#pragma once

#include "lab5-tail/histogram_model.h"
#include "lab5-tail/student_hedge.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

class HedgeModel
{
  public:
    explicit HedgeModel(const hedge_config &config) : config_(config)
    {
    }
    // Returns whether there are enough samples to compute the delay from a
    // percentile.
    bool Learned() const
    {
        return first_.Count() >= HEDGE_LEARNED;
    }
    // The caller supplies `delay_us`, because a percentile from the student's
    // histogram may differ from the exact value by 1 %.
    uint64_t Begin(uint64_t now_us, const std::vector<uint32_t> &replicas,
                   uint64_t delay_us);
    std::optional<HedgedRequest> Due(uint64_t now_us);
    std::optional<uint64_t> Next() const;
    bool Answered(uint64_t read, uint32_t replica, uint64_t now_us);
    bool GiveUp(uint64_t read, uint64_t now_us);
    std::optional<uint32_t> Coordinator() const
    {
        return coordinator_;
    }
    const HistogramModel &Latency() const
    {
        return latency_;
    }
    const HistogramModel &First() const
    {
        return first_;
    }
    // Explains the result of Next, for failure messages.
    std::string WhyNext() const;
    // Explains the result of Due, for failure messages.
    std::string Why(uint64_t now_us) const;

  private:
    struct Read {
        uint64_t begun_us, due_us;
        std::vector<uint32_t> replicas; // only the first two replicas are kept
        bool asked = false;             // whether the hedged request was sent
        bool answered[2] = {false, false};
    };
    using Reads = std::map<uint64_t, Read>;

    // Returns the read that is next in line for a hedged request.
    Reads::const_iterator Waiting() const;
    // Formats a read, such as "read 3, which started at 20 us with a delay of
    // 50 us".
    static std::string DescribeRead(uint64_t number, const Read &read);

    hedge_config config_;
    uint64_t next_ = 0, credit_ = 0;
    Reads reads_; // reads in progress
    std::optional<uint32_t> coordinator_;
    HistogramModel latency_, first_;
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

// load_model.h: checks a load generator against the rules in load.h.
#pragma once

#include "lab5-tail/caller_fixture.h"
#include "lab5-tail/histogram_model.h"
#include "lab5-tail/student_load.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Calls the student's generator, and judges each result against a log of the
// requests that it has sent.
class CheckedLoad
{
  public:
    CheckedLoad(Trial &t, const load_config &config)
        : seen(t, config), call(t), t_(t), config_(config)
    {
    }
    uint64_t DueTime(uint64_t request) const
    {
        return config_.begin_us + request * config_.interval_us;
    }
    // Calls load_due once. Returns whether there was a request to send.
    bool Due(uint64_t now_us);
    // Calls load_due until there is nothing left to send.
    void SendAll(uint64_t now_us);
    void Next() const;
    size_t InFlight() const
    {
        return in_flight_.size();
    }
    // Replies to the nth oldest request in flight, counting from 0.
    void Answer(size_t nth, uint64_t now_us);
    void Late(uint64_t now_us) const;
    void ExpectLatency() const;
    void ExpectService() const;

    StudentLoad seen;
    Caller call;

  private:
    bool IsOverdue(uint64_t request, uint64_t now_us) const;
    bool CanSend(uint64_t now_us) const;
    // Returns the rule that forbids sending `departure` now, or NULL.
    const char *Forbids(const Departure &departure) const;

    Trial &t_;
    load_config config_;
    uint64_t now_us_ = 0;
    std::vector<uint64_t> sent_us_; // indexed by request
    std::vector<Departure> in_flight_;
    HistogramModel latency_, service_;
};

} // namespace judge

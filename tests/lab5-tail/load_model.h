// load_model.h: checks a load generator against the rules in load.h.
#pragma once

#include "lab5-tail/histogram_model.h"
#include "lab5-tail/student_load.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Logs every request that was sent, and judges proposed results against that
// log. Expected results are found by searching for one that violates no rule.
class LoadModel
{
  public:
    explicit LoadModel(const load_config &config) : config_(config)
    {
    }
    uint64_t DueTime(uint64_t request) const
    {
        return config_.begin_us + request * config_.interval_us;
    }
    // Returns the rule that forbids sending `departure` now, or NULL.
    const char *Forbids(const Departure &departure, uint64_t now_us) const;
    // Returns the departure that no rule forbids, if there is one.
    std::optional<Departure> Allowed(uint64_t now_us) const;
    // Like Allowed, but also logs the departure.
    std::optional<Departure> Due(uint64_t now_us);
    // Logs a reply. Returns false if no request is in flight on the connection.
    bool Answered(uint32_t connection, uint64_t now_us);
    // Returns how many requests are overdue (due but not sent).
    uint64_t Late(uint64_t now_us) const;
    HistogramModel Latency() const;
    HistogramModel Service() const;

  private:
    struct Trip {
        uint64_t sent_us;
        std::optional<uint64_t> replied_us;
    };
    bool IsOverdue(uint64_t request, uint64_t now_us) const;

    load_config config_;
    std::vector<Trip> trips_; // indexed by request
    // The requests in trips_ that have no reply, indexed by connection.
    std::map<uint32_t, uint64_t> in_flight_;
};

// Applies each call to both the student's load generator and the model, and
// compares the results.
struct LoadTwin {
    LoadTwin(Trial &trial, const load_config &config)
        : t(&trial), seen(trial, config), model(config)
    {
    }
    // Calls load_due once. Returns whether there was a request to send.
    bool Due(uint64_t now_us);
    // Calls load_due until there is nothing left to send.
    void SendAll(uint64_t now_us);
    void Next() const;
    void Answer(uint32_t connection, uint64_t now_us);
    void Late(uint64_t now_us) const;
    // Check the two histograms against the model.
    void ExpectLatency() const;
    void ExpectService() const;

    Trial *t;
    StudentLoad seen;
    LoadModel model;
};

} // namespace judge

// load_model.h: reference model for load.h.
#pragma once

#include "lab5-tail/histogram_model.h"
#include "lab5-tail/student_load.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace judge
{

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
    std::optional<Departure> Due(uint64_t now_us);
    std::optional<uint64_t> Next() const;
    // Returns false if no request is in flight on the connection.
    bool Answered(uint32_t connection, uint64_t now_us);
    uint64_t Late(uint64_t now_us) const;
    bool IsBusy(uint32_t connection) const
    {
        return busy_.count(connection) > 0;
    }
    const HistogramModel &Latency() const
    {
        return latency_;
    }
    const HistogramModel &Service() const
    {
        return service_;
    }

  private:
    struct Sent {
        uint64_t request, sent_us;
    };
    // Returns the lowest free connection, or the number of connections if all
    // are busy.
    uint32_t FirstFree() const;

    load_config config_;
    uint64_t next_ = 0;
    std::map<uint32_t, Sent> busy_;
    HistogramModel latency_, service_;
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

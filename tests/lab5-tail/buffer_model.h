// buffer_model.h: reference model for buffer.h.
#pragma once

#include "lab5-tail/student_buffer.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

// Records every put and derives each result from that history.
class BufferModel
{
  public:
    explicit BufferModel(uint32_t capacity) : capacity_(capacity)
    {
    }
    int Put(const Stored &object, bool durable, uint64_t *put);
    std::optional<std::string> Get(const std::string &key) const;
    std::optional<Stored> Next();
    int Written();
    std::optional<uint64_t> Answer();
    uint64_t AtRisk() const;
    // These methods explain the results of Next and Answer for failure
    // messages.
    std::string WhyNext() const;
    std::string WhyAnswer() const;

  private:
    struct PutRecord {
        Stored object;
        bool durable;
        // The first write of the key that started after this put, as an index
        // into writes_. nullopt means that the put is pending.
        std::optional<size_t> write = {};
    };
    bool IsOnDisk(const PutRecord &put) const;
    // Returns the keys of the matching puts that are not on disk.
    std::set<std::string>
    KeysWith(const std::function<bool(const PutRecord &)> &condition) const;
    std::set<std::string> BufferedKeys() const;
    std::set<std::string> UrgentKeys() const; // with a pending durable put

    uint32_t capacity_;
    std::vector<PutRecord> puts_;     // indexed by number
    std::vector<std::string> writes_; // the key of each write that has started
    size_t finished_ = 0;             // number of writes that have finished
    std::set<uint64_t> acknowledged_;
};

// Applies each call to both the student's buffer and the model, and compares
// the results.
struct BufferTwin {
    BufferTwin(Trial &trial, uint32_t capacity)
        : t(&trial), seen(trial, capacity), model(capacity)
    {
    }
    void Put(const std::string &key, const std::string &value,
             bool durable = false);
    void Get(const std::string &key) const;
    // Returns whether a write was started.
    bool Next();
    void Written();
    // Returns whether a put was acknowledged.
    bool Answer();
    void AtRisk() const;
    // Starts and finishes one write, and then acknowledges all durable puts
    // that are ready.
    void WriteOne();

    Trial *t;
    StudentBuffer seen;
    BufferModel model;
};

} // namespace judge

// buffer_model.h: reference model for buffer.h.
#pragma once

#include "lab5-tail/student_buffer.h"

#include <cstdint>
#include <map>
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
        std::string value;
        bool durable;
        uint64_t number;
    };
    struct Object {
        std::vector<PutRecord> puts;
        // The number of puts whose write has started, and the number whose
        // write has finished.
        size_t begun = 0, written = 0;
        bool IsDirty() const
        {
            return begun < puts.size();
        }
        bool HasPendingDurable() const;
    };
    // Returns the dirty object to write next, or end() if there is none.
    std::map<std::string, Object>::const_iterator First() const;

    uint32_t capacity_;
    uint64_t next_ = 0;
    std::map<std::string, Object> objects_; // the buffered objects
    std::optional<std::string> writing_;
    std::set<uint64_t> answers_; // durable puts ready to be acknowledged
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

// buffer_model.h: checks the guarantees of buffer.h.
#pragma once

#include "lab5-tail/caller_fixture.h"
#include "lab5-tail/student_buffer.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

// Calls the student's buffer, and judges each result against a log of the puts.
// A put must not repeat a value whose write has started, because a buffer may
// skip the second write. BufferedNode covers that case.
class CheckedBuffer
{
  public:
    CheckedBuffer(Trial &t, uint32_t capacity)
        : seen(t, capacity), call(t), t_(t), capacity_(capacity)
    {
    }
    void Put(const std::string &key, const std::string &value,
             bool durable = false);
    void Get(const std::string &key) const;
    // Returns whether a write was started.
    bool Next();
    // Finishes the write in progress, if there is one.
    void Written();
    // Returns whether a put was acknowledged.
    bool Answer();
    void AtRisk() const;
    // Starts and finishes one write, and then acknowledges all durable puts
    // that are ready.
    void WriteOne();

    StudentBuffer seen;
    Caller call;

  private:
    enum Stage { kDirty, kWriting, kOnDisk };
    struct LoggedPut {
        std::string key;
        bool durable;
        Stage stage = kDirty;
        uint64_t waited = 0; // number of other writes
    };
    // Returns the keys of the matching puts that are not on disk.
    std::set<std::string>
    KeysWith(const std::function<bool(const LoggedPut &)> &condition) const;
    std::set<std::string> UnwrittenKeys() const;
    // Checks the limits on the order of writes, given that `key` is next.
    void ExpectFairOrder(const std::string &key);

    Trial &t_;
    uint32_t capacity_;
    std::vector<LoggedPut> puts_; // indexed by number
    std::map<std::string, std::string> latest_;
    std::set<uint64_t> ready_; // durable puts that can be acknowledged
    bool writing_ = false;
    bool skipped_urgent_ = false; // in the previous write
};

} // namespace judge

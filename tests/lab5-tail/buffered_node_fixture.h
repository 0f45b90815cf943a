// buffered_node_fixture.h: a node that consists of the student's write buffer
// and a simulated disk. It checks that no acknowledged put is lost or hidden.
//
// Unlike CheckedBuffer, the node accepts any order of writes and any rejected
// put, so it fails only if the buffer harms a client. It reports safety
// failures, and may therefore be used only by public tests.
#pragma once

#include "lab5-tail/student_buffer.h"

#include <deque>
#include <map>
#include <set>
#include <vector>

namespace judge
{

class BufferedNode
{
  public:
    BufferedNode(Trial &t, uint32_t capacity) : t_(t), buffer_(t, capacity)
    {
    }

    // These methods treat DYN_ENOMEM as a call that had no effect.
    void Put(const std::string &key, const std::string &value,
             bool durable = false);
    bool StartWrite(); // returns whether it started a write
    void FinishWrite();

    // Acknowledges one durable put, which must be on disk. Returns whether
    // there was such a put.
    bool Acknowledge();
    // Reads a key from the buffer, or else from the disk. The value must not be
    // older than the latest acknowledged put.
    void Read(const std::string &key);
    // Writes until the buffer has nothing left to write. The disk must then
    // hold every acknowledged put, and no durable put may still be waiting.
    void Drain();

  private:
    // Each count is a length of a prefix of `values`.
    struct Key {
        std::vector<std::string> values; // of the accepted puts, oldest first
        size_t acknowledged = 0;         // up to the latest acknowledged put
        size_t durable = 0; // up to the latest acknowledged durable put
        std::optional<std::string> disk;
    };

    // Checks that `seen` was written by the `count`-th put of the key (1-based)
    // or by a later put. `place` says where the value came from.
    void ExpectNotOlder(Harm harm, const std::string &key, size_t count,
                        const std::optional<std::string> &seen,
                        const std::string &place);
    void ExpectDurableOnDisk(const std::string &key);

    Trial &t_;
    StudentBuffer buffer_;
    std::map<std::string, Key> keys_;
    // Maps the number of each accepted put to its key and its count.
    std::map<uint64_t, std::pair<std::string, size_t>> puts_;
    std::set<uint64_t> waiting_; // unacknowledged durable puts
    // The writes in progress. A correct buffer starts only one at a time.
    std::deque<Stored> writes_;
};

} // namespace judge

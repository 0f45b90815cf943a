// quorum_reader_fixture.h: a caller of the student's client that checks what a
// fresh read depends on: a get queries the replicas of the newest view, and
// completes only after R of them have replied.
//
// Unlike CheckedClient, the reader ignores polling, coordinators and gets that
// complete too late, so it fails only if a get can return stale data. It
// declares that harm, and may therefore be used only by public tests.
#pragma once

#include "lab5-tail/student_client.h"

#include <map>
#include <set>

namespace judge
{

class QuorumReader
{
  public:
    QuorumReader(Trial &t, uint32_t r)
        : t_(t), client_(t, {{1}, r, 1000, 100}), r_(r)
    {
    }

    // These methods treat DYN_ENOMEM as a call that had no effect. Views with
    // the same stamp must be equal.
    void Learn(const StoreView &view);
    // Returns the get's number and the nodes that it queries, or nullopt.
    std::optional<StartedGet> Get(uint32_t partition);
    void Answer(uint64_t get, uint32_t node);

    // The results of these calls do not matter here.
    void GiveUp(uint64_t get);
    void Missing(uint32_t node);

  private:
    struct Replies {
        std::set<uint32_t> queried, replied;
        bool open = true; // neither complete nor abandoned
    };

    [[noreturn]] void FailStale(const std::string &expected,
                                const std::string &seen);

    Trial &t_;
    StudentClient client_;
    uint32_t r_;
    std::optional<StoreView> newest_;
    std::map<uint64_t, Replies> gets_;
};

} // namespace judge

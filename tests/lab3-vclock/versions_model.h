// versions_model.h: clocks and sets of versions as the contracts define them, in
// the plainest way.
#pragma once

#include "check/history.h"
#include "harness/api/contract_checks.h"
#include "lab3-vclock/student_dvv.h"
#include "lab3-vclock/student_siblings.h"

#include <map>
#include <string>
#include <vector>

namespace judge
{

// ---- vclock.h ----

uint64_t CounterOf(const Clock &clock, node_id node);
int OrderOf(const Clock &a, const Clock &b);
Clock Merged(const Clock &a, const Clock &b);
Clock Truncated(Clock clock, size_t most);
std::string BytesOf(const Clock &clock);

// The clocks of a history's writes, each truncated to `most`; 0: none is.
std::vector<Clock> ClocksOf(const vclock_history &history, size_t most);
// Whether the student has written vclock_truncate, which is part D's. Until then tests of
// other parts put nothing that it is needed for.
bool CanTruncate(Trial &t);
// That the bytes are decoded, and written again as they were.
template <class Thing>
void ExpectDecoded(Trial &t, int code, const std::optional<Thing> &made,
                   const std::string &bytes)
{
    t.ExpectCode(DYN_OK, code, "the decoding of sound bytes");
    ExpectBytes(t, made->Bytes(), bytes, "the bytes that were decoded");
}

// Whether the later of two writes has seen the earlier one.
bool HasSeen(const vclock_history &history, size_t later, size_t earlier);

// ---- siblings.h ----

class SiblingsModel
{
  public:
    int Add(const Clock &clock, const std::string &value);
    void Merge(const SiblingsModel &from);
    Clock Context() const;
    int Put(const Clock &context, node_id node, uint64_t time_ms,
            const std::string &value, size_t most);
    // By the bytes of the clocks.
    const std::map<std::string, ClockedVersion> &Versions() const
    {
        return versions_;
    }
    std::string Bytes() const;

  private:
    uint64_t HighestOf(node_id node, const Clock &context) const;

    std::map<std::string, ClockedVersion> versions_;
};

struct PutOutcome {
    int code;
    SiblingsModel set; // after the put
};

// What may become of a put: first what SiblingsModel::Put makes of it. There is more where
// the new pair is the oldest of too many. The contract allows to refuse the put; and an
// earlier one asked to drop that pair as any other, which still earns all points.
std::vector<PutOutcome> OutcomesOfPut(const SiblingsModel &set,
                                      const Clock &context, node_id node,
                                      uint64_t time_ms,
                                      const std::string &value, size_t most);

// ---- dvv.h ----

class DvvModel
{
  public:
    int Put(const Clock &context, node_id node, uint64_t time_ms,
            const std::string &value);
    void Merge(const DvvModel &from);
    const Clock &Context() const
    {
        return clock_;
    }
    const std::map<Dot, std::string> &Versions() const
    {
        return versions_;
    }
    std::string Bytes() const;

  private:
    Clock clock_;
    std::map<Dot, std::string> versions_;
};

// ---- Inputs ----

// A clock of some of the nodes 1 .. nodes, with counters of 1 .. most.
Clock ChooseClock(Trial &t, uint64_t nodes, uint64_t most);
// One with counters, times and nodes at the ends of their ranges.
Clock ChooseWideClock(Trial &t);

// ---- What is expected ----

void ExpectClock(Trial &t, const StudentClock &seen, const Clock &expected,
                 const std::string &what);
void ExpectVersions(Trial &t, const StudentSiblings &seen,
                    const SiblingsModel &expected, const std::string &what);
bool HasVersions(const StudentSiblings &seen, const SiblingsModel &expected);
// The versions and the clock.
void ExpectVersions(Trial &t, const StudentDvv &seen, const DvvModel &expected,
                    const std::string &what);

} // namespace judge

// versions_model.h: simple reference models of vector clocks, sibling sets and
// dotted version vectors.
#pragma once

#include "consistency/history.h"
#include "judge/api/contract_checks.h"
#include "lab3-vclock/report_fixture.h"
#include "lab3-vclock/student_dvv.h"
#include "lab3-vclock/student_siblings.h"

#include <map>
#include <memory>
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

// Returns the clock of each write in a history, truncated to `most` entries. If
// `most` is 0, the clocks are not truncated.
std::vector<Clock> ClocksOf(const vclock_history &history, size_t most);
// Returns true if the student has implemented vclock_truncate, which belongs to
// part D. If not, the tests of other parts avoid puts that need truncation.
bool CanTruncate(Trial &t);
// Checks that decoding succeeded, and that encoding the result reproduces the
// input.
template <class Thing>
void ExpectDecoded(Trial &t, int code, const std::optional<Thing> &made,
                   const std::string &bytes)
{
    t.ExpectCode(DYN_OK, code, "decoding a valid encoding");
    ExpectBytes(t, made->Bytes(), bytes,
                "re-encoding reproduces the decoded input");
}

// Encodes an object and returns the decoded copy. Half of the time, the copy
// also replaces the object, as it does when a node loads it from storage.
template <class Thing>
Thing Reload(Trial &t, Thing *thing)
{
    std::optional<Thing> copy;

    t.ExpectCode(DYN_OK, Thing::Decode(t, thing->Bytes(), &copy),
                 "decoding the encoding of " + thing->Name());
    return t.Choose(2) == 0 ? *copy : *thing = *copy;
}

// Returns true if write `later` descends from write `earlier`.
bool DescendsFrom(const vclock_history &history, size_t later, size_t earlier);

// ---- siblings.h ----

// Remembers every version that the set was ever offered, and derives the
// current versions from that history.
class SiblingsModel
{
  public:
    int Add(const Clock &clock, const std::string &value);
    void Merge(const SiblingsModel &from);
    Clock Context() const;
    int Put(const Clock &context, node_id node, uint64_t time_ms,
            const std::string &value, size_t most);
    // Returns the current versions, keyed by their encoded clocks.
    std::map<std::string, ClockedVersion> Versions() const;
    std::string Bytes() const;

  private:
    // Returns true unless history_[index] is superseded or is a duplicate.
    bool IsCurrent(size_t index) const;

    std::vector<ClockedVersion> history_; // in order of arrival
};

struct PutOutcome {
    int code;
    SiblingsModel set; // the set after the put
};

// Returns the acceptable outcomes of a put. The first is the result of
// SiblingsModel::Put. Two more are acceptable if the clock has too many entries
// and the new entry is the oldest:
// - The put is rejected, which siblings.h allows.
// - The new entry is truncated like any other, as the first release of
//   siblings.h specified. Classes that use that release do not count
//   SiblingsPut.NeverTruncatesTheNewEntry, the test that forbids this.
std::vector<PutOutcome> OutcomesOfPut(const SiblingsModel &set,
                                      const Clock &context, node_id node,
                                      uint64_t time_ms,
                                      const std::string &value, size_t most);

// ---- dvv.h ----

// Remembers every put in the set's causal history. The current versions are
// those that no put has read, and a merge is the union of two histories. A real
// set must reach the same results without the history.
class DvvModel
{
  public:
    int Put(const Clock &context, node_id node, uint64_t time_ms,
            const std::string &value);
    void Merge(const DvvModel &from);
    Clock Context() const;
    std::map<Dot, std::string> Versions() const;
    std::string Bytes() const;

  private:
    struct Write {
        Clock read; // the put's context
        node_id node;
        Stamp stamp;
        std::string value;
    };

    // Sets share their common writes, so a write's address identifies it.
    std::vector<std::shared_ptr<const Write>> history_;
};

// ---- Input generators ----

// Generates a clock with entries for a random subset of the nodes 1 .. nodes,
// and counters in 1 .. most.
Clock ChooseClock(Trial &t, uint64_t nodes, uint64_t most);
// Generates a clock whose node IDs, counters and timestamps are boundary
// values. Counters and timestamps reach 2^63 only if `extreme` is set.
Clock ChooseWideClock(Trial &t, bool extreme = false);

// Maps small node IDs and timestamps to the ones that a case uses. Most cases
// keep them. The others use large ones, like the actor IDs of lab 4 and the
// timestamps of real nodes.
class NumberRange
{
  public:
    explicit NumberRange(Trial &t);

    node_id Node(uint64_t small) const;  // for 1 .. 4
    uint64_t Time(uint64_t small) const; // for 0 .. 5
    // Like ChooseClock, for up to four nodes.
    Clock Choose(uint64_t nodes, uint64_t most) const;

  private:
    Trial &t_;
    bool wide_;
};

// ---- Checks ----

// Truncates the student's copy of `clock`, and checks that only the oldest
// entries were removed. Returns the remaining entries.
Clock ExpectTruncates(Trial &t, StudentClock *made, const Clock &clock,
                      size_t most);

void ExpectClock(Trial &t, const StudentClock &seen, const Clock &expected,
                 const std::string &what);
// The same, given the result of seen.All().
void ExpectClock(Trial &t, const StudentClock &seen, const Clock &all,
                 const Clock &expected, const std::string &what);
void ExpectVersions(Trial &t, const StudentSiblings &seen,
                    const SiblingsModel &expected, const std::string &what);
void ExpectVersions(Trial &t, const std::vector<ClockedVersion> &seen,
                    const SiblingsModel &expected, const std::string &what);
void ExpectVersions(Trial &t, const std::map<Dot, std::string> &seen,
                    const DvvModel &expected, const std::string &what);
bool HasVersions(const StudentSiblings &seen, const SiblingsModel &expected);
// Compares both the versions and the clock of a set with the model.
void ExpectVersions(Trial &t, const StudentDvv &seen, const DvvModel &expected,
                    const std::string &what);

} // namespace judge

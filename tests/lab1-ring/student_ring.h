// student_ring.h: ring.h as a test sees it, with the student's code far away.
#pragma once

#include "harness/api/graded_test.h"
#include "harness/api/student_object.h"
#include "harness/base/contract.h"

#include <optional>
#include <string>
#include <vector>

namespace judge
{

using Nodes = std::vector<node_id>;

// As in the contract, but with an order.
struct Position {
    uint64_t hi = 0, lo = 0;

    bool operator==(const Position &other) const
    {
        return hi == other.hi && lo == other.lo;
    }
    bool operator<(const Position &other) const
    {
        return hi != other.hi ? hi < other.hi : lo < other.lo;
    }
};

std::string Show(const Nodes &nodes);        // "[4, 0, 2]"
std::string Show(const Position &position);  // hi and lo: "0x2a:0x0"
std::string Show(const ring_config &config); // "strategy 1, T 4, seed 0x7"
std::string ShowDoubles(const std::vector<double> &numbers);

// One ring in the host, closed when its trial ends. Each function is the one
// of the contract; those with a plain result expect DYN_OK.
class StudentRing
{
  public:
    // ring_open, which must succeed.
    StudentRing(Trial &t, const ring_config &config);
    // ring_decode of bytes, which must succeed.
    StudentRing(Trial &t, const std::string &bytes);

    // ring_decode of sound bytes, which may fail. One such ring is open at a time.
    static int Decode(Trial &t, const std::string &bytes,
                      std::optional<StudentRing> *ring);

    int Join(node_id node, uint32_t weight);
    int JoinAt(node_id node, const std::vector<Position> &tokens);
    int JoinAt(node_id node, const std::vector<Position> &tokens,
               uint64_t count); // more: the others lie at one place
    int Leave(node_id node);
    void Close();

    Nodes Members();
    void ExpectMembers(const Nodes &due);
    uint64_t MemberCount(size_t capacity, Nodes *nodes);

    int Lookup(Position at, node_id *node);
    node_id Lookup(Position at);
    int PreferenceList(Position at, size_t n, Nodes *list);
    Nodes PreferenceList(Position at, size_t n);
    // Many at once: quick, and a step each.
    std::vector<Nodes> PreferenceLists(const std::vector<Position> &at,
                                       size_t n);
    int Successors(Position at, size_t skip, size_t capacity, Nodes *list);

    int Partition(Position at, uint32_t *partition);
    int Owner(uint32_t partition, node_id *node);
    Nodes Owners(); // of every partition

    Encoded Encode(size_t capacity);
    std::string Encode(); // with room enough

    int Shares(size_t n, size_t capacity, std::vector<double> *shares);
    uint64_t Metadata();
    int Moved(StudentRing &after, size_t n, const std::vector<Position> &keys,
              struct ring_moved *moved);

    // Whether the last call wrote its results and nothing else, so nothing at all if it
    // failed (err.h).
    bool OnlyResults() const
    {
        return only_results_;
    }

    const ring_config &Config() const
    {
        return config_;
    }
    int Handle() const
    {
        return handle_;
    }
    std::string Name() const
    {
        return "ring " + std::to_string(handle_);
    }

  private:
    // Of a ring that has been decoded.
    StudentRing(Trial &t, const std::string &bytes, int handle);
    void Decoded(const std::string &bytes);
    void CloseAtEnd();
    void CheckStored(int code, bool untouched, const std::string &function);

    Trial *t_;
    ring_config config_;
    int handle_;
    bool only_results_ = true;
    std::shared_ptr<bool> open_;
};

// FailEachOfQuestion for ring_lookup, ring_preference_list and ring_successors of a ring
// with three members.
void FailEachOfWalks(Trial &t, StudentRing &ring,
                     const std::function<void()> &unchanged);

// Functions that need no ring, and calls with arguments that are wrong.
Position StudentPosition(Trial &t, const std::string &key);
Position StudentToken(Trial &t, uint64_t seed, node_id node, uint32_t index);
// Closed at once. *only_results: as StudentRing::OnlyResults.
int StudentOpen(Trial &t, const ring_config &config,
                bool *only_results = nullptr);
// The same; `what` tells in the story what the bytes are.
int StudentDecode(Trial &t, const std::string &bytes, const std::string &what,
                  bool *only_results = nullptr);
double StudentEfficiency(Trial &t, const std::vector<double> &loads);
double StudentImbalance(Trial &t, const std::vector<double> &loads,
                        double threshold);

} // namespace judge

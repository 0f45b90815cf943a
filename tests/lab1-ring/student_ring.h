// student_ring.h: test-side proxy for ring.h. The student's code runs in the
// host process.
#pragma once

#include "judge/api/student_object.h"
#include "judge/support/contract.h"

#include <optional>
#include <string>
#include <vector>

namespace judge
{

using Nodes = std::vector<node_id>;

// Equivalent to struct position, with comparison operators.
struct Position {
    uint64_t hi = 0, lo = 0;

    auto operator<=>(const Position &) const = default;
};

std::string Show(const Nodes &nodes);        // "[4, 0, 2]"
std::string Show(const Position &position);  // hi and lo: "0x2a:0x0"
std::string Show(const ring_config &config); // "strategy 1, T 4, seed 0x7"
std::string ShowDoubles(const std::vector<double> &numbers);

// A ring in the host process. It is closed when the trial ends. Each method
// calls the corresponding function in ring.h. Methods that return a result
// instead of an error code fail the test unless the call returns DYN_OK.
class StudentRing : public StudentObject
{
  public:
    // Calls ring_open, which must succeed.
    StudentRing(Trial &t, const ring_config &config);
    // Calls ring_decode, which must succeed.
    StudentRing(Trial &t, const std::string &bytes);

    // Calls ring_decode on valid input and returns its error code. Only one
    // ring created this way can be open at a time.
    static int Decode(Trial &t, const std::string &bytes,
                      std::optional<StudentRing> *ring);

    int Join(node_id node, uint32_t weight);
    int JoinAt(node_id node, const std::vector<Position> &tokens);
    // If `count` exceeds tokens.size(), the list is padded with tokens that all
    // have the same position.
    int JoinAt(node_id node, const std::vector<Position> &tokens,
               uint64_t count);
    int Leave(node_id node);

    Nodes Members();
    void ExpectMembers(const Nodes &expected);
    uint64_t MemberCount(size_t capacity, Nodes *nodes);

    int Lookup(Position at, node_id *node);
    node_id Lookup(Position at);
    Nodes Lookups(const std::vector<Position> &at); // in one round trip
    int PreferenceList(Position at, size_t n, Nodes *list);
    Nodes PreferenceList(Position at, size_t n);
    // Looks up many positions in one round trip. Each call still appears as a
    // separate step in the failure report.
    std::vector<Nodes> PreferenceLists(const std::vector<Position> &at,
                                       size_t n);
    int Successors(Position at, size_t skip, size_t capacity, Nodes *list);

    int Partition(Position at, uint32_t *partition);
    int Owner(uint32_t partition, node_id *node);
    Nodes Owners(); // indexed by partition

    Encoded Encode(size_t capacity);
    std::string Encode(); // uses a 64 KB buffer

    int Shares(size_t n, size_t capacity, std::vector<double> *shares);
    uint64_t Metadata();
    int Moved(StudentRing &after, size_t n, const std::vector<Position> &keys,
              struct ring_moved *moved);

    const ring_config &Config() const
    {
        return config_;
    }

  private:
    // Wraps a ring that has already been decoded.
    StudentRing(Trial &t, const std::string &bytes, int handle);
    void Decoded(const std::string &bytes);
    void CheckStored(int code, bool untouched, const std::string &function);

    ring_config config_;
};

// The remaining proxies wrap calls that do not take a ring, or whose arguments
// may be invalid.
Position StudentPosition(Trial &t, const std::string &key);
Position StudentToken(Trial &t, uint64_t seed, node_id node, uint32_t index);
// Calls ring_open, closes the ring immediately, and returns the error code.
int StudentOpen(Trial &t, const ring_config &config);
// Like StudentOpen, but calls ring_decode. `what` describes the input in the
// failure report.
int StudentDecode(Trial &t, const std::string &bytes, const std::string &what);
double StudentEfficiency(Trial &t, const std::vector<double> &loads);
double StudentImbalance(Trial &t, const std::vector<double> &loads,
                        double threshold);

} // namespace judge

// twin_fixture.h: runs the student's ring and the reference model side by side.
// Also declares the input generators and checks that are shared by several
// parts of the lab.
#pragma once

#include "lab1-ring/ring_model.h"

#include <functional>
#include <string>
#include <vector>

namespace judge
{

// Advice that a failure report appends to the result of an incorrect lookup.
constexpr char kTokenOrderAdvice[] =
    ". If the search looks right, check how the tokens are compared and sorted "
    "(handouts/lab1.html#members)";

// Checks that only members own partitions, and that each member's partition
// count is within `slack` of its quota (strategy 3).
void CheckQuotas(Trial &t, const RingModel &model, const Nodes &owners,
                 uint64_t slack = 0);

// A mistake at a boundary should fail only the tests about that boundary. The
// other tests pass their inputs through these functions.

// Replaces positions past the largest token with 0, which has the same walk.
std::vector<Position> AvoidWrap(const RingModel &model,
                                std::vector<Position> positions);
// Moves a position slightly if it is on a token, differs from one only in `lo`,
// or is the last position of a partition. Also applies AvoidWrap.
Position AvoidTokens(const RingModel &model, Position at);
// Limits the length of a list so that it omits at least one member. The result
// may be 0.
size_t AvoidFullList(const RingModel &model, size_t n);

// Applies the same calls to the student's ring and to the model, and checks
// that both return the same error code.
class Twin
{
  public:
    Twin(Trial &t, const ring_config &config)
        : ring(t, config), model(config), t_(t)
    {
    }

    int Join(node_id node, uint32_t weight);
    int JoinAt(node_id node, const std::vector<Position> &tokens);
    int Leave(node_id node);

    // Compares the first n nodes (n >= 1) of each position's walk with the
    // model. Also checks ring_lookup for each position.
    void CompareWalksExactly(const std::vector<Position> &positions, size_t n);
    // Like CompareWalksExactly, after applying AvoidTokens and AvoidFullList.
    void CompareWalks(const std::vector<Position> &positions, size_t n);
    void CompareSuccessors(Position at, size_t skip, size_t capacity);
    // Returns the student's owners under strategy 3, and otherwise no nodes.
    Nodes Table();

    StudentRing ring;
    RingModel model;

  private:
    Trial &t_;
};

// Compares two encodings. On a mismatch, the failure report names the first
// field that differs.
void CompareEncodings(Trial &t, const RingModel &model,
                      const std::string &expected, const std::string &seen);

// Random input generators. Smaller choices produce simpler inputs.
ring_config ChooseConfig(Trial &t, ring_strategy strategy);
ring_config ChooseAnyConfig(Trial &t);        // any strategy
ring_config ChoosePartitionsConfig(Trial &t); // strategy 2 or 3
node_id ChooseNode(Trial &t);
Position ChoosePosition(Trial &t);
std::vector<Position> ChoosePositions(Trial &t, size_t count);
// Chooses a position at or next to a token or the start of a partition, where
// ties and off-by-one errors show. Avoids boundaries that may be rounded.
Position ChooseBoundary(Trial &t, const RingModel &model);
// Chooses `count` positions, most of them boundaries.
std::vector<Position> ChooseBoundaries(Trial &t, const RingModel &model,
                                       size_t count);
// Joins between `min` and `max` nodes, each with a random weight in 1 ..
// max_weight.
void JoinSome(Trial &t, Twin &twin, size_t min, size_t max,
              uint32_t max_weight);
// Whether explicit tokens may have the position of another token or of the
// start of a partition. Most tests avoid such ties, so that a mistake with ties
// costs only a few points.
enum class Ties { Avoid, Favour };
// Chooses up to four tokens for ring_join_at, most of them at boundaries.
std::vector<Position> ChooseTokens(Trial &t, const RingModel &model, Ties ties);
// These perform a random join or leave, which the ring may have to reject.
void JoinAny(Trial &t, Twin &twin, Ties ties = Ties::Avoid);
void LeaveAny(Trial &t, Twin &twin);

// A join or leave under strategy 3. A table of owners is empty while there are
// no members.
struct TableChange {
    const RingModel &model; // includes the change
    node_id node;
    Nodes before, after;
};
// Makes random joins and leaves under strategy 3, and checks each of them.
void RunTableHistory(Trial &t, uint32_t max_weight,
                     const std::function<void(const TableChange &)> &check);

// Returns true if the student has implemented the ring's strategy. Strategies 2
// and 3 belong to part B, and students may complete part C without them.
bool IsStrategyImplemented(Twin &twin);

// ---- Checks that apply to every strategy ----

void CheckLeaves(Trial &t, const ring_config &config);
// lookups in an empty ring
void CheckEmpty(Trial &t, const ring_config &config);
// preference list lengths
void CheckLengths(Trial &t, const ring_config &config);

// Returns the nodes that are in `from` but not in `in`.
Nodes Missing(const Nodes &from, const Nodes &in);

} // namespace judge

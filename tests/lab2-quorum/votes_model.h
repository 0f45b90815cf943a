// votes_model.h: brute-force reference models of vote counting (quorum.h) and
// of choosing among replies (masking.h).
#pragma once

#include "lab2-quorum/student_quorum.h"

#include <map>
#include <set>
#include <vector>

namespace judge
{

// A model of a quorum that records each voter's first vote.
class VoteModel
{
  public:
    VoteModel(std::vector<node_id> voters, size_t needed)
        : voters_(std::move(voters)), needed_(needed)
    {
    }

    int Vote(node_id voter, bool yes); // returns the suggested code
    int Decision() const;
    uint64_t Count(bool yes) const;
    std::vector<node_id> Silent() const;

  private:
    std::vector<node_id> voters_;
    size_t needed_;
    std::map<node_id, bool> votes_;
};

// Applies the same votes to the student's quorum and to the model, and compares
// their results.
class VoteTwin
{
  public:
    VoteTwin(Trial &t, const std::vector<node_id> &voters, size_t needed)
        : quorum(t, voters, needed), model(voters, needed), t_(t)
    {
    }

    void Vote(node_id voter, bool yes);
    void VoteYes(node_id voter)
    {
        Vote(voter, /*yes=*/true);
    }
    void VoteNo(node_id voter)
    {
        Vote(voter, /*yes=*/false);
    }
    void CompareDecision();
    void CompareCounts();
    void CompareSilent(size_t capacity = 2000);

    StudentQuorum quorum;
    VoteModel model;

  private:
    Trial &t_;
};

// Generates a node ID that is either small or at one end of the valid range.
node_id ChooseNode(Trial &t);
// Generates between `min` and `max` distinct node IDs, in random order.
std::vector<node_id> ChooseVoters(Trial &t, size_t min, size_t max);

// Returns the minimum overlap between subsets of sizes a and b of n nodes, by
// trying all pairs of subsets. n must be at most 8.
uint32_t FewestShared(uint32_t n, uint32_t a, uint32_t b);

// Makes all replies from the same node identical, so that it does not matter
// which of them counts.
std::vector<RegisterReply>
WithConsistentDuplicates(std::vector<RegisterReply> replies);

// The highest version that f + 1 distinct nodes vouch for, and the values that
// masking_choose may pick for it. `values` is empty if no pair is vouched for.
struct Vouched {
    version at = {0, 0};
    std::set<std::vector<uint8_t>> values;
};
Vouched HighestVouched(const std::vector<RegisterReply> &replies, uint32_t f);

// Checks the result of masking_choose against HighestVouched.
void CompareChoice(Trial &t, const std::vector<RegisterReply> &replies,
                   uint32_t f);

// Checks that f + 1 nodes have reached the result of masking_counter, and that
// at most f nodes have exceeded it.
void CompareCounter(Trial &t, const std::vector<RegisterReply> &replies,
                    uint32_t f);

} // namespace judge

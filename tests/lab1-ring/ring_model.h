// ring_model.h: a brute-force reference model of ring.h. It favours simplicity
// over speed and shares no code with solution/.
#pragma once

#include "lab1-ring/student_ring.h"

#include <map>
#include <string>
#include <vector>

namespace judge
{

Position PositionOf(const std::string &key);
Position TokenOf(uint64_t seed, node_id node, uint32_t index);

// Appends the MD5 checksum to an encoded table, as ring_encode does.
std::string Sealed(const std::string &bytes);

struct ModelMember {
    uint32_t weight = 1;
    std::vector<Position> tokens; // strategies 1 and 2
};

// The minimum and maximum number of partitions that a member may own under
// strategy 3.
struct Quota {
    uint64_t least, most;
};

class RingModel
{
  public:
    explicit RingModel(const ring_config &config) : config_(config)
    {
    }

    // These methods return DYN_OK or the error that ring.h specifies. A failed
    // call changes nothing.
    int Join(node_id node, uint32_t weight);
    int JoinAt(node_id node, const std::vector<Position> &tokens);
    int Leave(node_id node);

    size_t Size() const
    {
        return members_.size();
    }
    Nodes Members() const;
    bool Has(node_id node) const
    {
        return members_.contains(node);
    }

    // Returns the walk of a position, which lists all members in order. The
    // model does not assign partitions, so under strategy 3 the caller must
    // pass the student's table of owners as `owners`.
    Nodes Walk(Position at, const Nodes &owners = {}) const;
    Nodes Walk(Position at, size_t n, const Nodes &owners = {}) const;
    uint32_t PartitionOf(Position at) const;
    Position PartitionStart(uint32_t partition) const; // Q wraps around to 0
    std::vector<std::pair<Position, node_id>> Tokens() const; // sorted
    std::vector<double> Shares(size_t n, const Nodes &owners = {}) const;
    uint64_t Metadata() const;

    std::map<node_id, Quota> Quotas() const;
    std::string Encoding(const Nodes &owners) const;

    const ring_config &Config() const
    {
        return config_;
    }

    // Explains the result of the last join. Returns an empty string if the
    // result needs no explanation.
    const std::string &Why() const
    {
        return why_;
    }
    // Describes the first tokens or partition owners on a walk, for use in a
    // failure report.
    std::string ExplainWalk(Position at, const Nodes &owners) const;
    // Returns the name of the encoded field that contains the given byte
    // offset.
    std::string FieldAt(size_t offset) const;

  private:
    uint64_t TotalWeight() const;

    // Returns the position at which a walk starts (strategies 1 and 2).
    Position WalkStart(Position at) const;

    ring_config config_;
    std::map<node_id, ModelMember> members_;
    std::string why_;
};

// These functions build configurations for strategies 1 and 3, respectively.
ring_config Tokens(uint32_t tokens, uint64_t seed = 1);
ring_config Partitions(uint32_t partitions, uint64_t seed = 1);

// Counts the partitions that each node owns.
std::map<node_id, uint64_t> Count(const Nodes &owners);

} // namespace judge

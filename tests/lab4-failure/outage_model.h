// outage_model.h: runs a policy against the simulated cluster, and counts its
// messages and the requests that succeed.
#pragma once

#include "lab4-failure/outage_cluster_model.h"

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// The percentage of requests that must succeed in each of the graded steps.
constexpr uint64_t kOutageLowerTarget = 85, kOutageFullTarget = 94;
// Grading uses a secret series of outages, which may be harder than the one at
// home. It lowers both targets by this many percentage points, so that a policy
// that barely passes at home does not lose points by chance.
constexpr uint64_t kOutageAllowance = 2;
// The limit on the total cost per request, and what grading adds to it.
constexpr double kOutageCostTarget = 6.7, kOutageCostAllowance = 0.1;
// A score covers this many runs, each with its own series of outages.
constexpr int kOutageRuns = 4;

// The input to a policy in one tick.
struct OutageTick {
    struct Reply {
        node_id node;
        uint64_t sent_ms;
    };
    uint64_t now_ms = 0;
    std::vector<Reply> replies;
    std::vector<outage_request> requests; // in progress, oldest first
};

// The output of a policy in one tick. All node IDs must be valid.
struct OutageMessages {
    std::vector<std::vector<node_id>> sends; // one list per request
    std::vector<node_id> probes;
};

using OutagePolicy = std::function<OutageMessages(const OutageTick &)>;

struct OutageScore {
    struct Losses {
        uint64_t requests = 0, lost = 0;
        uint64_t cost = 0;   // of the messages sent during this kind of outage
        std::string example; // the history of one lost request
    };
    uint64_t requests = 0, succeeded = 0;
    uint64_t to_owners = 0, to_fallbacks = 0, probes = 0; // messages sent
    uint64_t missing_copies = 0, runs = 0;
    // The time at which the budget ran out, and the number of requests that
    // failed afterwards. These requests are not counted in `by_kind`.
    std::optional<uint64_t> exhausted_ms;
    uint64_t lost_to_budget = 0;
    std::array<Losses, kOutageKinds> by_kind;
    Losses without_outage;

    void Add(const OutageScore &run);
    uint64_t Cost() const;    // of the messages
    double TotalCost() const; // per request, as defined in outage.h
    double Percent() const;   // of requests that succeeded, to two decimals
    bool Reaches(uint64_t percent) const;
    // Describes the score, the messages and the lost requests in several lines.
    std::string Report() const;
};

// Simulates `requests` requests according to the rules in outage.h.
OutageScore RunOutages(const OutageCluster &cluster, uint64_t requests,
                       const OutagePolicy &policy);

} // namespace judge

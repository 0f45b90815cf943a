// client_model.h: checks the guarantees of client.h, and simulates
// client-driven and server-driven coordination.
#pragma once

#include "lab5-tail/caller_fixture.h"
#include "lab5-tail/histogram_model.h"
#include "lab5-tail/student_client.h"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

// Calls the student's client, and checks that client.h allows each result.
// Tests identify gets by the order in which they started, counting from 0.
class CheckedClient
{
  public:
    CheckedClient(Trial &t, const ClientConfig &config)
        : seen(t, config), call(t), t_(t), config_(config)
    {
    }
    // Returns the polled node, if any.
    std::optional<uint32_t> Ask(uint64_t now_us, uint64_t random);
    uint64_t Next() const;
    void Learn(const StoreView &view);
    void Missing(uint32_t node);
    // Calls client_get. The result has no nodes if there is no view.
    StartedGet Start(uint32_t partition);
    uint64_t Get(uint32_t partition)
    {
        return Start(partition).get;
    }
    void Answer(uint64_t get, uint32_t node);
    void GiveUp(uint64_t get);
    void Coordinator(uint32_t partition) const;

    StudentClient seen;
    Caller call;

  private:
    struct LoggedGet {
        uint64_t number; // chosen by the student
        uint32_t partition;
        std::vector<uint32_t> queried, replied = {};
        bool open = true;
        bool binding = true; // its first reply determines the coordinator
    };
    std::vector<uint32_t> ReplicasOf(uint32_t partition) const;
    uint64_t PollInterval() const;
    void ExpectAvoidsMissing(uint32_t node,
                             const std::vector<uint32_t> &candidates) const;
    void AllowAnyCoordinator();

    Trial &t_;
    ClientConfig config_;
    std::optional<StoreView> view_;
    std::vector<LoggedGet> gets_;
    // Each set is a subset of the previous one: the nodes that may be marked
    // missing, that must be, and that require an immediate poll.
    std::set<uint32_t> maybe_missing_, missing_, need_poll_;
    std::optional<uint64_t> last_poll_us_;
    uint64_t now_us_ = 0, regular_poll_us_ = 0, extra_polls_ = 0;
    bool poll_in_flight_ = false;
};

// Builds a view in which partition p is on nodes[p], nodes[p + 1] and so on,
// wrapping around at the end of the list.
StoreView RoundRobinView(uint64_t stamp, const std::vector<uint32_t> &nodes,
                         uint32_t partitions, uint32_t n);

// Builds a view of between r and 6 nodes with IDs from 0 to 5, in which the
// order of the members, N and the replicas of each partition are random.
StoreView ChooseView(Trial &t, uint64_t stamp, uint32_t r, uint32_t partitions);

// Chooses six ascending stamps. They may include 0, and stamps that differ only
// in their upper bits.
std::vector<uint64_t> ChooseStamps(Trial &t);

struct CoordinationLatencies {
    Latencies by_client, by_server;
};

// Simulates gets on five nodes that occasionally stall, with N = 3 and R = 2.
// Each get is run twice with the same service times: once coordinated by the
// client, and once by a node that a load balancer picks at random.
CoordinationLatencies CompareCoordination(Trial &t, uint64_t gets);

} // namespace judge

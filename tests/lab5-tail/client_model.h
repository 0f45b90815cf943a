// client_model.h: reference model for client.h, and a simulation that compares
// client-driven with server-driven coordination.
#pragma once

#include "lab5-tail/histogram_model.h"
#include "lab5-tail/student_client.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

// Logs every event, and derives each result from the order of the events.
class ClientModel
{
  public:
    explicit ClientModel(const ClientConfig &config) : config_(config)
    {
    }
    std::optional<uint32_t> Ask(uint64_t now_us, uint64_t random);
    uint64_t Next() const; // 0 means immediately
    void Learn(const StoreView &view);
    int Missing(uint32_t node);
    int Get(uint32_t partition, StartedGet *begun);
    int Answered(uint64_t get, uint32_t node, bool *over);
    int GiveUp(uint64_t get);
    int Coordinator(uint32_t partition, uint32_t *node) const;
    // These methods explain the results of Ask and Coordinator for failure
    // messages.
    std::string WhyAsk() const;
    std::string WhyCoordinator(uint32_t partition) const;

  private:
    enum class Kind { Poll, View, Missing, Reply, GiveUp };
    struct Event {
        Kind kind;
        // The time of a poll, an index into views_, or the number of a get.
        uint64_t number;
        uint32_t node; // the node that is missing or has replied
    };
    struct LoggedGet {
        uint32_t partition;
        std::vector<uint32_t> queried;
    };
    // An index into log_. nullopt means never, and precedes every index.
    using Position = std::optional<size_t>;

    Position Latest(Kind kind) const;
    // Finds the event that delivered the current view.
    Position NewestView() const;
    const StoreView *View() const; // NULL if there is none
    // Maps each missing node to the event that marked it missing.
    std::map<uint32_t, size_t> MissingNodes() const;
    // Returns the lowest node that was marked missing after the last poll and
    // is still missing.
    std::optional<uint32_t> NewlyMissing() const;
    std::vector<uint32_t> ReplicasOf(uint32_t partition) const;
    // Returns the nodes of a get's events of one kind, in order.
    std::vector<uint32_t> EventsOf(uint64_t get, Kind kind) const;
    bool IsInProgress(uint64_t get) const;
    // Returns the first responder of the partition's latest answered get.
    std::optional<uint32_t> Preferred(uint32_t partition) const;

    ClientConfig config_;
    std::vector<Event> log_;
    std::vector<StoreView> views_;
    std::vector<LoggedGet> gets_; // indexed by number
};

// Applies each call to both the student's client and the model, and compares
// the results.
struct ClientTwin {
    ClientTwin(Trial &trial, const ClientConfig &config)
        : t(&trial), seen(trial, config), model(config)
    {
    }
    // Returns whether a poll was due.
    bool Ask(uint64_t now_us, uint64_t random);
    void Next() const;
    void Learn(const StoreView &view);
    void Missing(uint32_t node);
    // Calls client_get. The result has no nodes if the call failed.
    StartedGet Start(uint32_t partition);
    // Like Start, but returns only the get's number.
    uint64_t Get(uint32_t partition)
    {
        return Start(partition).get;
    }
    void Answer(uint64_t get, uint32_t node);
    void GiveUp(uint64_t get);
    void Coordinator(uint32_t partition) const;

    Trial *t;
    StudentClient seen;
    ClientModel model;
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

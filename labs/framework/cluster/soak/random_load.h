// random_load.h: random concurrent clients for a real cluster.
#pragma once

#include "cluster/clients.h"
#include "cluster/timeout_clock.h"

#include <chrono>
#include <map>
#include <random>
#include <string>
#include <vector>

namespace judge
{

struct LoadSetup {
    int clients = 8;
    std::vector<std::string> keys = {"x", "y", "z"};
    uint32_t puts_percent = 50;
    uint64_t seed = 1;
    // Whether a put carries the context of its client's last successful get of
    // that key.
    bool contexts = false;
    // A client abandons an operation that takes longer than this.
    std::chrono::milliseconds timeout{10'000};
};

// Each client has one operation in flight at a time, and sends each operation
// to a random node. Clients make progress only during Run and Drain.
class RandomLoad
{
  public:
    RandomLoad(RealCluster *cluster, const LoadSetup &setup);

    // Runs until `operations` more operations have finished, or until
    // `time_limit` has elapsed.
    void Run(size_t operations, std::chrono::milliseconds time_limit);
    // Waits for the operations in flight to finish, without starting new ones.
    void Drain();
    // Reads every key through every node, retrying until each get succeeds. No
    // other operation may be in flight.
    void ReadAll();

    // Sets the keys for all subsequent operations.
    void Keys(std::vector<std::string> keys);

    const History &Operations() const
    {
        return connections_.Operations();
    }
    // Returns a lower bound on the history positions of all future invocations.
    uint64_t NextPosition() const
    {
        return connections_.NextPosition();
    }
    // Returns the number of operations that have succeeded.
    size_t Answered() const;

  private:
    struct Client {
        int operation = -1; // ID of the operation in flight, or -1
        TimeoutClock::time_point start_time;
        std::map<std::string, int> last_get; // operation ID by key
    };

    void Begin(size_t number);
    // Returns true if the client's operation has just finished.
    bool Finish(Client *client);
    void Read(node_id node, const std::string &key);
    uint64_t Random(uint64_t bound);

    RealCluster *cluster_;
    LoadSetup setup_;
    std::mt19937_64 random_;
    RealClients connections_;
    std::vector<Client> clients_;
};

} // namespace judge

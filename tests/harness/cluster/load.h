// load.h: random concurrent clients for a real cluster.
#pragma once

#include "harness/cluster/clients.h"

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
    // Whether a put carries the context of its client's last successful get of that key.
    bool contexts = false;
    // A client abandons an operation after this timeout.
    std::chrono::milliseconds patience{10'000};
};

// Each client has one operation in flight at a time, at a random node. Clients make progress
// only during Run and Drain.
class RandomLoad
{
  public:
    RandomLoad(RealCluster *cluster, const LoadSetup &setup);

    // Runs until this many more operations have finished, or until the time is up.
    void Run(size_t operations, std::chrono::milliseconds at_most);
    // Waits for the operations in flight, and starts no new ones.
    void Drain();
    // Reads every key through every node, retrying until each get succeeds. No other operation
    // may be in flight.
    void ReadAll();

    // Replaces the keys that later operations use.
    void Keys(std::vector<std::string> keys);

    const History &Operations() const
    {
        return connections_.Operations();
    }
    // Later invocations have this position or a higher one.
    uint64_t NextPosition() const
    {
        return connections_.NextPosition();
    }
    size_t Answered() const; // the number of operations that succeeded

  private:
    struct Client {
        int operation = -1; // in flight
        std::chrono::steady_clock::time_point began;
        std::map<std::string, int> last_get; // by key
    };

    void Begin(size_t number);
    bool Finish(Client *client); // true if its operation has just finished
    void Read(node_id node, const std::string &key);
    uint64_t Draw(uint64_t bound);

    RealCluster *cluster_;
    LoadSetup setup_;
    std::mt19937_64 random_;
    RealClients connections_;
    std::vector<Client> clients_;
};

} // namespace judge

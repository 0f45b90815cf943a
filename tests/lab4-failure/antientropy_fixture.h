// antientropy_fixture.h: a cluster for checking the guarantees of
// antientropy.h.
//
// Unlike World, it lets a test write any set to a single replica. It makes no
// assumptions about the protocol that the nodes use to converge.
#pragma once

#include "judge/api/placement_model.h"
#include "lab4-failure/merkle_model.h"
#include "lab4-failure/store_fixture.h"
#include "simulator/single_node.h"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace judge
{

// The sender of the test's own messages. It is never a member.
constexpr node_id kTestSender = 9;

// The IDs of a range's owners, in ascending order.
using Owners = std::vector<node_id>;
// Encoded sets, by key.
using Sets = std::map<std::string, std::string>;

class SyncCluster
{
  public:
    struct Packet {
        node_id from, to;
        OwnedMessage message;
    };

    // If `members` is empty, the node IDs start at 1.
    SyncCluster(Trial &t, const Setup &setup,
                std::vector<node_id> members = {});

    SingleNode &Node(node_id id)
    {
        return nodes_.at(id);
    }
    Owners OwnersOf(const std::string &key) const;
    // Returns the set that a node reports in reply to "versions?".
    std::string Held(node_id node, const std::string &key);

    // Gives all owners the same sets for ManyKey(0) to ManyKey(count - 1).
    void Load(uint64_t count);
    // Merges sets into one replica. The other owners must receive them by the
    // end of the next ExpectConvergence.
    void Write(node_id node, const Sets &sets);
    // Like Write, but ExpectConvergence ignores these sets.
    void WriteUnchecked(node_id node, const Sets &sets);
    // Writes `count` keys, each to one of its owners. Every second key is new,
    // and the others are updates of loaded keys.
    void Diverge(uint64_t count);
    // Makes ExpectConvergence check a key that a client's request has changed.
    void Track(node_id node, const std::string &key);

    void RestartAll();
    void Stop(node_id node); // the node stays down
    void Wipe(node_id node); // the node restarts with an empty store
    // Puts a packet in flight.
    void Post(const Packet &packet, uint64_t latency_ms = 1);
    void Run(uint64_t ms);
    // Runs at least `rounds` rounds on one node. To save time, the others only
    // reply. Stops just after a round in which the node sent a message, so that
    // the wait for its next comparison is as long as possible.
    void Age(node_id node, uint64_t rounds);

    // Ends the network's faults, and checks that the running owners converge
    // within the time budget. `when` describes the situation to the student.
    void ExpectConvergence(
        const std::string &when,
        const std::function<void()> &before_each_round = [] {});
    // Also checks the byte budget, and runs for at least `min_rounds` rounds.
    void ExpectCheapConvergence(uint64_t min_rounds = 0);
    void Close();

    // If set, this function receives every packet that is sent. The packet is
    // lost unless the function calls Post.
    std::function<void(const Packet &)> faulty_network;
    // These nodes receive no messages, and need not converge. They are also
    // frozen, unless only their incoming links have failed.
    std::set<node_id> unreachable;
    bool only_incoming_links_fail = false;
    // Time advances in steps of this size, so it is also the minimum latency.
    uint64_t step_ms = 1;

  private:
    struct Traffic {
        uint64_t messages = 0, bytes = 0;
    };

    struct PairTraffic {
        uint64_t messages = 0, last_round = 0;
        // The sender and kind of the latest message about each differing key.
        std::map<std::string, std::pair<node_id, message_kind>> latest;
        // The latest root hash that each node sent in a "tree?", keyed by range
        // name.
        std::map<std::string, std::map<node_id, std::string>> root_hashes;
        // For each range, the node that sent the latest "tree" reply for the
        // root, if that reply reported matching hashes.
        std::map<std::string, node_id> matched_by;
    };

    void Start(node_id node);
    bool IsReachable(node_id node) const;
    void Send(node_id from, const SentMessages &sent);
    static void RecordRoot(node_id from, const OwnedMessage &message,
                           PairTraffic *pair);
    void DeliverDuePackets();
    void Require(const std::string &key, const std::string &set);
    // Returns a node whose replica of the first key in differing_ is stale.
    std::optional<node_id> FindStaleReplica();
    std::string DescribeStuckKey(const std::string &key, node_id node);
    std::string DescribeMatchingRoots(const std::string &key,
                                      const PairTraffic &pair) const;
    std::string DescribeExchange(const std::string &key, node_id a, node_id b);
    void ExpectOnlyOnOwners(const std::string &key);
    std::string TrafficText() const;
    [[noreturn]] void Fail(const std::string &expected,
                           const std::string &seen);
    [[noreturn]] void FailFlood();

    Trial &t_;
    Setup setup_;
    std::vector<node_id> members_;
    Placement placement_;
    std::map<node_id, SingleNode> nodes_;
    std::multimap<uint64_t, Packet> in_flight_; // by arrival time
    uint64_t now_ms_ = 0, loaded_ = 0, writes_ = 0;
    Sets merged_; // the result of all writes to each key
    std::set<std::string> differing_;
    // The keys for which a coordinator may send requests of its own.
    std::set<std::string> coordinator_keys_;
    // The traffic since the start of the last ExpectConvergence.
    Traffic total_;
    std::map<message_kind, Traffic> traffic_;
    std::map<std::pair<node_id, node_id>, PairTraffic> pairs_; // lower ID first
    uint64_t round_ = 0; // of the last ExpectConvergence, starting at 1
    std::map<node_id, uint64_t> wipes_; // the number of wipes of each node
    std::set<node_id> unrepaired_; // wiped since the replicas last converged
};

// Returns a distinct single-version set for each number.
std::string SetNumber(uint64_t number);
// Merges two sets. Assumes that versions from different actors are concurrent,
// and keeps the latest version from each actor.
std::string MergedSets(Trial &t, const std::string &a, const std::string &b);

// Checks that anti-entropy does not consume the replies to a client's get.
void ExpectRepliesReachCoordinator(Trial &t);

// Checks that a wiped replica recovers its key from its only peer after being
// idle or down for `rounds` rounds.
void ExpectAgedPairRefilled(Trial &t, uint64_t rounds, bool peer_is_down);

} // namespace judge

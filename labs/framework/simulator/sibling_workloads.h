// sibling_workloads.h: workloads and assertions for stores with siblings and
// contexts.
#pragma once

#include "consistency/causal.h"
#include "simulator/test_helpers.h"

#include <optional>
#include <string>
#include <vector>

namespace judge
{

Setup StoreOf(const std::string &program, uint32_t nodes, uint32_t n,
              uint32_t r, uint32_t w);

// Checks that no write is lost when two clients each read and write a key
// `rounds` times, with all puts going through the same coordinator.
void ExpectRacingPutsLoseNothing(Trial &t, const Setup &setup,
                                 uint32_t rounds = 2);

// The part that a node plays in a put or a get.
enum class NodeRole {
    PutCoordinator,
    Replica,              // it receives the put from the coordinator
    ForwardingNode,       // it receives the put but is not a replica
    ForwardedCoordinator, // it receives the put from the forwarding node
    GetCoordinator,       // it is a stale replica, and repairs itself
};
// Crashes the node with the given role after each of its effects in turn, in a
// new cluster each time. Further puts and gets then check that no write is lost
// or duplicated. `setup` must have four nodes, N = 3 and R = W = 2.
void ExpectSurvivesCrashAfterEachEffect(Trial &t, const Setup &setup,
                                        NodeRole role);

// Runs a get, checks that it returns `values` in any order within `ms`, and
// returns its operation number. `because` lists related operations to include
// in the failure report.
int GetValues(World *world, uint32_t node, const std::string &key,
              std::vector<std::string> values, uint64_t ms,
              const std::string &rule, const std::vector<int> &because = {});
// Like GetValues, for a get that the contract requires to return exactly
// `values`. Other values count as a lost write or a stale read, so only public
// tests may call this function.
int GetLatestValues(Trial &t, World *world, uint32_t node,
                    const std::string &key, std::vector<std::string> values,
                    uint64_t ms, const std::string &rule,
                    const std::vector<int> &because = {});

constexpr int kWithoutContext = -1;

// Runs a put, checks that it succeeds within `ms`, and returns its operation
// number. The put carries the context of the operation `get`, unless `get` is
// kWithoutContext.
int PutValue(World *world, uint32_t node, const std::string &key,
             const std::string &value, int get, uint64_t ms,
             const std::string &rule);

} // namespace judge

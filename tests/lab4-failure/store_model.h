// store_model.h: cluster setups and checks for tests that run lab 4's complete
// node.
#pragma once

#include "harness/api/stored_hints.h"
#include "harness/world/owned_message.h"
#include "harness/world/sibling_workloads.h"

extern "C" {
#include "dynamo/handoff.h"
}

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

// Returns a distinct key for each number. Every fourth key has the maximum
// length.
std::string KeyNumber(uint64_t number);

// Returns the setup for a cluster of lab 4 nodes with sloppy quorums and hinted
// handoff.
Setup SloppyStoreOf(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w);
// Like SloppyStoreOf, but without hints. A fallback node stores the versions
// that it receives as its own data.
Setup HintlessStoreOf(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w);

// Returns a setup with strict quorums and anti-entropy, but without hints.
Setup SyncedStoreOf(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w);
// Like SyncedStoreOf, but with hints.
Setup RepairedStoreOf(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w);
// Returns the time allowed for all replicas to converge once the faults have
// ended.
uint64_t ConvergenceMs(const Setup &setup);
// Checks that all owners of each key hold the same non-empty encoded set.
// `members` lists the indexes of the cluster's members. If the membership can
// change (gossip_ms > 0), also checks that only a key's owners hold the key.
Finding ReplicasAgree(const World &world, const Setup &setup,
                      const std::vector<uint32_t> &members,
                      const std::vector<std::string> &keys);
// Runs the simulation until all replicas agree. Fails the test if that takes
// longer than ConvergenceMs.
void ExpectReplicasAgree(World *world, const Setup &setup,
                         const std::vector<std::string> &keys);

// Returns the time allowed for fallback nodes to take over from `down` failed
// nodes. The failures may be detected one after another.
uint64_t FailoverMs(const Setup &setup, uint32_t down);
// Returns the time allowed for all nodes to detect that a failed node has
// recovered.
uint64_t RecoveryDetectionMs(const Setup &setup);

// ---- Hints ----

Finding NoHintsRemain(const World &world);
// Runs the simulation until no node has any hints. Fails the test if that takes
// longer than `ms`.
void ExpectHintsDelivered(World *world, uint64_t ms);
// Returns the operation number that handoff.h specifies for handing off a set.
uint64_t HandoffNumber(const std::string &set);

// ---- Sets ----

struct DottedValue {
    node_id name;
    uint64_t counter;
    std::string value;
};

// Encodes a set (dvv.h) whose clock covers exactly these versions. The versions
// must be in ascending order.
std::string SetOf(const std::vector<DottedValue> &versions);
// Decodes the versions of a set. Returns nullopt if the encoding is truncated.
std::optional<std::vector<DottedValue>> ReadSet(const std::string &set);
// Decodes the versions of a set that the student's code encoded. Fails the test
// if the encoding is truncated.
std::vector<DottedValue> VersionsOf(Trial &t, const std::string &set);

// ---- Runs ----

// Runs shoppers under faults, heals the cluster, and waits until every hint is
// delivered. Then checks that every acknowledged put is present and that no
// value appears that was never written.
//
// With anti-entropy (sync_ms > 0), the replicas must converge before the final
// gets. Without it, every key is first read through every node to trigger read
// repair. With gossip (gossip_ms > 0), an administrator issues `commands`
// during the run, and all keys must end up on their owners.
void ExpectNothingIsLostInTheEnd(
    Trial &t, Setup setup, const ReadModifyWriteLoad &shoppers,
    const std::vector<AdminCommand> &commands = {});

} // namespace judge

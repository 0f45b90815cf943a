// store_fixture.h: cluster setups and checks for tests that run lab 4's
// complete node.
#pragma once

#include "judge/api/stored_hints.h"
#include "lab4-failure/set_model.h"
#include "simulator/key_text.h"
#include "simulator/node_numbers.h"
#include "simulator/owned_message.h"
#include "simulator/test_clients.h"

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

// Timeout for an operation that needs no retry.
constexpr uint64_t kHealthyMs = 60;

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
// Returns the IDs of all nodes, in the order of the key's preference list.
std::vector<node_id> FullPreferenceList(Setup setup, const std::string &key);
// Returns the time allowed for all replicas to converge once the faults have
// ended, if `keys` keys differ.
uint64_t ConvergenceMs(const Setup &setup, uint64_t keys = 1);
// The result of checking that repair has finished.
struct RepairFinding : Finding {
    node_id node = 0; // the node whose replica is out of date
};
// Like ExpectWithin, but a failure also reports the stale node's latest wipe or
// outage.
void ExpectRepairedWithin(World *world, uint64_t ms, uint64_t pause_ms,
                          const std::function<RepairFinding()> &check);
// Checks that all owners of each key hold the same non-empty encoded set. If
// the membership can change (gossip_ms > 0), also checks that only a key's
// owners among `members` hold the key. If a node is `down`, it is ignored, and
// it may hold the only copy of a key.
RepairFinding ReplicasAgree(const World &world, const Setup &setup,
                            const std::vector<uint32_t> &members,
                            const std::vector<std::string> &keys,
                            std::optional<uint32_t> down = {});
// Runs the simulation until all replicas agree. Fails the test if that takes
// longer than ConvergenceMs.
void ExpectReplicasAgree(World *world, const Setup &setup,
                         const std::vector<std::string> &keys,
                         std::optional<uint32_t> down = {});

// Returns the time allowed for fallback nodes to take over from `down` failed
// nodes. The failures may be detected one after another.
uint64_t FailoverMs(const Setup &setup, uint32_t down);
// Returns the time allowed for all nodes to detect that a failed node has
// recovered.
uint64_t RecoveryDetectionMs(const Setup &setup);

// ---- Messages ----

OwnedMessage MessageOf(message_kind kind, uint64_t operation = 0,
                       const std::string &key = "",
                       const std::string &versions = "");
// Formats a message's kind and the fields that identify it, as in "versions"
// (number=7, key "x").
std::string DescribeMessage(const OwnedMessage &message);
// Formats the first few messages and their recipients.
std::string DescribeSent(const SentMessages &sent);

// ---- Hints ----

// Returns the hint for an owner and key, or an empty string if there is none.
std::string StoredHint(const Entries &stored, node_id owner,
                       const std::string &key);
// Ignores the hints that the node `down` holds or is waiting for.
RepairFinding NoHintsRemain(const World &world,
                            std::optional<uint32_t> down = {});
// Runs the simulation until no node has any hints. Fails the test if that takes
// longer than `ms`.
void ExpectHintsDelivered(World *world, const Setup &setup, uint64_t ms,
                          std::optional<uint32_t> down = {});

// Returns whether all modules that this cluster's nodes open are implemented.
bool CanOpen(const Setup &setup);

} // namespace judge

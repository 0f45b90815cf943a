// test_helpers.h: fault presets, actions and assertions that are shared by the
// cluster tests of all labs.
#pragma once

#include "simulator/world.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Presets for the limits that are passed to DrawFaults.
Faults MessageFaultLimits();
Faults Everything();
Faults EverythingAndDisks();
Faults EverythingAndJoins();

// Returns the indexes of a key's owners, in preference list order. The result
// comes from a model of RING_TOKENS (ring.h), not from a ring implementation.
std::vector<uint32_t> ReplicasOf(const Setup &setup, const std::string &key);
// Like ReplicasOf, but for a cluster that contains only the nodes whose indexes
// are in `members`.
std::vector<uint32_t> ReplicasAmong(const Setup &setup,
                                    const std::vector<uint32_t> &members,
                                    const std::string &key);
// Returns the indexes of all nodes that are not in `nodes`.
std::vector<uint32_t> OthersThan(const Setup &setup,
                                 const std::vector<uint32_t> &nodes);

// ---- Actions ----

// These cut or restore the links between a node and other nodes, in both
// directions.
void CutFrom(World *world, uint32_t node, const std::vector<uint32_t> &others);
void JoinTo(World *world, uint32_t node, const std::vector<uint32_t> &others);
void CutFromAll(World *world, uint32_t node);
void JoinAll(World *world);

// ---- Assertions ----

const Operation &OperationOf(const World &world, int op);

// Checks that an operation has returned `code`. `about` is an optional sentence
// that is appended to the failure message.
void ExpectReplyCode(World *world, int op, int code, const std::string &rule,
                     const std::string &about = "");
// Runs the simulation until the operation returns, and then long enough for its
// remaining messages to arrive on a healthy network. Runs for at most `ms`.
void Await(World *world, int op, uint64_t ms);
// Runs the simulation until `check` reports no violation, and fails the test if
// that takes longer than `ms`. Since `check` may be slow, it is called only
// when there have been no writes for `pause_ms`, and once at the deadline.
void ExpectWithin(World *world, uint64_t ms, uint64_t pause_ms,
                  const std::function<Finding()> &check);
// Checks that a get has returned `value`, or no value if `value` is nullopt.
void ExpectFound(World *world, int op, const std::optional<std::string> &value,
                 const std::string &rule);
// Checks that an operation has not returned yet. `also` is a related operation
// to include in the failure report.
void ExpectPending(World *world, int op, const std::string &rule,
                   std::optional<int> also = std::nullopt);

// These start a put or a get, run the simulation for `ms`, and check that the
// operation has succeeded. GetNow also checks the value, as ExpectFound does.
void PutNow(World *world, uint32_t node, const std::string &key,
            const std::string &value, uint64_t ms, const std::string &rule);
void GetNow(World *world, uint32_t node, const std::string &key,
            const std::optional<std::string> &value, uint64_t ms,
            const std::string &rule);

// Enables tracing, for checkers that read the trace. Call this function before
// creating the World.
void EnableTracing(Trial &t);

} // namespace judge

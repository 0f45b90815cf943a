// store_fixture.h: helpers shared by the tests of vclock_program and
// dvv_program.
#pragma once

#include "lab3-vclock/versions_model.h"
#include "simulator/node_numbers.h"
#include "simulator/peers.h"
#include "simulator/single_node.h"
#include "simulator/test_clients.h"

extern "C" {
#include "dynamo/coordinator.h"
#include "wire/wire.h"
}

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

// Timeouts for a get and a put that need no retry, and a longer timeout for
// either.
constexpr uint64_t kGetMs = 20, kPutMs = 40, kRelaxedMs = 60;

// The most common combinations of N, R and W.
constexpr struct Replication {
    uint32_t n, r, w;
} kN3R2W2{3, 2, 2}, kN1R1W1{1, 1, 1};

inline Setup StoreOf(const std::string &program, uint32_t nodes,
                     Replication sizes)
{
    return StoreOf(program, nodes, sizes.n, sizes.r, sizes.w);
}

// Encodes the context for a key and clock, as specified in coordinator.h.
std::string ContextBytes(const std::string &key, const Clock &clock);
// Extracts the entries from a context, without validating it.
Clock ClockInContext(std::string_view context);
// Describes a context of `key`: its clock, and whether the checksum is correct.
std::string ShowContext(const std::string &key, const std::string &context);

// A model of the kind of set that a program uses, so that one test can check
// both programs.
class VersionSet
{
  public:
    explicit VersionSet(const std::string &program) : dotted_(program == "dvv")
    {
    }

    // Adds a version without truncating its clock, and returns *this.
    VersionSet &Put(const Clock &context, node_id node, uint64_t time_ms,
                    const std::string &value);
    void Merge(const VersionSet &from);
    Clock Context() const;
    std::multiset<std::string> Values() const;
    std::string Bytes() const; // zero bytes if the set is empty

  private:
    bool dotted_;
    SiblingsModel siblings_;
    DvvModel dvv_;
};

// Formats an encoded set, as in "{<1:2> a | <2:1> b}".
std::string ShowSet(const std::string &bytes);
std::multiset<std::string> ValuesOf(const std::string &bytes);
std::string ShowValues(const std::multiset<std::string> &values);
// Formats each value separately, for FailWithDifference.
std::vector<std::string> QuotedValues(const std::multiset<std::string> &values);
// Checks that two encoded sets are equal.
void ExpectSet(Trial &t, const std::string &seen, const std::string &expected,
               const std::string &what);

// ---- Messages ----

// `versions` is used only by "merge" and "versions".
OwnedMessage MessageOf(message_kind kind, uint64_t operation,
                       const std::string &key,
                       const std::string &versions = "");
OwnedMessage ForwardOf(uint64_t operation, const std::string &key,
                       const std::string &value,
                       const std::string &context = "");
// Returns the messages of one kind, except those that were sent to `self`.
SentMessages OfKind(const SentMessages &sent, message_kind kind,
                    std::optional<node_id> self = std::nullopt);
// Returns the "merge" or "forward" messages that carry a value. A node may
// still be sending those of earlier puts, and may repair a replica at any time.
SentMessages Carrying(const SentMessages &sent, message_kind kind,
                      const std::string &value);

// The IDs of a key's replicas, in preference list order, and of all other
// nodes.
struct Roles {
    std::vector<node_id> replicas, others;
};
Roles RolesOf(const Setup &setup, const std::string &key);

// These send a request from the node `from`, and expect a reply that echoes its
// operation number and key. AskForward returns the code in the reply.
// AskVersions returns the set, which is zero bytes if it is empty. AskMerge
// returns all the messages that the node sent.
int AskForward(Trial &t, SingleNode *node, node_id from,
               const OwnedMessage &forward);
std::string AskVersions(Trial &t, SingleNode *node, node_id from,
                        const std::string &key);
SentMessages AskMerge(Trial &t, SingleNode *node, node_id from,
                      const std::string &key, const std::string &versions);

// ---- Checks that public and hidden tests share ----

// Returns how long a request may take to complete after the network heals, if
// it has been waiting for `outage_ms` ("Liveness" in coordinator.h).
uint64_t RecoveryMs(const Setup &setup, uint64_t outage_ms);
// Returns how long read repair may take after a get has completed.
uint64_t RepairMs(const Setup &setup);

// Encodes a set of `count` concurrent versions. A context with the counter 1
// for node 100 covers exactly one of them.
std::string ManyVersions(const std::string &program, uint32_t count);
// Checks gets, puts and merges that result in exactly REPLY_VALUES_MAX
// versions, and puts and merges that result in one more.
void ExpectVersionLimit(Trial &t, const std::string &program);

// Checks that open rejects invalid configurations and a foreign store.
void ExpectOpenRefuses(Trial &t, const std::string &program);

} // namespace judge

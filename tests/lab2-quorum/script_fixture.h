// script_fixture.h: runs one coordinator, while the test plays the replicas.
//
// register.h leaves most of a coordinator's messages to the implementation. A
// script therefore recognizes a request by its phase, and replies through
// ScriptedReplicas, which handles every kind of request.
#pragma once

#include "lab2-quorum/register_fixture.h"

#include <map>
#include <optional>
#include <string>

namespace judge
{

// A replica's version and value of "x".
struct Copy {
    version stamp = {};
    std::string value = {};
};

std::string VersionText(version stamp);

// Returns the reply of a replica that holds `copy`, without storing anything.
OwnedMessage ReplyTo(const OwnedMessage &request, const Copy &copy = {});

// Correct replicas of "x", which initially hold nothing.
class ScriptedReplicas
{
  public:
    // Gives a replica this copy, unless it already holds a higher version.
    void Store(node_id replica, const Copy &copy);
    // Executes a request at a replica, and returns the reply.
    OwnedMessage Reply(node_id replica, const OwnedMessage &request);
    const Copy &CopyOf(node_id replica)
    {
        return copies_[replica];
    }

  private:
    std::map<node_id, Copy> copies_;
};

// Returns whether a replica would reply to this message about "x".
bool IsRegisterRequest(const OwnedMessage &message);

// One of the two phases of a get or a put.
struct Phase {
    bool is_put, is_second;

    // Returns whether a request belongs to this phase. Either operation may
    // query with "version?", "read?" or both.
    bool Sends(const OwnedMessage &request) const
    {
        return (request.kind == MESSAGE_STORE) == is_second;
    }
    // Names the phase's requests in a failure report.
    std::string Requests() const
    {
        return is_second ? "\"store\""
               : is_put  ? "a put's query"
                         : "a get's query";
    }
};
constexpr Phase kGetQuery = {/*is_put=*/false, /*is_second=*/false};
constexpr Phase kPutQuery = {/*is_put=*/true, /*is_second=*/false};
constexpr Phase kGetWriteBack = {/*is_put=*/false, /*is_second=*/true};
constexpr Phase kPutWrite = {/*is_put=*/true, /*is_second=*/true};

// A put or get of "x". The script receives the coordinator's requests to other
// nodes, in whatever order the coordinator contacts them.
class ScriptedOperation
{
  public:
    // Responds to a request, usually by calling Deliver.
    using Script = std::function<void(node_id to, const OwnedMessage &request)>;

    // Successive puts at one node need different values, because the node may
    // still be sending an earlier put.
    ScriptedOperation(SingleNode *node, bool is_put, std::string value = "a");

    void Deliver(node_id from, const OwnedMessage &message);
    // Runs until the client gets a reply or the operation is `until_ms` old.
    // `each_step` is called every few milliseconds.
    void Run(
        uint64_t until_ms, const Script &script,
        const std::function<void()> &each_step = [] {});
    // Returns whether a request stores this put's value.
    bool IsOwnWrite(const OwnedMessage &request) const;
    void ExpectResult(Trial &t, int code, const std::string &rule) const;
    // If the put has chosen its version, checks that it is higher than `held`.
    void ExpectVersionAbove(Trial &t, version held) const;
    void ExpectValueSent(Trial &t) const;
    // If the get has written back the version of `chosen`, checks that the
    // write-back carried the matching value.
    void ExpectWriteBackOf(Trial &t, const Copy &chosen) const;

    std::optional<int> result;     // the code of the reply to the client
    std::optional<version> stored; // the put's version, once it has been sent
    uint64_t age_ms = 0;

  private:
    void Collect(const SentMessages &sent);

    SingleNode *node_;
    std::optional<std::string> value_; // nullopt for a get
    std::optional<Copy> last_store_;
    // Keyed by recipient and encoding, which drops duplicates.
    std::map<std::pair<node_id, std::string>, OwnedMessage> in_flight_;
};

} // namespace judge

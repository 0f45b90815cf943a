// script_fixture.h: runs one coordinator, while the test plays the replicas.
//
// register.h leaves most of a coordinator's messages to the implementation. A
// script therefore recognizes a request by its phase, and leaves the replies to
// the model of the peers (peers.h), which handles every kind of request.
#pragma once

#include "lab2-quorum/register_fixture.h"
#include "simulator/peers.h"

#include <optional>
#include <string>

namespace judge
{

bool IsSame(version a, version b);
std::string VersionText(version stamp);

// One of the two phases of a get or a put.
struct Phase {
    bool is_put, is_second;

    // Returns whether a request belongs to this phase. Either operation may
    // query with "version?", "read?" or both.
    bool Sends(const OwnedMessage &request) const
    {
        return (request.kind == MESSAGE_STORE) == is_second;
    }
    // Lets a phase serve as a Peers::Filter.
    bool operator()(node_id, const OwnedMessage &request) const
    {
        return Sends(request);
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

// A put or a get, and the peers that serve it. They start to reply in Run, so a
// script can first set up their copies and their deviations.
class ScriptedOperation : public Peers
{
  public:
    using Peers::Peers; // call Begin to start an operation
    ScriptedOperation(SingleNode *node, bool is_put, std::string value = "a",
                      std::string key = "x");

    // Starts another operation with the same peers. The requests in flight are
    // lost. Successive puts at one node need different values, because the node
    // may still be sending an earlier put.
    void Begin(bool is_put, std::string value = "a", std::string key = "x");
    // Stores a copy of the operation's key on each of the peers.
    void StoreOn(const std::vector<node_id> &peers, const Copy &copy);
    // Drops the requests to all other peers.
    void ReachOnly(const std::vector<node_id> &peers);
    // Runs until the client gets a reply or the operation is `until_ms` old.
    // `each_step` is called every few milliseconds.
    void Run(uint64_t until_ms, const std::function<void()> &each_step = [] {});
    // Returns the distinct versions with which the put has sent its value.
    std::vector<version> Versions() const;

    void ExpectResult(Trial &t, int code, const std::string &rule) const;
    // Checks that the get has returned `value`, which has the highest version.
    // `cause` describes the situation for the report.
    void ExpectLatest(Trial &t, const std::string &value,
                      const std::string &cause) const;
    // If the put has chosen its version, checks that it is higher than `other`.
    void ExpectVersionAbove(Trial &t, version other) const;
    // Checks that the put has sent its value, and returns its version.
    version ExpectValueSent(Trial &t) const;
    // If the get has written back the version of `chosen`, checks that the
    // write-back carried the matching value.
    void ExpectWriteBackOf(Trial &t, const Copy &chosen) const;

  private:
    std::string key_;
    std::optional<std::string> value_; // nullopt for a get
};

// Runs a put of `key` while the replicas that it queries hold `held`, and
// returns the put's version, which must be higher. If `is_lost`, the put's
// "store" messages are lost, and the put remains pending. The node must not
// be a replica of the key.
version RunScriptedPut(Trial &t, SingleNode *node, const Setup &setup,
                       const std::string &key, const std::string &value,
                       const Copy &held, bool is_lost);

// Restarts a node with its existing store. To the node this looks like a crash,
// but it is faster than CrashAndRestart because the process is reused.
void Restart(SingleNode *node);

// Fails if a put has reused the version of an earlier, unfinished put. `cause`
// describes what happened between the two.
void ExpectNewVersion(Trial &t, version earlier, version later,
                      const std::string &cause);

// Checks a replica's reply to "read?" or "version?".
void ExpectReports(Trial &t, const OwnedMessage &reply, const Copy &expected);
// Sends both queries to a replica, and checks the replies.
void ExpectHolds(Trial &t, SingleNode *node, node_id from,
                 const std::string &key, const Copy &expected);

} // namespace judge

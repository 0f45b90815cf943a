// real_test.h: a cluster of real processes for a graded test.
//
//      GRADED_REAL(RealRegister, SurvivesARestart, "...")
//      {
//          RealTest store(t, RealTestSetup("register", 3));
//          store.Put(1, "x", "a");
//          store.KillAndRestart({1, 2, 3});
//          store.ExpectValues(store.Get(2, "x"), {"a"},
//                             "an acknowledged put survives");
//      }
//
// The nodes are hosted (cluster/hosted_node.h), and their clocks are stepped:
// time advances by one tick only after every node has handled its pending
// messages. All deadlines are measured on the stepped clock. A slow machine
// therefore makes a test slower, but cannot change its verdict.
#pragma once

#include "cluster/stage/real_stage.h"
#include "judge/api/graded_test.h"

#include <functional>

namespace judge
{

// Returns a setup with N = 3, R = W = 2 and lab 4's background tasks disabled.
// Requests time out after 200 ms, so raise give_up_ms if your protocol can take
// longer, for example to elect a leader.
RealSetup RealTestSetup(const std::string &program, uint32_t nodes);

class RealTest : public RealStage
{
  public:
    RealTest(Trial &t, const RealSetup &setup);
    // Passes the trace to the trial if the test failed or a trace was
    // requested.
    ~RealTest() override;

    // Returns `stem` followed by a number that depends on the seed, so that a
    // node cannot pass by guessing a value that it did not store.
    std::string RandomValue(const std::string &stem);

    // These methods start an operation and return its ID. A put carries the
    // context of `after_get`.
    int BeginPut(node_id node, const std::string &key, const std::string &value,
                 std::optional<int> after_get = std::nullopt);
    int BeginGet(node_id node, const std::string &key);

    // Waits until the operation gets a reply or its node crashes. Fails the
    // test if the node takes much longer than give_up_ms.
    Operation Await(int op);
    // Like Await, but also fails the test unless the operation returns `code`.
    int ExpectCode(int op, int code, const std::string &rule);

    // These methods run an operation that must succeed, and return its ID.
    int Put(node_id node, const std::string &key, const std::string &value,
            std::optional<int> after_get = std::nullopt);
    int Get(node_id node, const std::string &key);

    // Kills all of the given nodes with SIGKILL, then restarts them from their
    // disks.
    void KillAndRestart(const std::vector<node_id> &nodes);
    // Cuts all links between the given nodes and the other nodes, in both
    // directions.
    void Isolate(const std::vector<node_id> &nodes);

    // Checks that the get returned exactly these values, in any order.
    void ExpectValues(int get, const std::vector<std::string> &values,
                      const std::string &rule);
    // Checks that the node's disk holds exactly these values for the key, in
    // any order. Hints are ignored.
    void ExpectOnDisk(node_id node, const std::string &key,
                      const std::vector<std::string> &values,
                      const std::string &rule);
    // Runs a checker from consistency/ on the history so far.
    void Expect(const std::function<Finding(const History &)> &checker);
    // Advances time until `problem` returns an empty string. The test fails if
    // that takes longer than `ms`.
    void ExpectWithin(uint32_t ms, const std::string &rule,
                      const std::function<std::string()> &problem);
    // Like ExpectWithin, but waits until all hints are delivered and the owners
    // of each key agree.
    void ExpectConvergence(uint32_t ms, const std::string &rule,
                           const std::vector<std::string> &keys);

    // Fails the test. `ops` are the operations that the report should show,
    // and `at` is the event that broke the rule.
    [[noreturn]] void Break(const std::string &rule, const std::string &text,
                            const std::vector<int> &ops = {},
                            std::optional<int> missing = std::nullopt,
                            std::optional<uint64_t> at = std::nullopt);

  private:
    void OnFailure(node_id node, const NodeFailure &failure) override;

    Trial &t_;
};

} // namespace judge

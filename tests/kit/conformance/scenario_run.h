// scenario_run.h: runs a conformance scenario on one cluster, and records the
// replies that its clients receive.
#pragma once

#include "launcher/interpreter/interpreter.h"
#include "simulator/setup.h"

namespace judge
{

class ScenarioRun
{
  public:
    explicit ScenarioRun(Stage &stage);

    // Runs commands of the scenario language (tests/nemesis/README.md). Every
    // `expect` must hold, and every put without one must succeed.
    void Run(const std::string &commands);
    // Sends a request that the language cannot express, and checks its result
    // code. A put without `context_of` carries `context`.
    void Send(Operation request, int code, const std::string &context = "");
    void Fail(const std::string &text);

    // Returns one line for each operation, with its result, and one for each
    // failed check.
    std::string Replies() const;

    Stage &stage;

  private:
    Interpreter interpreter_;
    std::string failures_;
};

Operation GetRequest(node_id node, const std::string &key);
Operation PutRequest(node_id node, const std::string &key,
                     const std::string &value);

// Each line of Replies that reports a failed check starts with this prefix.
constexpr char kFailedCheck[] = "FAILED";

struct ConformanceScenario {
    std::string name;
    Setup cluster;
    std::string commands;
    // If set, continues the run after the commands.
    void (*then)(ScenarioRun &) = nullptr;
};

// Every scenario has a unique name.
std::vector<ConformanceScenario> Lab2Scenarios();
std::vector<ConformanceScenario> Lab3Scenarios();
std::vector<ConformanceScenario> Lab4Scenarios();

// Returns a cluster with N = 3 and the same ring as `make scenario`, so that
// the `show` command there lists the same owners.
Setup ConformanceCluster(const char *program, uint32_t nodes, uint32_t r,
                         uint32_t w);

// These functions return the run's replies, and throw a Violation if a node
// fails. SimulatedReplies uses the nodes that are linked in, which are isolated
// or direct. The seed determines the latencies of their messages.
std::string RepliesOn(Stage &stage, const ConformanceScenario &scenario);
std::string SimulatedReplies(const ConformanceScenario &scenario,
                             uint64_t seed);

} // namespace judge

// session_state.h: serializes the state of a run as JSON (see session.md).
#pragma once

#include "launcher/simulated_run.h"

#include <nlohmann/json.hpp>

namespace judge
{

class SessionState
{
  public:
    explicit SessionState(SimulatedRun &run)
        : run_(run), steps_(*run.stage.Simulator())
    {
    }

    // Adds the new events, the current time, the cut links, the client
    // operations and the consistency verdict to `reply`.
    void AddProgress(nlohmann::json *reply);
    // Adds "nodes" and "owners". Decoding them runs student code, so after a
    // crash or a hang, pass false to report the last decoded values instead.
    // Throws a Violation only if `decode` is true.
    void AddNodes(nlohmann::json *reply, bool decode);
    // Reads the values that AddNodes shows. Throws a Violation if a node fails.
    void UpdateValues();
    // Makes AddNodes report the owners of `key`, even if no client has used it.
    void Preview(const std::string &key)
    {
        previewed_key_ = key;
    }

  private:
    struct DecodedStore {
        Entries stored;
        nlohmann::json entries = nlohmann::json::array();
    };

    void AddEvents(nlohmann::json *reply);
    nlohmann::json PendingOperations() const;
    nlohmann::json TakeResults();
    std::string FinishLine(const Operation &operation) const;
    nlohmann::json DescribeNode(node_id node);
    void ListRawEntries();
    void Decode();

    SimulatedRun &run_;
    StepControl steps_;
    size_t reported_bytes_ = 0;      // the length of the trace sent so far
    std::set<int> reported_results_; // operation IDs
    std::optional<std::string> previewed_key_;
    std::map<node_id, DecodedStore> stores_;
    std::map<node_id, std::string> values_; // the nodes' reported values
    nlohmann::json owners_ = nlohmann::json::object();
};

} // namespace judge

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

    // Adds the new events, the time, the cuts and the clients' operations.
    void AddProgress(nlohmann::json *reply);
    // Adds "nodes" and "owners". Decoding them runs student code, so after a
    // crash or a hang, pass false to report the last decoded values instead.
    // Throws a Violation only if `decode` is true.
    void AddNodes(nlohmann::json *reply, bool decode);

  private:
    struct DecodedStore {
        Entries stored;
        nlohmann::json entries = nlohmann::json::array();
    };

    void AddEvents(nlohmann::json *reply);
    nlohmann::json PendingOperations() const;
    nlohmann::json DescribeNode(node_id node);
    void ListRawEntries();
    void Decode();

    SimulatedRun &run_;
    StepControl steps_;
    size_t reported_bytes_ = 0; // the length of the trace sent so far
    std::map<node_id, DecodedStore> stores_;
    nlohmann::json owners_ = nlohmann::json::object();
};

} // namespace judge

// persistent_stage.h: the stage behind `make cluster`. Its real nodes keep
// their stores in a data folder, and any node may fail while the others keep
// running.
#pragma once

#include "cluster/stage/real_stage.h"
#include "launcher/data_folder.h"

#include <functional>

namespace judge
{

class PersistentStage : public RealStage
{
  public:
    // Receives a newline-terminated message about a node that has failed or
    // could not start.
    using Reporter =
        std::function<void(node_id node, const std::string &lines)>;

    // Starts all nodes. Throws a UsageError if any node of a new cluster fails
    // to start, or if all nodes of an existing cluster fail to start.
    PersistentStage(const RealSetup &setup, DataFolder &folder,
                    Reporter report);

    // Shuts the nodes down. If one fails to do so cleanly, prints the error and
    // returns false.
    bool Stop();

    // If the node cannot start, reports the reason and leaves the node down.
    void Restart(node_id node) override;
    void Wipe(node_id node) override;
    // Kills and restarts every node. Returns whether all of them started.
    bool RestartAll();

    // Suspends or resumes the running nodes, for job control.
    void SetSuspended(bool suspended);

  private:
    void OnFailure(node_id node, const NodeFailure &failure) override;
    // Starts the node. Returns an empty string on success, and an error message
    // otherwise.
    std::string TryStart(node_id node);

    DataFolder &folder_;
    const Reporter report_;
};

// Throws a UsageError if one of the cluster's Redis ports is in use.
void CheckPortsAreFree(const RealSetup &setup);

} // namespace judge

// persistent_stage.h: the cluster of `make cluster`: real nodes on a data folder, of which any
// may fail while the others keep running.
#pragma once

#include "harness/launcher/data_folder.h"
#include "harness/scenario/real_stage.h"

#include <functional>

namespace judge
{

class PersistentStage : public RealStage
{
  public:
    // Receives complete lines about a node that has failed, or could not start.
    using Reporter =
        std::function<void(node_id node, const std::string &lines)>;

    // Starts all nodes. Throws a UsageError if a new cluster cannot start completely, or if no
    // node of an existing one can.
    PersistentStage(const RealSetup &setup, DataFolder &folder,
                    Reporter report);
    ~PersistentStage() override; // stops the nodes cleanly

    // If the node cannot start, reports why and leaves it down.
    void Restart(node_id node) override;
    void Wipe(node_id node) override;

  private:
    void OnFailure(node_id node, const NodeFailure &failure) override;
    // Returns the lines that explain why the node did not start, or nothing.
    std::string TryStart(node_id node);

    DataFolder &folder_;
    const Reporter report_;
};

// Throws a UsageError if one of the cluster's Redis ports is taken.
void CheckPortsAreFree(const RealSetup &setup);

} // namespace judge

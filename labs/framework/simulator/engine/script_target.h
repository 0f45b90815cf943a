// script_target.h: the simulator as a back end of the fault interpreter.
#pragma once

#include "scenario/fault_target.h"
#include "simulator/engine/nodes.h"

namespace judge::engine
{

// The interpreter uses node IDs, whereas the simulator uses node indexes.
std::unique_ptr<FaultTarget>
CreateScriptTarget(EventQueue &queue, FaultSchedule &faults, Network &network,
                   Administrator &administrator, Nodes &nodes);

} // namespace judge::engine

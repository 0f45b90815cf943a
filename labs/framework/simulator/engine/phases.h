// phases.h: the fault phase and the healing phase of a run, and the final
// reads.
#pragma once

#include "simulator/engine/simulation.h"

namespace judge::engine
{

void RunPhases(Simulation &sim); // see World::Run

} // namespace judge::engine

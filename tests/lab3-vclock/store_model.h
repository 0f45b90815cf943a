// store_model.h: helpers shared by the tests of vclock_program and dvv_program.
#pragma once

#include "harness/world/sibling_workloads.h"
#include "lab3-vclock/versions_model.h"

extern "C" {
#include "wire/wire.h"
}

#include <string>

namespace judge
{

// Encodes the context for a key and clock, as specified in coordinator.h.
std::string ContextBytes(const std::string &key, const Clock &clock);

} // namespace judge

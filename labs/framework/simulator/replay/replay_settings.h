// replay_settings.h: the settings of a `cluster` line that recreate a test's
// simulated cluster. Each value is a list of numbers, separated by commas.
//
//     ring    the strategy, tokens, partitions and seed of the ring_config
//     seeds   one random seed per node start; any further starts use 0
//     liars   the ByzantineMode of each node
//     clocks  the initial clock reading of each node, in milliseconds
#pragma once

#include "judge/cases/choices.h"
#include "simulator/setup.h"

namespace judge
{

// Returns the settings, each preceded by a space.
std::string FormatReplaySettings(const Setup &setup,
                                 std::vector<uint64_t> seeds);

bool IsReplaySetting(const std::string &name);

// Applies a setting to `setup` or `choices`. Throws a NemesisError if the value
// is invalid.
void ApplyReplaySetting(const std::string &name, const std::string &value,
                        Setup *setup, Choices *choices);

} // namespace judge

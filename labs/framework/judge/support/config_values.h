// config_values.h: the numeric settings shared by all nodes of a cluster,
// generated from config.def.
#pragma once

#include <cstdint>
#include <vector>

namespace judge
{

// Each field defaults to the same value as the corresponding dynamo-node
// option.
struct ConfigValues {
#define CONFIG_VALUE(name, min, max, initial, help) uint32_t name = initial;
#include "dynamo/config.def"
    // The weight of each node, in order of ID. Empty if all weights are 1.
    std::vector<uint32_t> weights;
};

} // namespace judge

// config_values.h: the numbers that all nodes of a cluster are configured with, as
// config.def lists them.
#pragma once

#include <cstdint>

namespace judge
{

// With what dynamo-node takes where its command line says nothing.
struct ConfigValues {
#define CONFIG_VALUE(name, least, most, usual, text) uint32_t name = usual;
#include "dynamo/config.def"
};

} // namespace judge

// set_text.h: formats encoded sets of versions for the trace.
#pragma once

#include "judge/support/contract.h"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace judge
{

// Formats a set encoded by siblings.h, as in "<1:2 3:1> a | <2:1> b", or by
// dvv.h, as in "(1, 2) a | (1, 3) b of <1:3>". Returns "none" for empty input,
// and only the size for an invalid encoding.
std::string SetText(slice bytes);

// Like SetText, but returns nullopt if the set is invalid, empty or too long to
// show.
std::optional<std::string> ShortSetText(std::string_view bytes);

// Returns the values in an encoded set, or an empty list if the encoding is
// invalid.
std::vector<std::string> SetValues(std::string_view bytes);

struct StaleReplica {
    node_id node = 0;
    std::optional<node_id> holder; // a replica that has what `node` lacks
    std::string text;
};

// Compares the encoded version sets of a key's replicas, and describes a
// replica that is missing a version held by another. Prefers `suspect`, which
// must be in `sets`.
StaleReplica DescribeStaleReplica(const std::string &key, bool dotted,
                                  const std::map<node_id, std::string> &sets,
                                  node_id suspect);

} // namespace judge

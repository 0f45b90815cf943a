// open_failure.h: explains why a program's open function returned an error.
#pragma once

#include "judge/support/violation.h"
#include "simulator/node_host.h"

#include <string>

namespace judge
{

// Returns "open returned DYN_EINVAL (...)" followed by the node's last note, if
// any. `subject` replaces the word "open".
std::string DescribeOpenFailure(const NodeSetup &setup, int code,
                                const Effects &effects,
                                const std::string &subject = "open");

// Identifies the unimplemented function, given the effects of an open that
// returned DYN_ETODO.
Unimplemented UnimplementedInOpen(const NodeSetup &setup,
                                  const Effects &effects);

// Combines the two functions above, for callers that have no Trial.
Violation OpenViolation(const std::string &expected, const NodeSetup &setup,
                        int code, const Effects &effects);

} // namespace judge

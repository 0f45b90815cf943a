// sloppy_model.h: reference model for sloppy_targets.
#pragma once

#include "lab4-failure/student_sloppy.h"

namespace judge
{

// Returns the targets that sloppy.h specifies.
std::vector<target> TargetsOf(const std::vector<node_id> &list,
                              const std::vector<bool> &suspected, size_t n);
// Calls the student's sloppy_targets and checks the result against sloppy.h.
void ExpectTargets(Trial &t, const std::vector<node_id> &list,
                   const std::vector<bool> &suspected, size_t n);

} // namespace judge

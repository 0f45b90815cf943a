// sloppy_model.h: checks a list of targets against the rules in sloppy.h.
#pragma once

#include "lab4-failure/student_sloppy.h"

namespace judge
{

// Calls the student's sloppy_targets and checks the result against sloppy.h.
void ExpectTargets(Trial &t, const std::vector<node_id> &list,
                   const std::vector<bool> &suspected, size_t n);

} // namespace judge

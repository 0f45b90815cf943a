// student_nulls.h: calls each function in ring.h with NULL for each of its
// pointer arguments.
#pragma once

#include "lab1-ring/student_ring.h"

namespace judge
{

// Checks that functions reject NULL pointers, except for arrays of length 0. If
// `partition_functions` is true, checks the partition functions of part B.
// Otherwise, checks all other functions.
void ExpectNullsRefused(Trial &t, bool partition_functions);

} // namespace judge

// stub_finder.h: locates the stubs in a student's source files.
//
// The judge only sees that a function of the contract, or a whole node, returned
// DYN_ETODO. The stub is often a helper further down the call chain. Starter
// files contain a plain `return DYN_ETODO`, so the sources are scanned for it.
#pragma once

#include "harness/base/violation.h"

#include <string>

namespace judge
{

struct Place {
    std::string function, file; // either is empty if unknown
};

// Returns the function that the student should implement next. This is the first
// stub reachable from `where`, or else the function that `where` names. If `where`
// is empty, returns the first stub in the lab's files.
Place StubBehind(const Unimplemented &where);

} // namespace judge

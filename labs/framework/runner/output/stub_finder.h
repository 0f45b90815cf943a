// stub_finder.h: locates the stubs in a student's source files.
//
// The judge sees only that a public function, or a node's handler, returned
// DYN_ETODO. The stub is often a helper further down the call chain. Stubs in
// the starter files contain a plain `return DYN_ETODO`, so the judge scans the
// sources for that statement.
#pragma once

#include "judge/support/violation.h"

#include <optional>
#include <string>

namespace judge
{

struct Place {
    std::string function, file; // empty if unknown
};

// Returns the function that the student should implement next. This is the
// first stub reachable from `where`, or else the function that `where` names.
// If `where` is empty, returns the first stub in the lab's files. In a
// self-study folder, the file of `test`'s part takes precedence.
Place FindStubFor(const Unimplemented &where, const std::string &test = "");

// The starter shop has no stubs: it works, but misses the goal. If `suite`
// tests the shop and shop.c is unmodified, returns that file with an empty
// function name.
std::optional<Place> FindStarterShop(const std::string &suite);

} // namespace judge

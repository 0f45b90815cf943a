// scripts.h: the scripts that must produce the same results on every kind of
// cluster.
#pragma once

#include "kit/conformance/script.h"

#include <vector>

namespace judge
{

// These functions return the scripts for labs 2, 3 and 4, respectively. Every
// script has a unique name.
std::vector<Script> Scripts();
std::vector<Script> VersionScripts();
std::vector<Script> FailureScripts();

} // namespace judge

// precompiled.h: library headers that most of the judge's files include. The
// Makefile precompiles them, which saves a second or two per file. Each file
// must still include the headers that it uses.
#include <algorithm>
#include <chrono>
#include <cmath>
#include <deque>
#include <format>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <vector>

// Most files that are built with optimisation use JSON. Tests are built without
// optimisation, and this header would only slow down their compilation.
#ifdef __OPTIMIZE__
#include <nlohmann/json.hpp>
#endif

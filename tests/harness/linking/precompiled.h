// precompiled.h: library headers that most files of a judge include. The Makefile compiles
// them once, which saves a second or two per file. Files still include what they use.
#include <algorithm>
#include <chrono>
#include <cmath>
#include <deque>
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

// Most optimised files use JSON. Tests are not optimised, and it would only slow them down.
#ifdef __OPTIMIZE__
#include <nlohmann/json.hpp>
#endif

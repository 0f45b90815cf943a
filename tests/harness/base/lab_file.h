// lab_file.h: what lab.toml says: parts, points, limits. Points live there and
// nowhere else.
#pragma once

#include "harness/base/host_limits.h"

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

struct Part {
    std::string id, title, anchor;
    double hidden_points = 0; // a handout's lab.toml says only their sum
};

struct GradedTest {
    std::string part, suite;
    double points = 0;
    // Its part and its own place in lab.toml, which has both in the order of work.
    std::pair<size_t, size_t> place;
};

struct LabFile {
    std::string id, title, handout;
    HostLimits limits;
    std::vector<Part> parts;
    std::map<std::string, GradedTest> tests; // by "Suite.Name"
    bool chosen = false; // a course has chosen these of the suite's tests
};

// Throws std::runtime_error with a sentence that names the file and the fix.
LabFile LoadLab(const std::string &path);

// Loads the file named by --lab as this process's lab. Throws like LoadLab.
void LoadTheLab();
const LabFile &TheLab();

// Returns the test's entry in TheLab(). A test that is not listed is worth no
// points and sorts last.
const GradedTest &GradedAs(const std::string &test);

} // namespace judge

// lab_file.h: reads lab.toml, which defines a lab's parts, points and limits.
// labs/course/lab_loader.py validates that file before a judge gets it.
#pragma once

#include "judge/support/host_limits.h"
#include "judge/support/lab_messages.h"
#include "judge/support/program_facts.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

struct Part {
    std::string id, title, anchor;
    std::string name; // the word that students see; defaults to the ID
    // Total points for hidden tests, which student packages do not list
    // individually.
    double hidden_points = 0;
    long whole_points = 0;     // of all its tests, as the handout shows them
    bool is_side_trip = false; // see labs/course/short_path.py
};

struct GradedTest {
    std::string part, suite;
    double points = 0;
    // The position in lab.toml of the test's part, and the position of the
    // test. Sorting by this pair gives the suggested order of work.
    std::pair<size_t, size_t> place;
    bool is_side_trip = false;
    // The anchor and number of this test's step in the handout, or "" and 0.
    // Only packaged labs list their steps.
    std::string step = {};
    size_t step_number = 0;

    // Returns a sort key that is shared by the tests of one step, or of one
    // part that has no steps.
    std::pair<size_t, size_t> Stage() const
    {
        return {place.first, step_number};
    }
};

struct HandoutStep {
    std::string anchor;
    std::vector<std::string> rules; // the monitors' rules that it teaches
};

// A [[program]] table.
struct LabProgram {
    std::string name;
    protocol speaks;
    guarantee promises;
    std::string reports = {}; // see program_facts::reports
};

struct LabFile {
    std::string id, title, handout;
    HostLimits limits;
    std::vector<Part> parts;
    std::map<std::string, GradedTest> tests; // keyed by "Suite.Name"
    std::vector<HandoutStep> steps;
    std::vector<LabProgram> programs;
    // The declarations in the messages.h next to lab.toml.
    std::vector<LabMessage> messages;
    LabNumbers numbers;
    // Maps the former names of tests to their replacements; see history.toml.
    std::map<std::string, std::string> renamed;
    // True if a course has selected only some of the lab's tests.
    bool is_subset = false;
    // True in a folder from `make start`, whose output never mentions grading.
    bool self_study = false;
    // Failures with a Harm together cost at least this fraction of the points.
    double harm_share = 0.1;
};

// Reads the file at `path`, and the messages.h next to it. If that is
// impossible, throws std::runtime_error with a message that names the file.
LabFile LoadLab(const std::string &path);

// Adds a lab's programs to the program table, and its message labels to
// DeclaredLabels(). If two labs declare the same program, the first declaration
// wins.
void Declare(const LabFile &lab);
const std::set<std::string> &DeclaredLabels();

// Loads the file named by --lab and passes it to Declare. Afterwards, TheLab()
// returns that lab, and the codec accepts its messages. Throws the same errors
// as LoadLab.
void LoadTheLab();
const LabFile &TheLab();

// Returns the test's entry in TheLab(). A test that is not listed is worth no
// points and sorts last.
const GradedTest &GradedAs(const std::string &test);

// Returns the anchor of the step that teaches a monitor's `rule`. If no step in
// the test's part lists it, returns the test's own step, which may be "".
std::string StepToReread(const std::string &test, const std::string &rule);

// Returns a test's name followed by its former names, ending with the oldest.
std::vector<std::string> NamesOfTest(const std::string &test);

} // namespace judge

// todo_list.h: lists the functions that a student has not implemented yet, and
// suggests what to do next.
#pragma once

#include "judge/support/lab_file.h"
#include "runner/output/verdict.h"

#include <map>
#include <string>
#include <utility>

namespace judge
{

class TodoList
{
  public:
    // Records a test that reached a stub. A function is listed only
    // if `shown` is true for at least one of its tests.
    void Add(const Verdict &verdict, const GradedTest &test, bool shown);

    // Returns one line per function, in the suggested order of work, such as "
    // todo  ring_open (ring.c): 12 tests". If only one test depends on the
    // function, the line names that test.
    std::string List(bool with_side_trips) const;

    // Returns a line such as "Next: ring_open in ring.c; 12 tests depend on
    // it", possibly followed by a command. Returns "" if no stub was reached.
    std::string Next() const;

  private:
    struct Function {
        std::string name, file; // `file` is empty if unknown
        std::string test;       // the earliest test that reached the stub
        // The position in lab.toml of the earliest dependent test.
        std::pair<size_t, size_t> place;
        int tests = 0;
        bool shown = false;
        bool is_side_trip = true; // only optional tests depend on it
    };

    std::vector<Function> InOrder() const;

    std::map<std::string, Function> functions_; // keyed by name and file
};

// Returns the Next: line that names a failed test and links to its step.
std::string NextForFailure(const Verdict &failure);

} // namespace judge

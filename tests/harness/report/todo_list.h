// todo_list.h: the functions that a student has not written yet, and what to do next.
#pragma once

#include "harness/base/lab_file.h"
#include "harness/report/verdict.h"

#include <map>
#include <string>
#include <utility>

namespace judge
{

class Unwritten
{
  public:
    // Counts a test that did not pass: it met such a function, or it failed. Only functions
    // of which a test is `shown` are listed.
    void Add(const Verdict &verdict, const GradedTest &test, bool shown);

    // "  todo  ring_open (ring.c): 12 tests", or the name of the only test; a line each, in
    // the order of work.
    std::string List() const;

    // "Next: ring_open in ring.c; 12 tests wait for it": the first of them, after a failure
    // that comes before it. Nothing if everything is written.
    std::string Next() const;

  private:
    struct Function {
        std::string name, file;          // the file is empty if it is not known
        std::string test;                // the first that met it
        std::pair<size_t, size_t> place; // of its first test in lab.toml
        int tests = 0;
        bool shown = false;
    };

    std::vector<Function> InOrder() const;

    std::map<std::string, Function> functions_; // by name and file
    std::string failure_;                       // the first test that failed
    std::pair<size_t, size_t> failure_place_;
};

} // namespace judge

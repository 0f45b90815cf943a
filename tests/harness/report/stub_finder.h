// stub_finder.h: the functions in a student's files that are not written yet.
#pragma once

#include <fstream>
#include <string>

namespace judge
{

// What build-host.sh has written next to the host.
std::ifstream NextToHost(const char *name);

struct Place {
    std::string function, file; // the file is empty if it is not known
};

// The function to write so that `function` can work: itself, or the first stub that it
// calls, directly or through others of the student's functions. `function` if none is found.
Place StubBehind(const Place &function);

// The function to write so that the program of this name can open.
Place StubOfProgram(const std::string &name);

// The first stub in the lab's files. Without one, a Place of empty strings.
Place FirstStub();

} // namespace judge

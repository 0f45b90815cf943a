// handout_link.h: links to the sections of the lab's handout.
#pragma once

#include <string>

namespace judge
{

// Returns the address of a section of the HTML handout, relative to a student's
// folder, or "" if the lab has no handout.
std::string HandoutSection(const std::string &anchor);

// Returns the same address for printing, or "" if the reader could not open it.
// The kit's repository, for example, has only the handouts' sources.
std::string HandoutLink(const std::string &anchor);

} // namespace judge

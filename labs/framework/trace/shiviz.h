// shiviz.h: exports a trace in the log format of the ShiViz visualiser
// (https://bestchai.bitbucket.io/shiviz/).
//
// The first line is the regular expression that matches an event. The second
// line is reserved for the delimiter between runs, and is left empty. ShiViz
// reads both lines from the file. Each event then takes two lines:
//
//     n2 {"client0":1,"n1":3,"n2":5} 12.5ms #17
//     n2 <- n1: store x 3.1 "b"
//
// The vector clocks count the events of nodes (n1, ...), clients (client0,
// ...), the network (losses, duplicates, partitions and phases) and the judge
// (violations). The network's and the judge's clocks incorporate the clocks of
// the affected messages and operations, but are never merged into any other
// clock.
#pragma once

#include <string>

namespace judge
{

// Converts a trace to a ShiViz log. Throws std::runtime_error if the trace is
// invalid.
std::string ShiViz(const std::string &jsonl);

} // namespace judge

// cpu_affinity.h: pins the judge and its hosts to a single core.
//
// The judge and its hosts alternate and never run at the same time. On separate
// cores, every switch has to wake an idle core, which costs about as much as
// all the other work. Sharing one core avoids that cost, and leaves the other
// cores free for builds and other judges.
#pragma once

#include <string>

namespace judge
{

// Pins this process and its future children to a core that no other judge has
// claimed. A core is claimed by binding an abstract socket whose name starts
// with `name`, so the claim is released when the process exits. Does nothing if
// all cores are claimed or if a system call fails.
void PinToOneCore(const std::string &name = "dynamo-judge");

} // namespace judge

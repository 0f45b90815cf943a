// host_limits.h: the resource limits and startup settings of a host process.
#pragma once

#include <string>

namespace judge
{

struct HostLimits {
    std::string program;  // the executable; if empty, the value of --host
    int hang_s = 20;      // maximum wall time to reply to one frame
    int heap_mb = 512;    // maximum heap usage of student code
    int output_kb = 64;   // debug output that is kept for a report
    unsigned fill = 0xa5; // fill byte for newly allocated memory
    unsigned place = 0;   // each distinct value gets its own fork server
};

} // namespace judge

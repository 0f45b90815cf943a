#include "judge/calls/shell_limits.h"

#include "judge/support/violation.h"

#include <algorithm>
#include <string>
#include <sys/resource.h>

namespace judge
{

void NormalizeShellLimits()
{
    // AddressSanitizer reserves terabytes of address space.
    // The stack size is fixed, so that deep recursion fails on every machine.
    static const struct {
        int resource;
        const char *name;
        rlim_t unit, min, wanted; // in the unit of bash's ulimit
    } kLimits[] = {
        {RLIMIT_AS, "virtual memory (ulimit -v)", 1, RLIM_INFINITY,
         RLIM_INFINITY},
        {RLIMIT_DATA, "data size (ulimit -d)", 1, RLIM_INFINITY, RLIM_INFINITY},
        {RLIMIT_STACK, "stack size (ulimit -s)", 1024, 8192, 8192},
        {RLIMIT_FSIZE, "file size (ulimit -f)", 1024, 65536, RLIM_INFINITY},
        {RLIMIT_CPU, "CPU time (ulimit -t)", 1, 120, RLIM_INFINITY},
        {RLIMIT_NOFILE, "open files (ulimit -n)", 1, 256, 65536},
        {RLIMIT_NPROC, "processes (ulimit -u)", 1, 64, RLIM_INFINITY}};

    for (const auto &each : kLimits) {
        rlimit limit;

        if (getrlimit(each.resource, &limit) != 0)
            continue;
        if (limit.rlim_max / each.unit < each.min)
            throw InfraError(
                std::string("the hard limit on ") + each.name + " must be " +
                (each.min == RLIM_INFINITY ? "unlimited"
                                           : Format("at least {}", each.min)) +
                "; ask your administrator to raise it, or use another machine");
        limit.rlim_cur =
            each.wanted == RLIM_INFINITY
                ? limit.rlim_max
                : std::min(limit.rlim_max, each.wanted * each.unit);
        setrlimit(each.resource, &limit);
    }
}

} // namespace judge

// no_traces.cc: stubs out trace/ for judges that only run unit tests, which
// never record a trace. This speeds up the first build of a self-study lab.
// If runner/ calls a new function of trace/, add a stub for it here.
#include "judge/support/violation.h"
#include "trace/html_page.h"
#include "trace/reader.h"
#include "trace/timeline.h"
#include "trace/violation_event.h"

namespace judge
{

constexpr char kNoTraces[] = "this judge was built without support for traces";

Trace ReadTrace(const std::string &)
{
    Infra(kNoTraces);
}

std::string WithViolation(const std::string &, const ViolationEvent &)
{
    Infra(kNoTraces);
}

std::string WithWhere(const std::string &, const std::string &)
{
    Infra(kNoTraces);
}

FailureTimeline BuildFailureTimeline(const std::string &, const std::string &,
                                     size_t)
{
    Infra(kNoTraces);
}

std::string TracePage(const std::string &, const std::string &,
                      const std::string &)
{
    Infra(kNoTraces);
}

} // namespace judge

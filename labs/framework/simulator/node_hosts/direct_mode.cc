// direct_mode.cc: the functions of node_host.h for an executable that has only
// direct nodes, such as an explorer.
#include "simulator/node_host.h"

extern "C" {
// Sanitizer options. This process only needs to detect errors, because the
// error report is produced by rerunning the case in a host process
// (labs/framework/host/main.c).
const char *__asan_default_options();
const char *__ubsan_default_options();

const char *__asan_default_options()
{
    return "symbolize=0:detect_leaks=0:exitcode=99:malloc_context_size=0:"
           "quarantine_size_mb=1:thread_local_quarantine_size_kb=64:"
           "allocator_may_return_null=1:detect_stack_use_after_return=0";
}

const char *__ubsan_default_options()
{
    return "symbolize=0:halt_on_error=1:exitcode=99";
}
}

namespace judge
{

std::unique_ptr<NodeHost> MakeNode()
{
    return MakeDirectNode();
}

void ReuseCrashedHosts()
{
}

void EndNodes()
{
}

const char *NodeKind()
{
    return "direct";
}

} // namespace judge

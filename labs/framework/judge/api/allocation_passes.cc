#include "judge/api/allocation_passes.h"

#include <algorithm>
#include <vector>

namespace judge
{
namespace
{

// Limits the running time for a solution that absorbs every failure.
constexpr int kMaxAllocationPasses = 32;

struct AllocationPasses {
    int number = 1;
    // The allocation at which each check resumes, in the order of the checks.
    // `current` is for this pass, and `next` for the following one.
    std::vector<uint64_t> current, next;
} allocation_passes;

} // namespace

void FirstAllocationPass()
{
    allocation_passes = {};
}

bool NextAllocationPass()
{
    auto &[number, current, next] = allocation_passes;

    if (number == kMaxAllocationPasses ||
        std::ranges::all_of(next, [](uint64_t nth) { return nth == 0; }))
        return false;
    number++;
    current = next;
    next.clear();
    return true;
}

uint64_t BeginAllocationCheck()
{
    auto &[number, current, next] = allocation_passes;
    const size_t index = next.size();

    next.push_back(0);
    return index < current.size() ? current[index] : 1;
}

void ResumeAllocationCheckAt(uint64_t nth)
{
    allocation_passes.next.back() = nth;
}

} // namespace judge

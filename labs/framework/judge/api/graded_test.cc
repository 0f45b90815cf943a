#include "judge/api/graded_test.h"

#include "judge/calls/allocation_stacks.h"
#include "judge/calls/crash_diagnosis.h"
#include "judge/calls/fill_pattern.h"
#include "judge/calls/host_pool.h"
#include "judge/calls/host_reply.h"
#include "judge/calls/minor_errors.h"
#include "judge/support/bytes.h"
#include "judge/support/contract.h"
#include "judge/support/lab_file.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

uint64_t Trial::Choose(uint64_t bound)
{
    // The steps of a run with random faults are not independent.
    if (session_ != nullptr && !drew_faults_) {
        const uint64_t progress = moment_ + session_->Steps().size();

        if (progress != progress_)
            step_starts_.push_back({choices_.Taken().size(), bound});
        progress_ = progress;
    }
    return choices_.Choose(bound);
}

void Trial::Finish()
{
    while (!at_end_.empty()) {
        const std::function<void()> action = std::move(at_end_.back());

        at_end_.pop_back();
        action();
    }
    if (session_->Started())
        CheckHeap();
}

void Trial::OtherHost(unsigned fill)
{
    first_session_ = session_;
    session_ = SecondHost(fill);
    session_->Remark("(in a second process, with different addresses and "
                     "different bytes in uninitialised memory)");
}

void Trial::FirstHost()
{
    CheckHeap();
    session_ = first_session_;
}

void Trial::FailAllocation(uint64_t nth)
{
    if (nth > 0)
        session_->Remark(
            Format("(from now on, allocation number {} will fail)", nth));
    session_->Quiet("heap_fail_at", json::array({nth}));
}

uint64_t Trial::HeldBytes()
{
    return AnswerUint(session_->Quiet("heap_bytes", json::array()), 0);
}

Violation Trial::ViolationOf(const std::string &expected,
                             const std::string &seen) const
{
    Violation violation{ViolationKind::Expectation, expected, seen,
                        unimplemented_};

    if (!unimplemented_ && session_ != nullptr &&
        session_->EndsWithUnimplemented())
        violation.unimplemented = Unimplemented{session_->LastUnimplemented()};
    violation.harm = harm_;
    return violation;
}

void Trial::ExpectCode(int expected, int seen, const std::string &of)
{
    // DYN_ETODO may have come from an earlier call than the most recent one, so
    // ask the session which function last returned it.
    if (seen == DYN_ETODO && expected != DYN_ETODO)
        SawUnimplemented(
            {session_ != nullptr ? session_->LastUnimplemented() : ""});
    // An invalid argument may be rejected with either error code (err.h).
    if ((expected == DYN_EINVAL && seen == DYN_ERANGE) ||
        (expected == DYN_ERANGE && seen == DYN_EINVAL))
        return;
    Expect(seen == expected, of + " returns " + CodeName(expected),
           CodeName(seen));
}

void Trial::CheckHeap()
{
    const json held = session_->Quiet("heap_held", json::array());
    const json refused = session_->Quiet("heap_refused", json::array());
    std::vector<HeapBlock> blocks;

    try {
        for (const json &block : held.at(1)) {
            blocks.push_back(
                {block.at(0).get<uint64_t>(), block.at(1).get<uint64_t>()});
            for (size_t i = 2; i < block.size(); i++)
                blocks.back().stack.push_back(block[i].get<uint64_t>());
        }
        judge::CheckHeap(
            held.at(0).get<uint64_t>(), blocks,
            {refused.at(0).get<uint64_t>(), refused.at(1).get<uint64_t>()});
        if (!blocks.empty()) // the leak was ignored
            session_->Quiet("heap_reset", json::array());
    } catch (const json::exception &) {
        throw Violation{ViolationKind::Channel, "",
                        "the host sent a malformed reply. Your code must not "
                        "write to file descriptor 4, which is reserved for "
                        "the host.\n"};
    }
}

// Returns a block's allocation site, followed by its callers in the student's
// code. For a block allocated by the provided code, the site is the student's
// call, if the stack has one.
static std::vector<std::string> AllocationPath(const HeapBlock &block,
                                               const std::string &site)
{
    constexpr size_t kMaxFrames = 16, kMaxPlaces = 3;
    std::vector<std::string> stack, places;

    for (size_t i = 0; i < std::min(block.stack.size(), kMaxFrames); i++)
        stack.push_back(Hex(block.stack[i]));
    if (record_allocation_stacks)
        for (const SourceFrame &frame : SourceFrames(stack))
            if (!frame.is_provided && places.size() < kMaxPlaces)
                places.push_back(frame.Text());
    return places.empty() ? std::vector{site} : places;
}

// Returns the allocation paths of the first few blocks. A path has one empty
// string if the block's site is unknown.
static std::vector<std::vector<std::string>>
AllocationPaths(const std::vector<HeapBlock> &blocks)
{
    constexpr size_t kMaxBlocks = 8;
    std::vector<std::string> sites;
    std::vector<std::vector<std::string>> paths;

    for (size_t i = 0; i < std::min(blocks.size(), kMaxBlocks); i++)
        sites.push_back(Hex(blocks[i].site));
    std::vector<std::string> locations = Symbolize(sites);

    locations.resize(sites.size());
    for (size_t i = 0; i < sites.size(); i++)
        paths.push_back(AllocationPath(blocks[i], locations[i]));
    return paths;
}

static std::string DescribePath(const std::vector<std::string> &path)
{
    std::string text = path[0].empty() ? "?" : path[0];

    for (size_t i = 1; i < path.size(); i++)
        text += "\n    called from " + path[i];
    return text;
}

void CheckHeap(uint64_t held, const std::vector<HeapBlock> &blocks,
               const HeapBlock &refused)
{
    if (refused.size != 0) {
        const auto locations = Symbolize({Hex(refused.site)});

        throw Violation{
            ViolationKind::Memory, "",
            Format("your code requested another {} bytes, which exceeds the "
                   "memory limit of {} MB{}\n{}",
                   refused.size, TheLab().limits.heap_mb,
                   locations.empty() || locations[0].empty()
                       ? ""
                       : ", in " + locations[0],
                   ExplainFillPattern(std::to_string(refused.size)))};
    }
    if (held == 0 || ignore_minor_errors)
        return;
    std::string seen =
        Format("{} {} had not been freed after everything was closed{}:\n",
               held, held == 1 ? "allocated block" : "allocated blocks",
               held > 8 ? " (showing the first 8)" : "");
    const auto paths = AllocationPaths(blocks);
    std::map<std::string, int> lines; // counts identical lines
    for (size_t i = 0; i < paths.size(); i++)
        lines[Format("{} bytes, allocated in {}", blocks[i].size,
                     DescribePath(paths[i]))]++;
    for (const auto &[line, count] : lines)
        seen += "  " + (count > 1 ? Format("{} blocks of ", count) : "") +
                line + "\n";
    Violation violation{ViolationKind::Leak, "", seen};
    violation.is_minor = true;
    for (const auto &path : paths)
        if (violation.site.empty() && !path[0].empty()) {
            violation.site = path[0];
            violation.seen =
                Format("leak of memory allocated in {}\n{}", path[0], seen);
        }
    throw violation;
}

std::string CodeName(int code)
{
    return std::string(dyn_error_name(code)) + " (" + std::to_string(code) +
           ", " + dyn_error_text(code) + ")";
}

} // namespace judge

#include "harness/api/graded_test.h"

#include "harness/base/bytes.h"
#include "harness/base/contract.h"
#include "harness/base/lab_file.h"
#include "harness/host/crash_diagnosis.h"
#include "harness/host/host_pool.h"
#include "harness/host/host_reply.h"

#include <map>
#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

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
    session_->Remark("(in another process, with other addresses and other "
                     "bytes in new memory)");
}

void Trial::FirstHost()
{
    CheckHeap();
    session_ = first_session_;
}

void Trial::FailAllocation(uint64_t nth)
{
    if (nth > 0)
        session_->Remark("(from now on, allocation number " +
                         std::to_string(nth) + " gets no memory)");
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
    return violation;
}

void Trial::ExpectCode(int expected, int seen, const std::string &of)
{
    // The test may have made other calls since it received the code.
    if (seen == DYN_ETODO && expected != DYN_ETODO)
        SawUnimplemented(
            {session_ != nullptr ? session_->LastUnimplemented() : ""});
    Expect(seen == expected, of + " gives " + CodeName(expected),
           CodeName(seen));
}

void Trial::CheckHeap()
{
    const json held = session_->Quiet("heap_held", json::array());
    const json refused = session_->Quiet("heap_refused", json::array());
    std::vector<HeapBlock> blocks;

    try {
        for (const json &block : held.at(1))
            blocks.push_back(
                {block.at(0).get<uint64_t>(), block.at(1).get<uint64_t>()});
        judge::CheckHeap(
            held.at(0).get<uint64_t>(), blocks,
            {refused.at(0).get<uint64_t>(), refused.at(1).get<uint64_t>()});
    } catch (const json::exception &) {
        throw Violation{ViolationKind::Channel, "",
                        "the answer on the host's channel is not an answer. "
                        "Only the host writes to descriptor 3.\n"};
    }
}

void CheckHeap(uint64_t held, const std::vector<HeapBlock> &blocks,
               const HeapBlock &refused)
{
    if (refused.size != 0) {
        const auto places = Symbolize({Hex(refused.site)});

        throw Violation{
            ViolationKind::Memory, "",
            "the code asked for " + std::to_string(refused.size) +
                " bytes more than it may hold (" +
                std::to_string(TheLab().limits.heap_mb) + " MB in all)" +
                (places.empty() || places[0].empty() ? ""
                                                     : ", in " + places[0]) +
                "\n"};
    }
    if (held == 0)
        return;
    std::string seen = "when all was closed, " + std::to_string(held) +
                       " allocated block(s) had not been freed" +
                       (held > 8 ? "; the first 8 of them" : "") + ":\n";
    std::vector<std::string> sites;
    for (const HeapBlock &block : blocks)
        sites.push_back(Hex(block.site));
    const auto places = Symbolize(sites);
    std::map<std::string, int> lines; // counts identical lines
    for (size_t i = 0; i < blocks.size() && i < 8; i++)
        lines[std::to_string(blocks[i].size) + " bytes, allocated in " +
              (i < places.size() && !places[i].empty() ? places[i] : "?")]++;
    for (const auto &[line, times] : lines)
        seen += "  " + (times > 1 ? std::to_string(times) + " times " : "") +
                line + "\n";
    throw Violation{ViolationKind::Leak, "", seen};
}

std::string CodeName(int code)
{
    return std::string(dyn_error_name(code)) + " (" + std::to_string(code) +
           ", " + dyn_error_text(code) + ")";
}

} // namespace judge

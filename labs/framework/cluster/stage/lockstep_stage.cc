#include "cluster/stage/lockstep_stage.h"

#include "trace/printed_lines.h"

#include <algorithm>
#include <fstream>

namespace judge
{

LockstepStage::LockstepStage(const RealSetup &setup, std::string trace_head)
    : RealStage(setup, std::move(trace_head))
{
    Cluster().EnableLockstep();
}

int LockstepStage::Invoke(const Operation &operation,
                          const std::string &context)
{
    const int op = RealStage::Invoke(operation, context);

    Settle(); // keeps simultaneous requests in order
    return op;
}

uint64_t LockstepStage::NowMs() const
{
    return NowUs() / 1000;
}

std::set<node_id> LockstepStage::PausedNodes() const
{
    std::set<node_id> paused;

    for (const node_id node : Nodes())
        if (IsPaused(node))
            paused.insert(node);
    return paused;
}

uint64_t LockstepStage::NextEventMs()
{
    uint64_t next = Cluster().Network().NextDueMs(PausedNodes());

    // Stop just before a fault ends, so that a node that restarts then sees the
    // correct time.
    if (const auto end_us = NextFaultEndUs(); end_us && *end_us >= 1000)
        next = std::min(next, *end_us / 1000 - 1);
    for (const node_id node : Nodes())
        if (const std::string ms = Cluster().Info(node)["next_timer_ms"];
            !ms.empty())
            next = std::min<uint64_t>(next, NowMs() + std::stoull(ms));
    return next;
}

void LockstepStage::Advance(uint32_t ms)
{
    const uint64_t until = NowMs() + ms;

    EndDueFaults(NowUs());
    while (NowMs() < until) {
        const uint64_t next = std::clamp(NextEventMs(), NowMs() + 1, until);

        // End faults before running other events in the same millisecond.
        // Pauses are the exception: a resumed node runs immediately, so the
        // clock must be advanced first.
        EndDueFaults(next * 1000, ActiveFault::Kind::Paused);
        Cluster().AdvanceClock(static_cast<uint32_t>(next - NowMs()));
        EndDueFaults(next * 1000);
        Settle();
    }
}

void LockstepStage::Settle()
{
    do
        RealStage::Settle();
    while (Cluster().Network().DeliverNext(PausedNodes()));
}

std::string LockstepStage::TakePrinted()
{
    std::string printed;

    for (const auto &file :
         std::filesystem::directory_iterator(Cluster().Folder()))
        if (file.path().extension() == ".jsonl")
            printed_.try_emplace(file.path(), 0);
    for (auto &[path, offset] : printed_) {
        std::ifstream file(path);

        file.seekg(static_cast<std::streamoff>(offset));
        // A line without a newline is still being written.
        for (std::string line; std::getline(file, line) && !file.eof();) {
            offset += line.size() + 1;
            printed += PrintedLines(line);
        }
    }
    return printed;
}

} // namespace judge

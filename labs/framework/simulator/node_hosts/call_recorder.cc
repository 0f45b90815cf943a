#include "simulator/node_hosts/call_recorder.h"

#include <algorithm>

namespace judge
{

static CallRecorder *current_recorder = nullptr;
// A run that exceeds this limit is not recorded.
constexpr size_t kMaxRecordedBytes = 256 << 20;

CallRecorder::CallRecorder()
{
    current_recorder = this;
}

CallRecorder::~CallRecorder()
{
    current_recorder = nullptr;
}

void CallRecorder::TraceNextNode(const TraceLog &trace)
{
    if (current_recorder == nullptr)
        return;
    auto &nodes = current_recorder->traced_;
    // A new cluster may have the address of one that no longer exists. In that
    // case, the event numbers start again.
    const auto is_same = [&](const auto &node) {
        return node->trace == &trace;
    };
    const auto is_ahead = [&](const auto &node) {
        return is_same(node) &&
               node->recorded.frames.back().event >= trace.Next();
    };

    if (std::ranges::any_of(nodes, is_ahead))
        std::erase_if(nodes, is_same);
    current_recorder->next_trace_ = &trace;
}

std::shared_ptr<CallRecorder::Node>
CallRecorder::StartNode(node_id id, const std::string &host, unsigned fill)
{
    if (current_recorder == nullptr)
        return nullptr;
    const TraceLog *const trace = current_recorder->next_trace_;

    current_recorder->next_trace_ = nullptr;
    return std::make_shared<Node>(
        Node{{id, host, fill, trace != nullptr, {}}, trace});
}

void CallRecorder::Record(const std::shared_ptr<Node> &node,
                          const char *handler, uint64_t calls,
                          const std::vector<uint8_t> &frame)
{
    CallRecorder *const recorder = current_recorder;

    if (recorder == nullptr || node == nullptr)
        return;
    std::vector<RecordedFrame> &frames = node->recorded.frames;
    uint64_t event = 0;

    if (node->trace != nullptr) {
        recorder->bytes_ += frame.size() + sizeof(RecordedFrame);
        if (recorder->bytes_ > kMaxRecordedBytes)
            return;
        if (frames.empty())
            recorder->traced_.push_back(node);
        event = node->trace->Next() - (frames.empty() ? 0 : 1);
        if (std::string_view(handler) != "close") {
            recorder->active_trace_ = node->trace;
            recorder->steps_.clear();
        }
    }
    frames.push_back({event, calls, handler, {frame.begin(), frame.end()}});
    recorder->last_ = node;
}

bool CallRecorder::IsActive()
{
    return current_recorder != nullptr;
}

void CallRecorder::KeepSteps(const TraceLog &trace, const std::string &scenario)
{
    if (IsActive() && current_recorder->active_trace_ == &trace)
        current_recorder->steps_ = scenario;
}

std::string CallRecorder::Finish(const Violation *violation) const
{
    Recording recording;

    if (last_ == nullptr || bytes_ > kMaxRecordedBytes)
        return "";
    for (const auto &node : traced_)
        if (node != last_ && node->trace == active_trace_)
            recording.nodes.push_back(node->recorded);
    RecordedNode &last = recording.nodes.emplace_back(last_->recorded);
    last.in_trace = last.in_trace && last_->trace == active_trace_;
    if (violation == nullptr ||
        violation->kind == ViolationKind::Nondeterminism)
        return FormatRecording(recording);
    const bool closed = last.frames.back().handler == "close";
    if (violation->kind == ViolationKind::Crash ||
        violation->kind == ViolationKind::Sanitizer ||
        violation->kind == ViolationKind::Forbidden)
        recording.last_call = LastCall::Crashed;
    else if (violation->kind != ViolationKind::Expectation ||
             (!last.in_trace && !closed))
        recording.last_call = LastCall::Failed;
    else if (closed) // the node closed cleanly, so an earlier call failed
        last.frames.pop_back();
    return FormatRecording(recording);
}

} // namespace judge

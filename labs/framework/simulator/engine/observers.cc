#include "simulator/engine/observers.h"

#include <utility>

namespace judge::engine
{

void Observers::RecordNodeStep(StepRecorder::Kind kind, const char *verb,
                               uint32_t node, const std::string &rest)
{
    if (recorder_)
        recorder_->Add(kind, Format("{} {}{}", verb, node + 1, rest));
}

void Observers::BeginDemo(std::unique_ptr<Monitor> watcher)
{
    // Keep the suspended monitors alive, because one of them is our caller.
    suspended_ = std::exchange(monitors_, {});
    monitors_.push_back(std::move(watcher));
    in_demo_ = true;
    if (recorder_)
        recorder_->BeginDemo();
}

void Observers::EndDemo()
{
    in_demo_ = false;
    monitors_ = std::move(suspended_);
}

void Observers::Mark(const std::string &rule, const std::string &text,
                     const std::vector<int> &ops, std::optional<uint32_t> node,
                     std::optional<int> missing, std::optional<uint64_t> at,
                     bool is_symptom)
{
    std::string list;

    if (in_demo_)
        return;
    if (recorder_)
        recorder_->Fail(rule, true);
    for (const int op : ops)
        list += (list.empty() ? "" : ",") + std::to_string(op);
    TraceLog::Line line = Log("violation");
    line.Whole("rule", rule).Whole("text", text);
    line.Raw("ops", "[" + list + "]");
    if (t_.ConcernedKey())
        line.Text("key", *t_.ConcernedKey());
    if (missing)
        line.Signed("missing", *missing);
    if (node)
        line.Number("n", *node + 1);
    if (at)
        line.Number("at", *at);
    if (at && is_symptom)
        line.Raw("symptom", "true");
}

void Observers::Fail(const std::string &expected, const std::string &seen,
                     const std::vector<int> &ops)
{
    Mark(expected, seen, ops, {});
    throw t_.ViolationOf(expected, seen);
}

} // namespace judge::engine

// observers.h: everything that watches a run without changing its course: the
// trace, the step recorder and the protocol monitors.
#pragma once

#include "judge/api/graded_test.h"
#include "simulator/engine/event_queue.h"
#include "simulator/monitors/monitor.h"
#include "simulator/replay/step_recorder.h"
#include "simulator/trace_log.h"

namespace judge::engine
{

class Observers
{
  public:
    using Monitors = std::vector<std::unique_ptr<Monitor>>;

    Observers(Trial &t, const EventQueue &queue) : t_(t), queue_(queue)
    {
        trace_.Record(t.Tracing());
    }

    // ---- The trace ----

    TraceLog &Trace()
    {
        return trace_;
    }
    const TraceLog &Trace() const
    {
        return trace_;
    }
    TraceLog::Line Log(const char *kind)
    {
        return trace_.Event(kind, TraceTime());
    }
    TraceLog::Line Log(const char *kind, uint32_t node)
    {
        return trace_.Event(kind, TraceTime(), node + 1);
    }
    void Debug(uint32_t node, std::string_view text)
    {
        trace_.Debug(TraceTime(), node + 1, text);
    }
    // With Order::Chosen, the time in the trace advances with every event.
    void AdvanceTraceTime()
    {
        trace_time_ = TraceTime() + 1;
    }

    // ---- Steps for `make step` ----

    void StartRecorder(const Setup &setup, const History &history)
    {
        recorder_.emplace(setup, history, trace_);
    }
    void StopRecorder()
    {
        recorder_.reset();
    }
    // Returns null unless steps are being recorded.
    StepRecorder *Recorder()
    {
        return recorder_ ? &*recorder_ : nullptr;
    }
    // Records a step of the form "VERB NODE REST", unless recording is off.
    void RecordNodeStep(StepRecorder::Kind kind, const char *verb,
                        uint32_t node, const std::string &rest = "");

    // ---- Monitors ----

    void SetMonitors(Monitors monitors)
    {
        monitors_ = std::move(monitors);
    }
    bool HasMonitors() const
    {
        return !monitors_.empty();
    }
    // Reports an event to every monitor.
    template <typename Callback, typename... Arguments>
    void Notify(Callback callback, const Arguments &...arguments)
    {
        for (const std::unique_ptr<Monitor> &monitor : monitors_)
            (monitor.get()->*callback)(arguments...);
    }
    // During a crash demonstration (crash_demonstrator.h), `watcher` is the
    // only monitor, and violations are not added to the trace.
    void BeginDemo(std::unique_ptr<Monitor> watcher);
    void EndDemo();
    bool IsInDemo() const
    {
        return in_demo_;
    }

    // ---- Violations ----

    // Adds a violation to the trace. `node` is the affected node, if any.
    void Mark(const std::string &rule, const std::string &text,
              const std::vector<int> &ops, std::optional<uint32_t> node,
              std::optional<int> missing = {}, std::optional<uint64_t> at = {},
              bool is_symptom = false);
    // Adds a violation to the trace, and throws it.
    [[noreturn]] void Fail(const std::string &expected, const std::string &seen,
                           const std::vector<int> &ops = {});

  private:
    uint64_t TraceTime()
    {
        return trace_time_ = std::max(trace_time_, queue_.Now());
    }

    Trial &t_;
    const EventQueue &queue_;
    TraceLog trace_;
    uint64_t trace_time_ = 0;
    std::optional<StepRecorder> recorder_;
    Monitors monitors_, suspended_;
    bool in_demo_ = false;
};

} // namespace judge::engine

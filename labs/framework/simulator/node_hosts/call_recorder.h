// call_recorder.h: records the calls to isolated nodes (trace/recording.h).
//
// Calls are recorded only while a CallRecorder exists. At most one may exist at
// a time. The static methods do nothing if there is none.
#pragma once

#include "judge/support/violation.h"
#include "simulator/trace_log.h"
#include "trace/recording.h"

#include <memory>
#include <string>
#include <vector>

namespace judge
{

class CallRecorder
{
  public:
    struct Node {
        RecordedNode recorded;
        const TraceLog *trace = nullptr; // null for a temporary node
    };

    CallRecorder();
    ~CallRecorder();
    CallRecorder(const CallRecorder &) = delete;
    CallRecorder &operator=(const CallRecorder &) = delete;

    // Declares that the events of the next node to open are logged in `trace`.
    // The node's open event must be logged right after the call, and its other
    // events right before their calls.
    static void TraceNextNode(const TraceLog &trace);

    // Starts the recording of a node that is about to open. Returns null if
    // there is no recorder.
    static std::shared_ptr<Node> StartNode(node_id id, const std::string &host,
                                           unsigned fill);
    static void Record(const std::shared_ptr<Node> &node, const char *handler,
                       uint64_t calls, const std::vector<uint8_t> &frame);

    static bool IsActive();
    // Saves a cluster's recorded scenario (step_recorder.h), unless another
    // cluster has been active more recently. `trace` identifies the cluster.
    static void KeepSteps(const TraceLog &trace, const std::string &scenario);
    const std::string &Steps() const
    {
        return steps_;
    }

    // Returns the contents of the .calls file for the cluster that was active
    // last, or an empty string if no node was opened. `violation` ended the
    // run, and is null if the run passed.
    std::string Finish(const Violation *violation) const;

  private:
    std::vector<std::shared_ptr<Node>> traced_;
    std::shared_ptr<Node> last_; // the node that received the latest call
    const TraceLog *next_trace_ = nullptr, *active_trace_ = nullptr;
    std::string steps_;
    size_t bytes_ = 0;
};

} // namespace judge

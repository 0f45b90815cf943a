// session.h: makes calls to a host and records each call as a step for the
// failure report.
#pragma once

#include "judge/calls/host_process.h"

#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace judge
{

// One line of a failure report: a call such as "ring_leave(ring 0, node 3)",
// and its result. `answer` is empty if the host did not reply.
struct Step {
    std::string call, answer;
    std::string function; // the student's function for the debugger to stop in
    std::string created = {}; // the object that the call created, if any
};

class Session
{
  public:
    explicit Session(const HostLimits &limits);
    ~Session();

    // Makes one call and returns the reply, which is valid until the next call.
    // If `function` is a wrapper in the host, `first_called` names the first
    // student function that the wrapper calls.
    const nlohmann::json &Call(const std::string &text,
                               const std::string &function,
                               const nlohmann::json &arguments,
                               const std::string &first_called = "");

    // Makes several calls in one round trip, and returns their replies in
    // order.
    std::vector<nlohmann::json>
    CallAll(const std::vector<std::string> &texts, const std::string &function,
            const std::vector<nlohmann::json> &arguments);

    // Makes CallAll send its calls one at a time. This is slow, but it shows
    // which call crashed or hung.
    void Stepwise(bool on);

    // Records a description of the result of the last call.
    void Answered(const std::string &text);
    // Records that the last call created an object, such as "clock 2".
    void Created(const std::string &object);
    // Like Answered, but for the call `back` steps before the last one.
    void RecordEarlierResult(size_t back, const std::string &text);

    // Discards the last `back` calls, so that the failure report and the
    // debugger both stop at the last remaining call.
    void DropLastSteps(size_t back);

    // Makes an internal call for the harness, without recording a step.
    nlohmann::json Quiet(const std::string &function,
                         const nlohmann::json &arguments);

    // Adds a step that contains only a remark.
    void Remark(const std::string &text);

    const std::vector<Step> &Steps() const;
    void ForgetSteps(); // also discards the captured output

    // Returns the frames sent since ForgetSteps, in the format of `host
    // --replay`.
    const std::vector<uint8_t> &Script() const;
    size_t ScriptCalls() const; // the number of calls in Script()

    // Returns true if the host has been started, which happens on the first
    // call.
    bool Started() const;

    // Returns the function of the most recent step that returned DYN_ETODO, or
    // an empty string if no step did.
    const std::string &LastUnimplemented() const;
    // Returns true if the most recent call or batch of calls returned
    // DYN_ETODO.
    bool EndsWithUnimplemented() const;

    size_t LastBatch() const; // the number of calls in the last frame

    std::string Printed() const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};

} // namespace judge

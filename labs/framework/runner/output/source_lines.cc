#include "runner/output/source_lines.h"

#include "judge/calls/allocation_stacks.h"
#include "judge/calls/crash_diagnosis.h"
#include "judge/support/bytes.h"
#include "judge/support/contract.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "trace/recording.h"

extern "C" {
#include "env/effects.h"
}

#include <algorithm>
#include <cstring>
#include <msgpuck.h>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

using HostFrames = std::vector<std::vector<uint8_t>>;

// Addresses in the host, in hexadecimal. Either list may be empty.
struct CallSites {
    std::vector<std::string> handler, effect;
};

bool ShowsSourceLines()
{
    return record_allocation_stacks && !TheOptions().quiet;
}

// Decodes the reply to sites_stop. Returns no addresses if it is malformed.
CallSites DecodeSites(const std::vector<uint8_t> &reply,
                      const StoryAction &action)
{
    constexpr size_t kMaxDepth = 64;
    const char *at = reinterpret_cast<const char *>(reply.data());
    const char *const end = at + reply.size();
    bool is_valid = true;
    // Reads a number or the length of an array. Returns 0 after an error.
    const auto next = [&](mp_type type) -> uint64_t {
        is_valid = is_valid && at < end && mp_typeof(*at) == type &&
                   (type == MP_ARRAY ? mp_check_array(at, end)
                                     : mp_check_uint(at, end)) <= 0;
        return !is_valid          ? 0
               : type == MP_ARRAY ? mp_decode_array(&at)
                                  : mp_decode_uint(&at);
    };

    if (next(MP_ARRAY) != 1 || next(MP_ARRAY) != 2)
        return {};
    CallSites sites = {{Hex(next(MP_UINT))}, {}};
    for (uint64_t left = next(MP_ARRAY), index = 0; is_valid && left > 0;
         left--) {
        const bool is_wanted = next(MP_ARRAY) == 2 &&
                               next(MP_UINT) == uint64_t(action.effect_kind) &&
                               index++ == action.effect_index;

        for (uint64_t depth = next(MP_ARRAY); is_valid && depth > 0; depth--)
            if (const uint64_t address = next(MP_UINT);
                is_wanted && sites.effect.size() < kMaxDepth)
                sites.effect.push_back(Hex(address));
    }
    return is_valid ? sites : CallSites{};
}

// Sends the frames to a new host, and returns the call sites of the last one.
CallSites ReplayForSites(const HostFrames &frames, unsigned fill,
                         const StoryAction &action)
{
    using nlohmann::json;
    const auto call = [](const char *name) {
        return json::to_msgpack(json::array({json::array({name})}));
    };

    try {
        HostProcess host(TheLab().limits);

        host.Configure(fill);
        for (size_t i = 0; i < frames.size(); i++) {
            if (i + 1 == frames.size())
                (void)host.Exchange(call("sites_start"));
            (void)host.Exchange(frames[i]);
        }
        return DecodeSites(host.Exchange(call("sites_stop")), action);
    } catch (const Violation &) {
        return {};
    } catch (const InfraError &) {
        return {};
    }
}

std::vector<std::string> StackClauses(const std::string &start,
                                      const std::vector<std::string> &addresses)
{
    constexpr size_t kMaxClauses = 6;
    std::vector<std::string> clauses;

    for (const SourceFrame &frame : SourceFrames(addresses))
        if (!frame.is_provided && frame.place.contains(".c:") &&
            clauses.size() < kMaxClauses)
            clauses.push_back(
                (clauses.empty() ? start + " in " : "called from ") +
                frame.function + " (" + frame.place + ")");
    return clauses;
}

// Names the handler if the student's code did not record the effect.
std::vector<std::string> SiteClauses(const std::string &subject,
                                     const StoryAction &action,
                                     const CallSites &sites)
{
    const auto clauses =
        StackClauses(subject + action.effect_text, sites.effect);

    return clauses.empty()
               ? StackClauses(subject + action.handler_text, sites.handler)
               : clauses;
}

} // namespace

std::vector<std::string> LocateAction(const StoryAction &action,
                                      const std::string &calls)
{
    if (!ShowsSourceLines() || calls.empty())
        return {};
    for (const RecordedNode &node : ParseRecording(calls).nodes) {
        HostFrames frames;

        if (!node.in_trace || node.id != action.node ||
            node.host != TheOptions().host)
            continue;
        for (const RecordedFrame &frame : node.frames) {
            frames.emplace_back(frame.bytes.begin(), frame.bytes.end());
            if (frame.event == action.handler)
                return SiteClauses(action.Subject(), action,
                                   ReplayForSites(frames, node.fill, action));
        }
    }
    return {};
}

std::vector<std::string> LocateLastStep(const Session &session)
{
    const std::vector<uint8_t> &script = session.Script();
    const std::vector<Step> &steps = session.Steps();
    HostFrames frames;
    StoryAction action;
    uint32_t size = 0;

    if (!ShowsSourceLines() ||
        std::ranges::none_of(steps, [](const Step &step) {
            return step.function.starts_with("node_open");
        }))
        return {};
    for (size_t at = 0; at < script.size(); at += size) {
        std::memcpy(&size, &script[at], sizeof size);
        at += sizeof size;
        frames.emplace_back(script.data() + at, script.data() + at + size);
    }
    action.handler_text = "handled the event";
    action.effect_kind = EFFECT_REPLY;
    action.effect_text = "replied";
    return SiteClauses(Format("In step {}, the node ", steps.size()), action,
                       ReplayForSites(frames, TheLab().limits.fill, action));
}

} // namespace judge

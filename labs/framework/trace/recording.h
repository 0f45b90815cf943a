// recording.h: the calls that the nodes' hosts received during one run, saved
// as a .calls file next to the run's trace. `make debug-labN` replays them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

// One frame that was sent to a host (labs/framework/host/main.c).
struct RecordedFrame {
    uint64_t event = 0;  // the trace event that started the handler
    uint64_t calls = 1;  // the number of calls in the frame
    std::string handler; // the member of struct program that the frame calls
    std::string bytes;
};

// The frames of one node, from a start to the next crash or shutdown.
struct RecordedNode {
    uint64_t id = 0;
    std::string host;  // the path of the executable
    unsigned fill = 0; // the byte that fills newly allocated memory
    // False for temporary nodes, such as restarted copies (node_copy.h).
    bool in_trace = false;
    std::vector<RecordedFrame> frames;
};

// How the failure relates to the last frame of the last node.
enum class LastCall {
    Unrelated, // only the trace can show where the failure occurred
    Failed,    // the call returned a wrong result, or never returned
    Crashed,   // the call ended with a signal or a sanitizer error
};

struct Recording {
    LastCall last_call = LastCall::Unrelated;
    std::vector<RecordedNode> nodes;
};

std::string FormatRecording(const Recording &recording);

// Throws std::runtime_error if `text` is not a complete recording.
Recording ParseRecording(const std::string &text);

} // namespace judge

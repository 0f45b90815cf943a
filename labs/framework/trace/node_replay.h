// node_replay.h: prepares the replay of one node's events under gdb.
#pragma once

#include "trace/recording.h"

#include <optional>
#include <string>

namespace judge
{

struct NodeReplay {
    std::string host;     // the executable to run
    std::string steps;    // the script for `host --replay`
    std::string commands; // the gdb script, which uses replay.gdb
};

// Prepares a replay that stops in the handler of event number `event`, or by
// default where the run failed. `jsonl` is the run's trace, and is empty if the
// run has none. `steps_path` is the file in which the caller saves `steps`.
// Throws std::runtime_error with a message for the student if the event has no
// handler that can be replayed.
NodeReplay PrepareReplay(const Recording &recording, const std::string &jsonl,
                         std::optional<uint64_t> event,
                         const std::string &steps_path);

} // namespace judge

// script_types.h: the types that the script parser (fault_script.h) shares with
// its tokenizer (line_reader.h).
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>

namespace judge
{

// An invalid script. The message gives the file and line, describes the
// problem, and suggests a fix.
struct NemesisError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// A command that is not a fault.
struct ScenarioStep {
    enum class Kind {
        Put,
        Get,
        Expect,
        ShowKey,
        ShowNode,
        ShowCluster,
        Wait,
        Settle,
        Load
    };

    Kind kind = Kind::Get;
    std::string client, key, value;
    uint32_t node = 0; // 0 if the command names no node
    // For Expect: the output of ExpectedValues, or an outcome keyword.
    std::string expected;
    uint64_t wait_us = 0; // for Wait
    // For Load: operations per second, or nullopt to only print statistics.
    std::optional<uint32_t> rate;
};

} // namespace judge

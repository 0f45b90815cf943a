// script_types.h: the types that the script parser (fault_script.h) shares with
// its tokenizer (line_parser.h).
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>

namespace judge
{

// The file, the line, what is wrong, what would be right: one sentence.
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
    uint32_t node = 0;    // 0: none is named
    std::string expected; // of Expect, as ExpectedValues or a keyword
    uint64_t wait_us = 0; // of Wait
    std::optional<uint32_t>
        rate; // of Load, in operations per second; none: only report
};

} // namespace judge

// lab_messages.h: reads the kinds of message and the named integer fields that
// a lab declares in its messages.h, with the macros of dynamo/message.h.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace judge
{

struct LabMessage {
    uint32_t number = 0;
    std::string label;
    uint64_t has = 0, may = 0; // bit sets of field numbers
};

// Maps each name to the index of its field, which is 0 for number1.
using LabNumbers = std::map<std::string, size_t>;

// These return nothing if the file does not exist. On error, they throw
// std::runtime_error with a message that names the file and the line.
LabNumbers ReadLabNumbers(const std::string &path);
std::vector<LabMessage> ReadLabMessages(const std::string &path);

} // namespace judge

// lab_messages.h: reads the kinds of message that a lab declares in its
// messages.h, with the macro LAB_MESSAGE (dynamo/message.h).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

struct LabMessage {
    uint32_t number = 0;
    std::string label;
    uint64_t has = 0, may = 0; // bit sets of field numbers
};

// Returns no kinds if the file does not exist. On error, throws
// std::runtime_error with a message that names the file and the line.
std::vector<LabMessage> ReadLabMessages(const std::string &path);

} // namespace judge

// host_reply.h: validating accessors for the untrusted replies of a host.
//
// Each function returns the value at `index` in a reply. It throws a Channel
// violation if the value is missing, has the wrong type or is out of range.
// This can happen only if student code writes directly to the host's channel.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace judge
{

uint64_t AnswerUint(const nlohmann::json &reply, size_t index);
int AnswerCode(const nlohmann::json &reply, size_t index);
bool AnswerBool(const nlohmann::json &reply, size_t index);
double AnswerDouble(const nlohmann::json &reply, size_t index);
std::vector<uint32_t> AnswerNodes(const nlohmann::json &reply, size_t index);
std::vector<double> AnswerDoubles(const nlohmann::json &reply, size_t index);
std::vector<uint8_t> AnswerBytes(const nlohmann::json &reply, size_t index);
std::string AnswerText(const nlohmann::json &reply, size_t index);
const nlohmann::json &AnswerArray(const nlohmann::json &reply, size_t index);

// Encodes a string as a binary argument.
nlohmann::json Binary(const std::string &bytes);

} // namespace judge

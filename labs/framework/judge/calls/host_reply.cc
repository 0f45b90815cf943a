#include "judge/calls/host_reply.h"

#include "judge/support/violation.h"

#include <climits>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

using nlohmann::json;

[[noreturn]] void RejectReply()
{
    throw Violation{ViolationKind::Channel, "",
                    "the host's reply does not have the format that the call "
                    "requires. Only the host may write to descriptor 4.\n"};
}

const json &At(const json &reply, size_t index)
{
    if (!reply.is_array() || index >= reply.size())
        RejectReply();
    return reply[index];
}

} // namespace

uint64_t AnswerUint(const json &reply, size_t index)
{
    const json &value = At(reply, index);

    if (!value.is_number_unsigned())
        RejectReply();
    return value.get<uint64_t>();
}

int AnswerCode(const json &reply, size_t index)
{
    const json &value = At(reply, index);

    if (!value.is_number_integer())
        RejectReply();
    if (value.is_number_unsigned() && value.get<uint64_t>() > INT_MAX)
        RejectReply();
    const int64_t code = value.get<int64_t>();
    if (code < INT_MIN || code > INT_MAX)
        RejectReply();
    return static_cast<int>(code);
}

bool AnswerBool(const json &reply, size_t index)
{
    const json &value = At(reply, index);

    if (!value.is_boolean())
        RejectReply();
    return value.get<bool>();
}

double AnswerDouble(const json &reply, size_t index)
{
    const json &value = At(reply, index);

    if (!value.is_number_float())
        RejectReply();
    return value.get<double>();
}

const json &AnswerArray(const json &reply, size_t index)
{
    const json &value = At(reply, index);

    if (!value.is_array())
        RejectReply();
    return value;
}

std::vector<uint32_t> AnswerNodes(const json &reply, size_t index)
{
    const json &array = AnswerArray(reply, index);
    std::vector<uint32_t> nodes;

    for (size_t i = 0; i < array.size(); i++) {
        const uint64_t node = AnswerUint(array, i);

        if (node > UINT32_MAX)
            RejectReply();
        nodes.push_back(static_cast<uint32_t>(node));
    }
    return nodes;
}

std::vector<double> AnswerDoubles(const json &reply, size_t index)
{
    const json &array = AnswerArray(reply, index);
    std::vector<double> numbers;

    for (size_t i = 0; i < array.size(); i++)
        numbers.push_back(AnswerDouble(array, i));
    return numbers;
}

std::vector<uint8_t> AnswerBytes(const json &reply, size_t index)
{
    const json &value = At(reply, index);

    if (!value.is_binary())
        RejectReply();
    return value.get_binary();
}

std::string AnswerText(const json &reply, size_t index)
{
    const std::vector<uint8_t> bytes = AnswerBytes(reply, index);

    return {bytes.begin(), bytes.end()};
}

json Binary(const std::string &bytes)
{
    return json::binary(std::vector<uint8_t>(bytes.begin(), bytes.end()));
}

} // namespace judge

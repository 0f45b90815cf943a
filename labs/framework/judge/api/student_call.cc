#include "judge/api/student_call.h"

#include "judge/api/contract_checks.h"
#include "judge/calls/host_reply.h"
#include "judge/support/bytes.h"

#include <cassert>

namespace judge
{

using nlohmann::json;

CallArgument::CallArgument(uint64_t number)
    : text(std::to_string(number)), value(number)
{
}

CallArgument::CallArgument(std::optional<std::string> shown, json sent)
    : text(std::move(shown)), value(std::move(sent))
{
}

CallArgument SliceArgument(const std::string &bytes)
{
    return {ShowValue(bytes), Binary(bytes)};
}

const CallArgument kNotNull(std::nullopt, 0);

const json &CallStudent(Trial &t, std::string_view pattern,
                        CallArguments arguments)
{
    const std::string function(pattern.substr(0, pattern.find('(')));
    json::array_t values;
    std::string text;

    values.reserve(arguments.size());
    for (const CallArgument &argument : arguments) {
        values.push_back(argument.value);
        if (!argument.text)
            continue;
        const size_t at = pattern.find("{}");

        assert(at != pattern.npos && "the pattern has too few placeholders");
        text.append(pattern.substr(0, at)).append(*argument.text);
        pattern.remove_prefix(at + 2);
    }
    assert(!pattern.contains("{}") && "the pattern has too many placeholders");
    return t.Host().Call(text.append(pattern), function, std::move(values));
}

int RecordCode(Trial &t, const json &reply)
{
    const int code = AnswerCode(reply, 0);

    t.Host().Answered(CodeText(code));
    return code;
}

uint64_t RecordNumber(Trial &t, const json &reply)
{
    const uint64_t number = AnswerUint(reply, 0);

    t.Host().Answered(std::to_string(number));
    return number;
}

} // namespace judge

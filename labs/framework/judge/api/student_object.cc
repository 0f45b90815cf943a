#include "judge/api/student_object.h"

#include "judge/api/contract_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

StudentObject::StudentObject(Trial &t, const char *noun, const char *prefix)
    : StudentObject(t, noun, prefix, t.NextHandle())
{
}

StudentObject::StudentObject(Trial &t, const char *noun, const char *prefix,
                             int handle)
    : t_(&t), noun_(noun), prefix_(prefix), handle_(handle)
{
}

const json &StudentObject::Call(std::string_view pattern,
                                CallArguments arguments) const
{
    return CallStudent(*t_, pattern, arguments);
}

int StudentObject::Code(std::string_view pattern, CallArguments arguments) const
{
    return RecordCode(*t_, Call(pattern, arguments));
}

int StudentObject::Code(const std::string &text, const std::string &function,
                        const json &arguments) const
{
    return RecordCode(*t_, t_->Host().Call(text, function, arguments));
}

uint64_t StudentObject::Number(std::string_view pattern,
                               CallArguments arguments) const
{
    return RecordNumber(*t_, Call(pattern, arguments));
}

int StudentObject::Make(std::string_view pattern, CallArguments arguments)
{
    return RecordCreation(Call(pattern, arguments));
}

int StudentObject::Make(const std::string &text, const std::string &function,
                        const json &arguments)
{
    return RecordCreation(t_->Host().Call(text, function, arguments));
}

void StudentObject::CreateOrFail(std::string_view pattern,
                                 CallArguments arguments)
{
    t_->ExpectCode(DYN_OK, Make(pattern, arguments),
                   std::string(pattern.substr(0, pattern.find('('))));
}

int StudentObject::RecordCreation(const json &reply)
{
    const std::string function = t_->Host().Steps().back().function;
    const int code = AnswerCode(reply, 0);
    const bool created = AnswerBool(reply, 1);

    t_->Host().Answered(code == DYN_OK ? Name() : CodeText(code));
    t_->Expect(
        created == (code == DYN_OK),
        function + " sets its output argument if and only if it succeeds",
        CodeText(code) + (created ? ", but the output argument was set"
                                  : ", but the output argument was not set"));
    if (code != DYN_OK)
        return code;
    t_->Host().Created(Name());
    CloseAtEnd();
    return code;
}

void StudentObject::CloseAtEnd()
{
    *open_ = true;
    t_->AtEnd([object = *this]() mutable { object.Close(); });
}

void StudentObject::Close()
{
    if (!*open_)
        return;
    *open_ = false;
    Call(prefix_ + "_close({})", {*this});
    t_->Host().Answered("done");
}

std::string StudentObject::Bytes() const
{
    const Encoded encoded = EncodeInto(std::nullopt);

    t_->ExpectCode(DYN_OK, encoded.code,
                   prefix_ + "_encode with a large enough buffer");
    return encoded.bytes;
}

Encoded StudentObject::EncodeInto(std::optional<uint64_t> capacity) const
{
    const std::string function = prefix_ + "_encode";

    if (!capacity) {
        const Encoded probe = EncodeInto(0);

        t_->ExpectCode(DYN_ERANGE, probe.code,
                       function + " with a capacity of 0");
        t_->Expect(probe.length >= 4 && probe.length < 64 << 20,
                   "*length is set to the length of the encoding, even if "
                   "the buffer is too small",
                   std::to_string(probe.length));
        return EncodeInto(probe.length);
    }
    return EncodeBy(function, Name(), json::array({handle_}), *capacity);
}

Encoded StudentObject::EncodeBy(const std::string &function,
                                const std::string &text, json arguments,
                                uint64_t capacity) const
{
    arguments.push_back(capacity);
    arguments.push_back(0);
    const json &reply =
        t_->Host().Call(Format("{}({}, capacity {})", function, text, capacity),
                        function, arguments);
    Encoded encoded;

    encoded.code = AnswerCode(reply, 0);
    encoded.length = AnswerUint(reply, 1);
    encoded.bytes = AnswerText(reply, 2);
    t_->Host().Answered(
        encoded.code == DYN_OK
            ? ShowBytes(encoded.bytes)
            : Format("{}, length {}", CodeText(encoded.code), encoded.length));
    t_->Expect(encoded.code != DYN_OK || encoded.length <= capacity,
               "a length that does not exceed the capacity",
               std::to_string(encoded.length));
    t_->Expect(AnswerBool(reply, 3),
               encoded.code == DYN_OK
                   ? "the buffer is not modified past the end of the encoding"
                   : "a failed call does not modify bytes[]",
               function + " modified those bytes");
    return encoded;
}

void ExpectCapacityChecked(
    Trial &t, const std::string &function, uint64_t length,
    const std::function<Encoded(uint64_t capacity)> &encode,
    const std::string &expected)
{
    for (const uint64_t capacity :
         {uint64_t{0}, length - 1, length, length + 7}) {
        const Encoded encoded = encode(capacity);

        t.ExpectCode(capacity < length ? DYN_ERANGE : DYN_OK, encoded.code,
                     Format("{} of {} bytes into a buffer of size {}", function,
                            length, capacity));
        t.Expect(encoded.length == length, Format("a length of {}", length),
                 std::to_string(encoded.length));
        if (capacity >= length && !expected.empty())
            ExpectBytes(t, encoded.bytes, expected, "the encoding");
    }
}

} // namespace judge

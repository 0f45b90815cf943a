#include "lab5-tail/student_buffer.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

int StudentBuffer::OpenWith(uint32_t capacity)
{
    return Make("buffer_open({}, capacity {})", {*this, capacity});
}

StudentBuffer::StudentBuffer(Trial &t, uint32_t capacity)
    : StudentBuffer(t, Unopened{})
{
    t.ExpectCode(DYN_OK, OpenWith(capacity), "buffer_open");
}

int StudentBuffer::Open(Trial &t, uint32_t capacity,
                        std::optional<StudentBuffer> *buffer)
{
    StudentBuffer proxy(t, Unopened{});
    const int code = proxy.OpenWith(capacity);

    if (code == DYN_OK && buffer != nullptr)
        buffer->emplace(proxy);
    return code;
}

int StudentBuffer::Put(const Stored &object, bool durable, uint64_t *put)
{
    const json &answer = t_->Host().Call(
        "buffer_put(" + Name() + ", " + ShowValue(object.key) + " = " +
            ShowValue(object.value) + (durable ? ", durable)" : ")"),
        "buffer_put",
        json::array({handle_, Binary(object.key), Binary(object.value),
                     durable ? 1 : 0, 0}));

    return OneNumber(*t_, answer, "buffer_put", put, {"put ", ""});
}

std::optional<std::string> StudentBuffer::Get(const std::string &key) const
{
    const json &answer =
        Call("buffer_get({}, {})", {*this, SliceArgument(key), kNotNull});
    const int code = AnswerCode(answer, 0);
    const std::string value = AnswerText(answer, 1);

    t_->Host().Answered(code == DYN_OK ? ShowValue(value) : CodeText(code));
    ExpectUntouched(*t_, code, AnswerBool(answer, 2), "buffer_get");
    if (code == DYN_OK)
        return value;
    t_->ExpectCode(DYN_ENOENT, code, "buffer_get either succeeds or");
    return std::nullopt;
}

int StudentBuffer::Next(Stored *started)
{
    const json &answer = Call("buffer_next({})", {*this, kNotNull, kNotNull});
    const int code = AnswerCode(answer, 0);
    const Stored object = {AnswerText(answer, 1), AnswerText(answer, 2)};
    const uint64_t untouched = AnswerUint(answer, 3);

    t_->Host().Answered(code == DYN_OK ? "write " + ShowValue(object.key) +
                                             " = " + ShowValue(object.value)
                                       : CodeText(code));
    ExpectBothUntouched(*t_, code, untouched, "buffer_next");
    if (code == DYN_OK)
        writing_ = *started = object;
    return code;
}

int StudentBuffer::Written()
{
    const json &answer =
        t_->Host().Call("buffer_written(" + Name() + ")", "buffer_written",
                        json::array({handle_, writing_ ? 1 : 0}));
    const Stored object = {AnswerText(answer, 0), AnswerText(answer, 1)};
    const int code = AnswerCode(answer, 2);

    t_->Host().Answered(CodeText(code));
    if (writing_)
        t_->Expect(object.key == writing_->key &&
                       object.value == writing_->value,
                   Format("the key and value from buffer_next stay unchanged "
                          "until buffer_written: {} = {}",
                          ShowValue(writing_->key), ShowValue(writing_->value)),
                   ShowValue(object.key) + " = " + ShowValue(object.value));
    if (code == DYN_OK)
        writing_.reset();
    return code;
}

std::optional<uint64_t> StudentBuffer::Answer()
{
    const json &answer = Call("buffer_answer({})", {*this, kNotNull});

    return OneNumberIfAny(*t_, answer, "buffer_answer", {"put ", ""});
}

uint64_t StudentBuffer::AtRisk() const
{
    return Number("buffer_at_risk({})", {*this});
}

void ExpectBufferNullsRefused(Trial &t)
{
    StudentBuffer buffer(t, 3);
    const int b = buffer.Handle();
    const json tea = Binary("tea");

    CloseNull(t, "buffer");
    ExpectNullsRefused(
        t, {{"buffer_open(NULL, 3)", {nullptr, 3}},
            {"buffer_put(NULL, ...)", {nullptr, tea, tea, 0, 0}},
            {"buffer_put(buffer, {NULL, 1}, value, false, &put)",
             {b, nullptr, tea, 0, 0}},
            {"buffer_put(buffer, key, {NULL, 1}, false, &put)",
             {b, tea, nullptr, 0, 0}},
            {"buffer_put(buffer, key, value, false, NULL)",
             {b, tea, tea, 0, nullptr}},
            {"buffer_get(NULL, key, &value)", {nullptr, tea, 0}},
            {"buffer_get(buffer, {NULL, 1}, &value)", {b, nullptr, 0}},
            {"buffer_get(buffer, key, NULL)", {b, tea, nullptr}},
            {"buffer_next(NULL, &key, &value)", {nullptr, 0, 0}},
            {"buffer_next(buffer, NULL, &value)", {b, nullptr, 0}},
            {"buffer_next(buffer, &key, NULL)", {b, 0, nullptr}},
            {"buffer_answer(NULL, &put)", {nullptr, 0}},
            {"buffer_answer(buffer, NULL)", {b, nullptr}},
            {"buffer_at_risk(NULL)", {nullptr}, NullCall::kCount}});
    const json &answer = t.Host().Call("buffer_written(NULL)", "buffer_written",
                                       json::array({nullptr, 0}));
    const int code = AnswerCode(answer, 2);
    t.Host().Answered(CodeText(code));
    t.ExpectCode(DYN_EINVAL, code, "buffer_written(NULL)");
}

} // namespace judge

#include "lab5-tail/student_buffer.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

int StudentBuffer::OpenWith(uint32_t capacity)
{
    return Make("buffer_open(" + Name() + ", capacity " +
                    std::to_string(capacity) + ")",
                "buffer_open", json::array({handle_, capacity}));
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
        t_->Host().Call("buffer_get(" + Name() + ", " + ShowValue(key) + ")",
                        "buffer_get", json::array({handle_, Binary(key), 0}));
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
    const json &answer =
        t_->Host().Call("buffer_next(" + Name() + ")", "buffer_next",
                        json::array({handle_, 0, 0}));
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
        t_->Expect(
            object.key == writing_->key && object.value == writing_->value,
            "the key and value from buffer_next stay unchanged until "
            "buffer_written: " +
                ShowValue(writing_->key) + " = " + ShowValue(writing_->value),
            ShowValue(object.key) + " = " + ShowValue(object.value));
    if (code == DYN_OK)
        writing_.reset();
    return code;
}

std::optional<uint64_t> StudentBuffer::Answer()
{
    const json &answer =
        t_->Host().Call("buffer_answer(" + Name() + ")", "buffer_answer",
                        json::array({handle_, 0}));

    return OneNumberIfAny(*t_, answer, "buffer_answer", {"put ", ""});
}

uint64_t StudentBuffer::AtRisk() const
{
    return Number("buffer_at_risk(" + Name() + ")", "buffer_at_risk",
                  json::array({handle_}));
}

void ExpectBufferNullsRefused(Trial &t)
{
    StudentBuffer buffer(t, 3);
    const int b = buffer.Handle();
    const json tea = Binary("tea");

    t.Host().Call("buffer_close(NULL)", "buffer_close", json::array({nullptr}));
    t.Host().Answered("done");
    ExpectNullsRefused(
        t, {{"buffer_open(NULL, 3)", "buffer_open", json::array({nullptr, 3}),
             false},
            {"buffer_put(NULL, ...)", "buffer_put",
             json::array({nullptr, tea, tea, 0, 0}), false},
            {"buffer_put(buffer, {NULL, 1}, value, false, &put)", "buffer_put",
             json::array({b, nullptr, tea, 0, 0}), false},
            {"buffer_put(buffer, key, {NULL, 1}, false, &put)", "buffer_put",
             json::array({b, tea, nullptr, 0, 0}), false},
            {"buffer_put(buffer, key, value, false, NULL)", "buffer_put",
             json::array({b, tea, tea, 0, nullptr}), false},
            {"buffer_get(NULL, key, &value)", "buffer_get",
             json::array({nullptr, tea, 0}), false},
            {"buffer_get(buffer, {NULL, 1}, &value)", "buffer_get",
             json::array({b, nullptr, 0}), false},
            {"buffer_get(buffer, key, NULL)", "buffer_get",
             json::array({b, tea, nullptr}), false},
            {"buffer_next(NULL, &key, &value)", "buffer_next",
             json::array({nullptr, 0, 0}), false},
            {"buffer_next(buffer, NULL, &value)", "buffer_next",
             json::array({b, nullptr, 0}), false},
            {"buffer_next(buffer, &key, NULL)", "buffer_next",
             json::array({b, 0, nullptr}), false},
            {"buffer_answer(NULL, &put)", "buffer_answer",
             json::array({nullptr, 0}), false},
            {"buffer_answer(buffer, NULL)", "buffer_answer",
             json::array({b, nullptr}), false},
            {"buffer_at_risk(NULL)", "buffer_at_risk", json::array({nullptr}),
             true}});
    const json &answer = t.Host().Call("buffer_written(NULL)", "buffer_written",
                                       json::array({nullptr, 0}));
    const int code = AnswerCode(answer, 2);
    t.Host().Answered(CodeText(code));
    t.ExpectCode(DYN_EINVAL, code, "buffer_written(NULL)");
}

} // namespace judge

#include "judge/calls/session.h"

#include "judge/support/contract.h"
#include "judge/support/violation.h"

#include <algorithm>
#include <cstring>
#include <msgpuck.h>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

using nlohmann::json;

// Parses untrusted MessagePack. It rejects input that is nested more deeply
// than any valid reply, because a million nested arrays would overflow the
// stack.
class ShallowParser final : public json::json_sax_t
{
  public:
    explicit ShallowParser(json *root) : root_(root)
    {
    }
    bool start_array(std::size_t size) override
    {
        if (open_.size() == kMaxDepth || size > kMaxValues ||
            !Add(json::array()))
            return false;
        open_.push_back(open_.empty() ? root_ : &open_.back()->back());
        return true;
    }
    bool end_array() override
    {
        open_.pop_back();
        return true;
    }

    // Valid replies never contain maps.
    bool start_object(std::size_t) override
    {
        return false;
    }
    bool key(std::string &) override
    {
        return false;
    }
    bool end_object() override
    {
        return false;
    }

    bool null() override
    {
        return Add(nullptr);
    }
    bool boolean(bool value) override
    {
        return Add(value);
    }
    bool number_integer(json::number_integer_t value) override
    {
        return Add(value);
    }
    bool number_unsigned(json::number_unsigned_t value) override
    {
        return Add(value);
    }
    bool number_float(json::number_float_t value, const std::string &) override
    {
        return Add(value);
    }
    bool string(std::string &value) override
    {
        return Add(std::move(value));
    }
    bool binary(json::binary_t &value) override
    {
        return Add(std::move(value));
    }
    bool parse_error(std::size_t, const std::string &,
                     const json::exception &) override
    {
        return false;
    }

  private:
    static constexpr size_t kMaxDepth = 6;
    // Bounds the judge's memory use. The largest valid reply has 2^20 values.
    static constexpr size_t kMaxValues = 2u << 20;

    bool Add(json &&value)
    {
        if (open_.empty())
            *root_ = std::move(value);
        else
            open_.back()->push_back(std::move(value));
        return ++values_ <= kMaxValues;
    }

    json *const root_;
    std::vector<json *> open_; // the unfinished arrays, outermost first
    size_t values_ = 0;
};

json Parse(const std::vector<uint8_t> &bytes, size_t replies)
{
    json root;
    bool valid = false;

    try {
        ShallowParser parser(&root);
        valid = json::sax_parse(bytes, &parser, json::input_format_t::msgpack);
    } catch (const json::exception &) {
        valid = false;
    }
    if (valid && root.is_array() && root.size() == replies) {
        for (const json &reply : root)
            valid = valid && reply.is_array();
        if (valid)
            return root;
    }
    throw Violation{ViolationKind::Channel, "",
                    "the host sent a malformed reply. Only the host may "
                    "write to descriptor 4.\n"};
}

// A frame of calls. Arguments are encoded directly into the frame, because
// copying and destroying JSON values costs more than most calls.
class CallFrame
{
  public:
    explicit CallFrame(size_t calls) : calls_(calls)
    {
        AddArray(calls);
    }
    CallFrame &Add(const std::string &function, const json &arguments)
    {
        AddArray(1 + arguments.size());
        json::to_msgpack(function, bytes_);
        for (const json &argument : arguments)
            json::to_msgpack(argument, bytes_);
        return *this;
    }
    size_t Calls() const
    {
        return calls_;
    }
    const std::vector<uint8_t> &Bytes() const
    {
        return bytes_;
    }

  private:
    void AddArray(size_t elements)
    {
        char head[5];

        bytes_.insert(bytes_.end(), head,
                      mp_encode_array(head, static_cast<uint32_t>(elements)));
    }

    const size_t calls_;
    std::vector<uint8_t> bytes_;
};

// Error codes are the only negative integers at the top level of a reply.
bool HasTodoCode(const json &reply)
{
    return std::ranges::any_of(reply, [](const json &value) {
        return value.type() == json::value_t::number_integer &&
               value.get<int64_t>() == DYN_ETODO;
    });
}

} // namespace

struct Session::State {
    explicit State(const HostLimits &host_limits) : limits(host_limits)
    {
    }

    const HostLimits limits;
    std::unique_ptr<HostProcess> process;
    std::vector<Step> steps;
    std::vector<uint8_t> script;
    size_t script_calls = 0;
    json replies;
    bool stepwise = false;

    size_t last_batch = 0; // calls in the last frame
    std::string last_unimplemented;
    bool ends_with_unimplemented = false;

    void Exchange(const CallFrame &calls, bool record)
    {
        const std::vector<uint8_t> &frame = calls.Bytes();

        last_batch = calls.Calls();
        if (record) {
            const uint32_t size = static_cast<uint32_t>(frame.size());
            uint8_t head[4];

            std::memcpy(head, &size, 4);
            script.insert(script.end(), head, head + 4);
            script.insert(script.end(), frame.begin(), frame.end());
            script_calls += calls.Calls();
        }
        if (process == nullptr)
            process = std::make_unique<HostProcess>(limits);
        process->Configure(limits.fill);
        replies = Parse(process->Exchange(frame), calls.Calls());
    }

    // Sends the calls of the most recent steps, which all use the same
    // function.
    void ExchangeSteps(const CallFrame &calls)
    {
        Exchange(calls, true);
        ends_with_unimplemented = std::ranges::any_of(replies, HasTodoCode);
        if (ends_with_unimplemented)
            last_unimplemented = steps.back().function;
    }
};

Session::Session(const HostLimits &limits)
    : state_(std::make_unique<State>(limits))
{
}

Session::~Session() = default;

const json &Session::Call(const std::string &text, const std::string &function,
                          const json &arguments,
                          const std::string &first_called)
{
    state_->steps.push_back(
        {text, "", first_called.empty() ? function : first_called});
    state_->ExchangeSteps(CallFrame(1).Add(function, arguments));
    return state_->replies[0];
}

std::vector<json> Session::CallAll(const std::vector<std::string> &texts,
                                   const std::string &function,
                                   const std::vector<json> &arguments)
{
    CallFrame calls(arguments.size());

    if (arguments.empty())
        return {};
    if (state_->stepwise) {
        std::vector<json> replies;

        for (size_t i = 0; i < arguments.size(); i++) {
            replies.push_back(Call(texts[i], function, arguments[i]));
            Answered("(answered)"); // placeholder that the caller replaces
        }
        return replies;
    }
    for (size_t i = 0; i < arguments.size(); i++) {
        state_->steps.push_back({texts[i], "", function});
        calls.Add(function, arguments[i]);
    }
    state_->ExchangeSteps(calls);
    return state_->replies.get<std::vector<json>>();
}

void Session::Stepwise(bool on)
{
    state_->stepwise = on;
}

void Session::Answered(const std::string &text)
{
    RecordEarlierResult(0, text);
}

void Session::Created(const std::string &object)
{
    state_->steps.back().created = object;
}

void Session::RecordEarlierResult(size_t back, const std::string &text)
{
    state_->steps.at(state_->steps.size() - 1 - back).answer = text;
}

void Session::DropLastSteps(size_t back)
{
    state_->steps.resize(state_->steps.size() - back);
    state_->script_calls -= back;
}

json Session::Quiet(const std::string &function, const json &arguments)
{
    state_->Exchange(CallFrame(1).Add(function, arguments),
                     function == "heap_fail_at" || function == "node_request");
    return state_->replies[0];
}

void Session::Remark(const std::string &text)
{
    state_->steps.push_back({text, " ", ""});
}

const std::vector<Step> &Session::Steps() const
{
    return state_->steps;
}

void Session::ForgetSteps()
{
    state_->steps.clear();
    state_->script.clear();
    state_->script_calls = 0;
    state_->last_unimplemented.clear();
    state_->ends_with_unimplemented = false;
    if (state_->process != nullptr)
        state_->process->ForgetPrinted();
}

const std::vector<uint8_t> &Session::Script() const
{
    return state_->script;
}

size_t Session::ScriptCalls() const
{
    return state_->script_calls;
}

bool Session::Started() const
{
    return state_->process != nullptr;
}

const std::string &Session::LastUnimplemented() const
{
    return state_->last_unimplemented;
}

bool Session::EndsWithUnimplemented() const
{
    return state_->ends_with_unimplemented;
}

size_t Session::LastBatch() const
{
    return state_->last_batch;
}

std::string Session::Printed() const
{
    return state_->process != nullptr ? state_->process->Printed() : "";
}

} // namespace judge

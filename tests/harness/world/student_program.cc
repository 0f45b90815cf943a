#include "harness/world/student_program.h"

#include "harness/api/contract_checks.h"
#include "harness/host/host_reply.h"
#include "harness/world/open_failure.h"
#include "harness/world/owned_message.h"
#include "harness/world/requests.h"

extern "C" {
#include "env/effects_codec.h"
#include "wire/wire.h"
}

#include <deque>
#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

static constexpr uint64_t kNowMs = 1000;

static Unimplemented
UnimplementedInEncodedOpen(const NodeSetup &setup,
                           const std::vector<uint8_t> &bytes)
{
    effect_list effects = {};
    size_t count = 0;

    if (effects_decode({bytes.data(), bytes.size()}, &effects, &count) !=
        DYN_OK)
        count = 0;
    const Unimplemented where =
        UnimplementedInOpen(setup, {effects.list, count});
    effect_list_free(&effects);
    return where;
}

StudentProgram::StudentProgram(Trial &t, const NodeSetup &setup)
    : t_(t), setup_(setup)
{
}

int StudentProgram::Open()
{
    json store = json::array();

    for (const auto &[key, value] : stored_) {
        store.push_back(Binary(key));
        store.push_back(Binary(value));
    }
    json arguments = {setup_.program,     setup_.self,
                      setup_.members,     uint32_t(setup_.ring.strategy),
                      setup_.ring.tokens, setup_.ring.partitions,
                      setup_.ring.seed};
#define CONFIG_VALUE(name, least, most, usual, text)                           \
    arguments.push_back(setup_.name);
#include "dynamo/config.def"
    for (const json &last : {json(setup_.disk), json(kNowMs), json(1), store})
        arguments.push_back(last);
    const json &answer =
        t_.Host().Call("open of the program \"" + setup_.program + "\"",
                       "node_open", arguments);
    const int code = AnswerCode(answer, 0);
    Served nobody;
    std::vector<Sent> nothing;

    t_.Host().Answered(CodeText(code));
    if (code == DYN_OK)
        Take(AnswerBytes(answer, 3), &nobody, &nothing);
    if (code == DYN_ETODO)
        t_.SawUnimplemented(
            UnimplementedInEncodedOpen(setup_, AnswerBytes(answer, 3)));
    return code;
}

void StudentProgram::Close()
{
    t_.Host().Call("close of the node", "node_close", json::array());
    t_.Host().Answered("done");
}

// Applies a handler's effects, and appends its outgoing messages to *sent.
void StudentProgram::Take(const std::vector<uint8_t> &bytes, Served *served,
                          std::vector<Sent> *sent)
{
    effect_list effects = {};
    size_t count = 0;

    if (effects_decode({bytes.data(), bytes.size()}, &effects, &count) !=
        DYN_OK)
        // This happens only if student code writes directly to the host's
        // channel.
        count = 0;
    for (size_t i = 0; i < count; i++) {
        const effect &effect = effects.list[i];
        struct slice values[REPLY_VALUES_MAX];
        struct reply reply;

        if (effect.kind == EFFECT_SEND)
            sent->push_back({effect.to, std::string(View(effect.bytes))});
        else if (effect.kind == EFFECT_TIMER)
            served->waits = true;
        else if (effect.kind == EFFECT_PUT)
            stored_[std::string(View(effect.key))] = View(effect.bytes);
        else if (effect.kind == EFFECT_DELETE)
            stored_.erase(std::string(View(effect.key)));
        else if (effect.kind == EFFECT_REPLY && !served->replied &&
                 reply_decode(&reply, values, effect.bytes) == DYN_OK)
            served->replied = reply.code;
    }
    effect_list_free(&effects);
    if (served->replied == DYN_ETODO)
        t_.SawUnimplemented();
}

void StudentProgram::Handle(const std::string &text,
                            const std::string &function, const json &arguments,
                            Served *served, std::vector<Sent> *sent)
{
    const bool before = served->replied.has_value();

    Take(AnswerBytes(t_.Host().Call(text, function, arguments), 1), served,
         sent);
    t_.Host().Answered(
        "sends " + std::to_string(sent->size()) + " messages" +
        (before || !served->replied
             ? ""
             : ", answers the client " + CodeText(*served->replied)));
}

StudentProgram::Questions StudentProgram::BeginGets(const std::string &key,
                                                    int count)
{
    request asked = {};
    Questions questions;
    std::vector<Sent> sent;
    Served served;
    message said = {};

    asked.kind = REQUEST_GET;
    asked.key = Slice(key);
    const json bytes = Binary(RequestBytes(asked));
    t_.Host().Remark(count == 1
                         ? "a client asks: get " + key
                         : std::to_string(count) + " clients ask: get " + key);
    for (int i = 0; i < count; i++)
        Take(AnswerBytes(
                 t_.Host().Quiet("node_request",
                                 json::array({kNowMs, ++requests_, bytes})),
                 1),
             &served, &sent);
    for (const Sent &one : sent)
        if (message_decode(&said, Slice(one.message)) == DYN_OK)
            questions.insert({one.to, said.operation});
    return questions;
}

std::optional<int> StudentProgram::Tell(node_id from,
                                        const OwnedMessage &message)
{
    Served served;
    std::vector<Sent> sent;

    Handle("node " + std::to_string(from) + " tells it \"" +
               message_label(message.kind) + "\" to operation " +
               std::to_string(message.operation),
           "node_message",
           json::array({kNowMs, from, Binary(BytesOf(message))}), &served,
           &sent);
    return served.replied;
}

// Returns the reply that a peer with an empty store would send, if any.
static std::optional<OwnedMessage> AnswerTo(const message &asked)
{
    OwnedMessage answer;

    answer.operation = asked.operation;
    answer.key = View(asked.key);
    if (asked.kind == MESSAGE_ASK_VERSION)
        answer.kind = MESSAGE_VERSION;
    else if (asked.kind == MESSAGE_READ)
        answer.kind = MESSAGE_VALUE;
    else if (asked.kind == MESSAGE_STORE)
        answer.kind = MESSAGE_STORED;
    else if (asked.kind == MESSAGE_ASK_VERSIONS)
        answer.kind = MESSAGE_VERSIONS;
    else if (asked.kind == MESSAGE_MERGE)
        answer.kind = MESSAGE_MERGED;
    else if (asked.kind == MESSAGE_FORWARD)
        answer.kind = MESSAGE_FORWARDED;
    else
        return std::nullopt;
    if (asked.kind == MESSAGE_STORE)
        answer.version = asked.version;
    return answer;
}

StudentProgram::Served
StudentProgram::Serve(const std::string &key,
                      const std::optional<std::string> &value)
{
    constexpr size_t kMost = 1000; // guards against infinite loops
    request asked = {};
    Served served;
    std::vector<Sent> sent;

    asked.kind = value ? REQUEST_PUT : REQUEST_GET;
    asked.key = Slice(key);
    asked.value = Slice(value ? *value : "");
    Handle(std::string("a client asks: ") + (value ? "put " : "get ") + key,
           "node_request",
           json::array({kNowMs, ++requests_, Binary(RequestBytes(asked))}),
           &served, &sent);
    for (size_t i = 0; i < sent.size() && i < kMost; i++) {
        const Sent one = sent[i];
        std::string bytes = one.message;
        message said = {};

        if (message_decode(&said, Slice(one.message)) != DYN_OK)
            continue;
        if (one.to != setup_.self) {
            const std::optional<OwnedMessage> answer = AnswerTo(said);

            if (!answer)
                continue;
            bytes = BytesOf(*answer);
            message_decode(&said, Slice(bytes));
        }
        std::vector<Sent> more;
        Handle("node " + std::to_string(one.to) + " tells it \"" +
                   message_label(said.kind) + "\"",
               "node_message", json::array({kNowMs, one.to, Binary(bytes)}),
               &served, &more);
        sent.insert(sent.end(), more.begin(), more.end());
    }
    return served;
}

// Runs `action` repeatedly, failing its first allocation, then its second, and
// so on, until it completes without a failed allocation.
static void WithEachFailing(Trial &t, const std::function<void()> &action)
{
    constexpr uint64_t kMost = 500;
    bool failed = true;

    for (uint64_t nth = 1; failed && nth <= kMost; nth++) {
        t.FailAllocation(nth);
        action();
        failed = t.Host().Quiet("heap_count", json::array())[0] >= nth;
        t.FailAllocation(0);
    }
}

void ExpectBearsNoMemory(Trial &t, const NodeSetup &setup,
                         const std::function<std::string()> &next_key,
                         std::vector<OwnedMessage> messages,
                         const std::set<int> &codes)
{
    StudentProgram node(t, setup);
    std::string key;

    WithEachFailing(t, [&] {
        const int code = node.Open();

        t.Expect(code == DYN_OK || code == DYN_ENOMEM,
                 "open gives DYN_OK or DYN_ENOMEM", CodeName(code));
        if (code == DYN_OK)
            node.Close();
    });
    t.ExpectCode(DYN_OK, node.Open(), "open, with memory again");
    for (const bool put : {true, false}) {
        const auto serve = [&] {
            key = put ? next_key() : key;
            return node.Serve(key, put ? std::optional<std::string>("a")
                                       : std::nullopt);
        };
        WithEachFailing(t, [&] {
            const StudentProgram::Served served = serve();
            const int code = served.replied.value_or(DYN_OK);

            t.Expect((served.replied || served.waits) &&
                         (code == DYN_OK || code == DYN_ENOMEM ||
                          codes.count(code) > 0),
                     "the client is answered DYN_OK or DYN_ENOMEM, or the node "
                     "waits to ask again",
                     served.replied ? CodeName(code)
                                    : "there is no answer, and no timer");
        });
        t.ExpectCode(DYN_OK, serve().replied.value_or(DYN_EUNAVAILABLE),
                     "the next request, with memory again,");
    }
    for (OwnedMessage &message : messages)
        WithEachFailing(t, [&] {
            message.operation++;
            (void)node.Tell(setup.members.back(), message);
        });
    t.ExpectCode(
        DYN_OK,
        node.Serve(key, std::nullopt).replied.value_or(DYN_EUNAVAILABLE),
        "a get after that, with memory again,");
    node.Close();
}

} // namespace judge

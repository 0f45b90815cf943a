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
    const json &response = t_.Host().Call(
        "open the program \"" + setup_.program + "\"", "node_open", arguments);
    const int code = AnswerCode(response, 0);
    Served ignored_result;
    std::vector<Sent> ignored_messages;

    t_.Host().Answered(CodeText(code));
    if (code == DYN_OK)
        ApplyEffects(AnswerBytes(response, 3), &ignored_result,
                     &ignored_messages);
    if (code == DYN_ETODO)
        t_.SawUnimplemented(
            UnimplementedInEncodedOpen(setup_, AnswerBytes(response, 3)));
    return code;
}

void StudentProgram::Close()
{
    t_.Host().Call("close the node", "node_close", json::array());
    t_.Host().Answered("done");
}

// Applies a handler's effects, and appends its outgoing messages to *sent.
void StudentProgram::ApplyEffects(const std::vector<uint8_t> &bytes,
                                  Served *served, std::vector<Sent> *sent)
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

    ApplyEffects(AnswerBytes(t_.Host().Call(text, function, arguments), 1),
                 served, sent);
    t_.Host().Answered(
        "sends " + std::to_string(sent->size()) + " messages" +
        (before || !served->replied
             ? ""
             : ", replies to the client with " + CodeText(*served->replied)));
}

StudentProgram::Questions StudentProgram::BeginGets(const std::string &key,
                                                    int count)
{
    request req = {};
    Questions requests;
    std::vector<Sent> sent;
    Served served;
    message decoded = {};

    req.kind = REQUEST_GET;
    req.key = Slice(key);
    const json bytes = Binary(RequestBytes(req));
    t_.Host().Remark(count == 1 ? "client request: get " + key
                                : std::to_string(count) +
                                      " client requests: get " + key);
    for (int i = 0; i < count; i++)
        ApplyEffects(AnswerBytes(t_.Host().Quiet(
                                     "node_request",
                                     json::array({kNowMs, ++requests_, bytes})),
                                 1),
                     &served, &sent);
    for (const Sent &one : sent)
        if (message_decode(&decoded, Slice(one.message)) == DYN_OK)
            requests.insert({one.to, decoded.operation});
    return requests;
}

std::optional<int> StudentProgram::Tell(node_id from,
                                        const OwnedMessage &message)
{
    Served served;
    std::vector<Sent> sent;

    Handle("node " + std::to_string(from) + " sends \"" +
               message_label(message.kind) + "\" for operation " +
               std::to_string(message.operation),
           "node_message",
           json::array({kNowMs, from, Binary(BytesOf(message))}), &served,
           &sent);
    return served.replied;
}

// Returns the reply that a peer with an empty store would send, if any.
static std::optional<OwnedMessage> EmptyPeerReply(const message &req)
{
    OwnedMessage response;

    response.operation = req.operation;
    response.key = View(req.key);
    if (req.kind == MESSAGE_ASK_VERSION)
        response.kind = MESSAGE_VERSION;
    else if (req.kind == MESSAGE_READ)
        response.kind = MESSAGE_VALUE;
    else if (req.kind == MESSAGE_STORE)
        response.kind = MESSAGE_STORED;
    else if (req.kind == MESSAGE_ASK_VERSIONS)
        response.kind = MESSAGE_VERSIONS;
    else if (req.kind == MESSAGE_MERGE)
        response.kind = MESSAGE_MERGED;
    else if (req.kind == MESSAGE_FORWARD)
        response.kind = MESSAGE_FORWARDED;
    else
        return std::nullopt;
    if (req.kind == MESSAGE_STORE)
        response.version = req.version;
    return response;
}

StudentProgram::Served
StudentProgram::Serve(const std::string &key,
                      const std::optional<std::string> &value)
{
    constexpr size_t kLimit = 1000; // guards against infinite loops
    request req = {};
    Served served;
    std::vector<Sent> sent;

    req.kind = value ? REQUEST_PUT : REQUEST_GET;
    req.key = Slice(key);
    req.value = Slice(value ? *value : "");
    Handle(std::string("client request: ") + (value ? "put " : "get ") + key,
           "node_request",
           json::array({kNowMs, ++requests_, Binary(RequestBytes(req))}),
           &served, &sent);
    for (size_t i = 0; i < sent.size() && i < kLimit; i++) {
        const Sent one = sent[i];
        std::string bytes = one.message;
        message decoded = {};

        if (message_decode(&decoded, Slice(one.message)) != DYN_OK)
            continue;
        if (one.to != setup_.self) {
            const std::optional<OwnedMessage> response =
                EmptyPeerReply(decoded);

            if (!response)
                continue;
            bytes = BytesOf(*response);
            message_decode(&decoded, Slice(bytes));
        }
        std::vector<Sent> more;
        Handle("node " + std::to_string(one.to) + " sends \"" +
                   message_label(decoded.kind) + "\"",
               "node_message", json::array({kNowMs, one.to, Binary(bytes)}),
               &served, &more);
        sent.insert(sent.end(), more.begin(), more.end());
    }
    return served;
}

// Runs `action` repeatedly, failing its first allocation, then its second, and
// so on, until it completes without a failed allocation.
static void FailEachAllocation(Trial &t, const std::function<void()> &action)
{
    constexpr uint64_t kLimit = 500;
    bool failed = true;

    for (uint64_t nth = 1; failed && nth <= kLimit; nth++) {
        t.FailAllocation(nth);
        action();
        failed = t.Host().Quiet("heap_count", json::array())[0] >= nth;
        t.FailAllocation(0);
    }
}

void ExpectSurvivesAllocationFailures(
    Trial &t, const NodeSetup &setup,
    const std::function<std::string()> &next_key,
    std::vector<OwnedMessage> messages, const std::set<int> &codes)
{
    StudentProgram node(t, setup);
    std::string key;

    FailEachAllocation(t, [&] {
        const int code = node.Open();

        t.Expect(code == DYN_OK || code == DYN_ENOMEM,
                 "open returns DYN_OK or DYN_ENOMEM", CodeName(code));
        if (code == DYN_OK)
            node.Close();
    });
    t.ExpectCode(DYN_OK, node.Open(), "open, once memory is available again,");
    for (const bool put : {true, false}) {
        const auto serve = [&] {
            key = put ? next_key() : key;
            return node.Serve(key, put ? std::optional<std::string>("a")
                                       : std::nullopt);
        };
        FailEachAllocation(t, [&] {
            const StudentProgram::Served served = serve();
            const int code = served.replied.value_or(DYN_OK);

            t.Expect((served.replied || served.waits) &&
                         (code == DYN_OK || code == DYN_ENOMEM ||
                          codes.count(code) > 0),
                     "the node replies with DYN_OK or DYN_ENOMEM, or sets a "
                     "timer to retry",
                     served.replied
                         ? CodeName(code)
                         : "the node neither replied nor set a timer");
        });
        t.ExpectCode(DYN_OK, serve().replied.value_or(DYN_EUNAVAILABLE),
                     "the next request, once memory is available again,");
    }
    for (OwnedMessage &message : messages)
        FailEachAllocation(t, [&] {
            message.operation++;
            (void)node.Tell(setup.members.back(), message);
        });
    t.ExpectCode(
        DYN_OK,
        node.Serve(key, std::nullopt).replied.value_or(DYN_EUNAVAILABLE),
        "a final get, once memory is available again,");
    node.Close();
}

} // namespace judge

#include "simulator/student_program.h"

#include "judge/api/contract_checks.h"
#include "judge/calls/host_reply.h"
#include "judge/support/lab_file.h"
#include "simulator/node_hosts/open_failure.h"
#include "simulator/owned_message.h"
#include "simulator/peer_replies.h"
#include "simulator/requests.h"

extern "C" {
#include "env/effects_codec.h"
#include "wire/wire.h"
}

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>

namespace judge
{

using nlohmann::json;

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
    json arguments = {setup_.program,
                      setup_.self,
                      setup_.members,
                      setup_.weights,
                      uint32_t(setup_.ring.strategy),
                      setup_.ring.tokens,
                      setup_.ring.partitions,
                      setup_.ring.seed};
#define CONFIG_VALUE(name, least, most, usual, text)                           \
    arguments.push_back(setup_.name);
#include "dynamo/config.def"
    const uint64_t seed = t_.NextMoment(); // differs for every restart
    for (const json &last :
         {json(setup_.disk), json(now_ms_), json(seed), store})
        arguments.push_back(last);
    json kinds = json::array();

    for (const LabMessage &kind : TheLab().messages)
        kinds.insert(kinds.end(), {kind.number, kind.has, kind.may});
    if (!kinds.empty())
        arguments.insert(arguments.begin(), kinds);
    const json &response = t_.Host().Call(
        "open the program \"" + setup_.program + "\"",
        kinds.empty() ? "node_open" : "node_open_with_kinds", arguments);
    const int code = AnswerCode(response, 0);
    Served ignored_result;
    std::vector<Sent> sent;

    t_.Host().Answered(CodeText(code));
    timers_.clear();
    if (code == DYN_OK) {
        ApplyEffects(AnswerBytes(response, 3), &ignored_result, &sent);
        DeliverAll(std::move(sent), false, &ignored_result);
    }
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

void StudentProgram::Reopen(const Entries &stored)
{
    Close();
    stored_ = stored;
    peers_ = {};
    t_.ExpectCode(DYN_OK, Open(), "open with a store that the node wrote");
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

        if (effect.kind == EFFECT_SEND) {
            sent->push_back({effect.to, std::string(View(effect.bytes))});
        } else if (effect.kind == EFFECT_TIMER) {
            served->waits = true;
            timers_[effect.id] = {
                now_ms_ + std::min(effect.after_ms, UINT64_MAX - now_ms_),
                effect.timer_kind, effect.arg};
        } else if (effect.kind == EFFECT_CANCEL) {
            timers_.erase(effect.id);
        } else if (effect.kind == EFFECT_PUT) {
            stored_[std::string(View(effect.key))] = View(effect.bytes);
        } else if (effect.kind == EFFECT_DELETE) {
            stored_.erase(std::string(View(effect.key)));
        } else if (const auto ignored = effect.kind == EFFECT_REPLY
                                            ? received_.Reply(effect.id)
                                            : std::nullopt) {
            ignored_reply_ = "; " + *ignored;
        } else if (effect.kind == EFFECT_REPLY && !served->replied &&
                   reply_decode(&reply, values, effect.bytes) == DYN_OK) {
            served->replied = reply.code;
            served->context = View(reply.context);
            for (size_t k = 0; k < reply.count; k++)
                served->values.emplace_back(View(reply.values[k]));
        }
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
    const size_t sent_before = sent->size();

    if (is_quiet_)
        return ApplyEffects(
            AnswerBytes(t_.Host().Quiet(function, arguments), 1), served, sent);
    ignored_reply_.clear();
    ApplyEffects(AnswerBytes(t_.Host().Call(text, function, arguments), 1),
                 served, sent);
    t_.Host().Answered(Format(
        "sends {} messages{}{}", sent->size() - sent_before,
        before || !served->replied
            ? ""
            : ", replies to the client with " + CodeText(*served->replied),
        ignored_reply_));
}

StudentProgram::Questions StudentProgram::BeginGets(const std::string &key,
                                                    int count)
{
    Served ignored;

    return BeginGets(key, count, &ignored);
}

StudentProgram::Questions StudentProgram::BeginGets(const std::string &key,
                                                    int count, Served *served)
{
    request req = {};
    Questions queries;

    req.kind = REQUEST_GET;
    req.key = Slice(key);
    const json bytes = Binary(RequestBytes(req));
    t_.Host().Remark(count == 1
                         ? "client request: get " + key
                         : Format("{} client requests: get {}", count, key));
    is_quiet_ = true;
    for (int i = 0; i < count; i++) {
        std::vector<Sent> sent;

        Handle("", "node_request",
               json::array({now_ms_, received_.Add(++requests_), bytes}),
               served, &sent);
        DeliverAll(std::move(sent), false, served);
    }
    is_quiet_ = false;
    for (const auto &[to, message] : served->sent)
        if (IsQuery(message.kind) && message.key == key)
            queries.insert({to, message.operation});
    return queries;
}

StudentProgram::Served
StudentProgram::GetFromAllReplicas(const std::string &key,
                                   const std::function<std::string()> &next_set)
{
    Served served;
    std::map<node_id, std::string> sets; // of the replicas that have replied
    const auto expect_waiting = [&](size_t answered) {
        if (served.replied)
            t_.Fail(Format("a get waits for the replies of R replicas (N={}, "
                           "R={}, W={})",
                           setup_.n, setup_.r, setup_.w),
                    Format("the node returned {} to the client after {} {}",
                           CodeText(*served.replied), answered,
                           answered == 1 ? "reply" : "replies"));
    };
    // The trace of an earlier node must not be shown as this get's story.
    t_.KeepRun("", "", 0, t_.NextMoment());
    const Questions queries = BeginGets(key, /*count=*/1, &served);

    expect_waiting(0);
    for (const auto &[to, operation] : queries) {
        OwnedMessage reply = {MESSAGE_VERSIONS, operation, key};

        if (!sets.contains(to)) {
            expect_waiting(sets.size());
            sets[to] = next_set();
        }
        reply.versions = sets[to];
        if (!served.replied)
            served = Deliver(to, reply);
    }
    return served;
}

std::optional<int> StudentProgram::Tell(node_id from,
                                        const OwnedMessage &message)
{
    return Deliver(from, message).replied;
}

StudentProgram::Served StudentProgram::Deliver(node_id from,
                                               const OwnedMessage &message)
{
    Served served;
    std::vector<Sent> sent;

    Handle(Format("node {} sends \"{}\" for operation {}", from,
                  message_label(message.kind), message.operation),
           "node_message",
           json::array({now_ms_, from, Binary(BytesOf(message))}), &served,
           &sent);
    DeliverAll(std::move(sent), false, &served);
    return served;
}

StudentProgram::Served StudentProgram::Command(node_id who, uint32_t weight)
{
    const json bytes = Binary(AdminCommandBytes(who, weight));
    Served served;
    std::vector<Sent> sent;

    Handle(AdminCommandText(who, weight), "node_request",
           json::array({now_ms_, received_.Add(++requests_), bytes}), &served,
           &sent);
    DeliverAll(std::move(sent), false, &served);
    return served;
}

// Delivers the node's messages to itself and, if `peers_reply` is true, the
// replies of its peers. Continues until the node sends nothing more, and has no
// timer that is due.
void StudentProgram::DeliverAll(std::vector<Sent> sent, bool peers_reply,
                                Served *served)
{
    constexpr size_t kLimit = 1000; // guards against infinite loops
    size_t fired = 0;

    for (size_t i = 0; i < kLimit; i++) {
        while (i == sent.size())
            if (fired++ == kMaxDueTimers || !FireTimer(now_ms_, served, &sent))
                return;
        const Sent one = sent[i];
        message decoded = {};

        if (message_decode(&decoded, Slice(one.message)) != DYN_OK) {
            t_.Host().Remark("the node sends " + ProblemOf(Slice(one.message)) +
                             ", which is dropped");
            continue;
        }
        std::optional<OwnedMessage> next = Owned(decoded);

        if (one.to != setup_.self) {
            served->sent.emplace_back(one.to, *next);
            next = peers_reply ? peers_.Execute(one.to, *next) : std::nullopt;
        }
        if (next)
            Handle(Format("node {} sends \"{}\"", one.to,
                          message_label(next->kind)),
                   "node_message",
                   json::array({now_ms_, one.to, Binary(BytesOf(*next))}),
                   served, &sent);
    }
}

bool StudentProgram::FireTimer(uint64_t until_ms, Served *served,
                               std::vector<Sent> *sent)
{
    const auto next =
        std::ranges::min_element(timers_, [](const auto &a, const auto &b) {
            return a.second.at_ms < b.second.at_ms;
        });

    if (next == timers_.end() || next->second.at_ms > until_ms)
        return false;
    const auto [id, timer] = *next;
    timers_.erase(next);
    now_ms_ = std::max(now_ms_, timer.at_ms);
    Handle(Format("timer {} fires", id), "node_timer",
           json::array({now_ms_, id, timer.kind, timer.arg}), served, sent);
    return true;
}

StudentProgram::Served
StudentProgram::Serve(const std::string &key,
                      const std::optional<std::string> &value)
{
    const std::string bytes = value.value_or("");
    request req = {};
    Served served;
    std::vector<Sent> sent;

    req.kind = value ? REQUEST_PUT : REQUEST_GET;
    req.key = Slice(key);
    req.value = Slice(bytes);
    Handle(std::string("client request: ") + (value ? "put " : "get ") + key,
           "node_request",
           json::array({now_ms_, received_.Add(++requests_),
                        Binary(RequestBytes(req))}),
           &served, &sent);
    DeliverAll(std::move(sent), true, &served);
    return served;
}

void StudentProgram::Wait(uint64_t ms)
{
    constexpr int kLimit = 1000; // keeps long waits fast if the node polls
    const uint64_t until_ms = now_ms_ + ms;
    Served ignored;

    for (int fired = 0; fired < kLimit; fired++) {
        std::vector<Sent> sent;

        if (!FireTimer(until_ms, &ignored, &sent))
            break;
        DeliverAll(std::move(sent), false, &ignored);
    }
    now_ms_ = until_ms;
}

StudentProgram::Served StudentProgram::AwaitReply(bool peers_reply)
{
    constexpr int kLimit = 10 * 1000; // guards against infinite loops
    // A node may check its deadlines only when it retries.
    const uint64_t until_ms = now_ms_ + setup_.give_up_ms + 2 * setup_.retry_ms;
    Served served;

    for (int fired = 0; fired < kLimit && !served.replied; fired++) {
        std::vector<Sent> sent;

        if (!FireTimer(until_ms, &served, &sent))
            break;
        DeliverAll(std::move(sent), peers_reply, &served);
    }
    return served;
}

void FailEachAllocation(Trial &t, const std::function<void()> &action,
                        const std::function<void()> &after)
{
    constexpr uint64_t kLimit = 500;
    bool failed = true;

    for (uint64_t nth = 1; failed && nth <= kLimit; nth++) {
        t.FailAllocation(nth);
        action();
        failed = t.Host().Quiet("heap_count", json::array())[0] >= nth;
        t.FailAllocation(0);
        after();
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
        std::optional<int> code;
        const auto check = [&] {
            const bool waited = !code;

            if (waited)
                code = node.AwaitReply().replied;
            t.Expect(code.has_value(),
                     "every request gets a reply, at the latest when it times "
                     "out",
                     "the node did not reply within give_up_ms");
            t.Expect(code == DYN_OK || code == DYN_ENOMEM ||
                         codes.contains(*code) ||
                         (waited && code == DYN_EUNAVAILABLE),
                     "the node replies with DYN_OK or DYN_ENOMEM, or the "
                     "request times out",
                     CodeName(*code));
        };

        FailEachAllocation(t, [&] { code = serve().replied; }, check);
        t.ExpectCode(DYN_OK, serve().replied.value_or(DYN_EUNAVAILABLE),
                     "the next request, once memory is available again,");
    }
    const auto expect_working = [&] {
        t.ExpectCode(
            DYN_OK,
            node.Serve(key, std::nullopt).replied.value_or(DYN_EUNAVAILABLE),
            "a get, once memory is available again,");
    };
    for (OwnedMessage &message : messages) {
        const Entries original = node.Stored();
        Entries before = original;

        // A message that has taken effect makes fewer allocations when it is
        // repeated, so go back to the original store.
        FailEachAllocation(
            t,
            [&] {
                message.operation++;
                (void)node.Tell(setup.members.back(), message);
            },
            [&] {
                if (node.Stored() == before)
                    return;
                expect_working();
                node.Reopen(original);
                before = node.Stored();
            });
    }
    expect_working();
    node.Close();
}

} // namespace judge

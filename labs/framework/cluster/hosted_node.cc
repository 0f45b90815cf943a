#include "cluster/hosted_node.h"

#include "cluster/node_process.h"
#include "cluster/process_tree.h"
#include "judge/api/graded_test.h"
#include "judge/calls/fill_pattern.h"
#include "judge/calls/host_pool.h"
#include "judge/calls/minor_errors.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "simulator/node_host.h"
#include "simulator/node_hosts/open_failure.h"
#include "simulator/owned_message.h"
#include "simulator/requests.h"
#include "simulator/trace_log.h"
#include "trace/format.h"

extern "C" {
#include "runtime/node_main.h"
#include "wire/wire.h"
}

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <set>
#include <unistd.h>

namespace judge
{
namespace
{

using Clock = std::chrono::steady_clock;

constexpr std::string_view kHostedFlag = "--hosted-node";
constexpr std::string_view kBudgetFlag = "--budget-mb=";

// The CPU time limit for a node in a test. The reference solution uses less
// than 0.1 s.
constexpr int kCpuLimitS = 10;

// The sender ID of the messages that the runtime injects for DYN.HELD and
// DYN.STATUS.
constexpr node_id kRuntimeSender = UINT32_MAX;

Entries ReadEntries(env *env)
{
    Entries entries;
    slice key = {nullptr, 0}, value;

    while (env_next(env, key, &key, &value) == DYN_OK)
        entries.emplace(View(key), View(value));
    return entries;
}

// Forwards the runtime's events to the host process, and applies the resulting
// effects.
class HostedProgram
{
  public:
    std::string name;
    size_t budget_bytes = 0;

    void Open(const config &config, env *env)
    {
        Effects effects;

        setup_.program = name;
        setup_.self = config.self;
        setup_.members.assign(config.members,
                              config.members + config.member_count);
        setup_.ring = config.ring;
        if (config.weights != nullptr)
            setup_.weights.assign(config.weights,
                                  config.weights + config.member_count);
        setup_.disk = config.disk;
#define CONFIG_VALUE(name, least, most, usual, text) setup_.name = config.name;
#include "dynamo/config.def"
        // Give each node a different memory fill byte. Nodes whose state
        // depends on uninitialized memory will then disagree, as they would on
        // different machines.
        SetNodeHostFill((NodeHostFill() + config.self) % 256);
        host_ = MakeNode();
        const int code =
            host_->Open(setup_, env_now_ms(env), env_random(env, UINT64_MAX),
                        ReadEntries(env), &effects);
        if (code != DYN_OK)
            throw OpenViolation("open returns DYN_OK (0)", setup_, code,
                                effects);
        Replay(effects, env);
    }

    void Request(env *env, request_id id, const request &req)
    {
        if (budget_bytes >
            0) // outside tests, the list would grow without bound
            received_.Add(id);
        Replay(host_->Request(env_now_ms(env), id, Slice(RequestBytes(req))),
               env);
    }

    void Message(env *env, node_id from, const message &message)
    {
        std::vector<uint8_t> bytes(message_encode(&message, nullptr, 0));
        int decoded = DYN_OK;

        message_encode(&message, bytes.data(), bytes.size());
        Replay(host_->Message(env_now_ms(env), from,
                              {bytes.data(), bytes.size()}, &decoded),
               env, from);
    }

    void Timer(env *env, timer_id timer, int kind, uint64_t arg)
    {
        Replay(host_->Timer(env_now_ms(env), timer, kind, arg), env);
    }

    // Enforces a limit on the total CPU time of the handlers. The host's
    // watchdog only limits individual handlers. A series of slow handlers would
    // keep the node from serving its sockets, and that would be reported as an
    // infrastructure error. Wall time is inflated on a busy machine, so it is
    // used only to decide when to check the CPU time.
    void ChargeTime(Clock::duration wall_time)
    {
        unchecked_time_ += wall_time;
        if (budget_bytes == 0 || unchecked_time_ < std::chrono::seconds(1))
            return;
        unchecked_time_ = {};
        if (ProcessTreeCpuSeconds(getpid()) > kCpuLimitS)
            throw Violation{
                ViolationKind::Hang, "",
                Format("the node's handlers used more than {} seconds of CPU "
                       "time, so the node was stopped",
                       kCpuLimitS)};
    }

  private:
    void Replay(const Effects &effects, env *env, node_id sender = 0)
    {
        spent_bytes_ += EffectsFootprint(effects);
        if (budget_bytes > 0 && spent_bytes_ > budget_bytes)
            throw Violation{
                ViolationKind::Expectation,
                "a few operations finish within a few thousand events",
                "the node was stopped because it kept sending messages, "
                "setting timers or writing to its store"};
        for (const std::string &note : PrintedNotes(host_->TakePrinted())) {
            Note(env, note);
            if (budget_bytes == 0)
                std::fprintf(stderr, "node %u %s\n", setup_.self, note.c_str());
        }
        for (size_t i = 0; i < effects.count; i++) {
            if (effects.list[i].kind == EFFECT_REPLY && budget_bytes > 0)
                if (const auto ignored = received_.Reply(effects.list[i].id))
                    Note(env, *ignored);
            if (effects.list[i].kind == EFFECT_NOTE)
                Note(env, View(effects.list[i].bytes));
            else if (IsValid(effects.list[i], sender))
                env_replay(env, &effects.list[i]);
            else
                ReportDropped(env, effects.list[i].bytes);
        }
    }

    // Adds debug output to the trace. In a test, the total amount is bounded.
    void Note(env *env, std::string_view text)
    {
        effect note = {};

        if (debug_bytes_ > kMaxDebugBytes)
            return;
        if (budget_bytes > 0)
            debug_bytes_ += kNoteOverhead + text.size();
        note.kind = EFFECT_NOTE;
        note.bytes = Slice(debug_bytes_ > kMaxDebugBytes
                               ? kDebugOmitted
                               : text.substr(0, NOTE_SIZE_MAX));
        env_replay(env, &note);
    }

    // Checks an effect against the same rules as the simulator. The runtime
    // would treat an invalid effect as an internal failure, which would be
    // reported as an infrastructure error.
    bool IsValid(const effect &effect, node_id sender)
    {
        const std::vector<node_id> &members = setup_.members;
        message message;
        reply reply;

        if (effect.kind == EFFECT_REPLY &&
            reply_decode(&reply, values_, effect.bytes) != DYN_OK)
            throw Violation{ViolationKind::Expectation,
                            "every reply is well formed",
                            "the node sent a reply that cannot be decoded"};
        if (effect.kind != EFFECT_SEND)
            return true;
        if (!(effect.to == kRuntimeSender && sender == kRuntimeSender) &&
            !std::ranges::contains(members, effect.to))
            throw Violation{
                ViolationKind::Expectation,
                "messages are sent only to members of the cluster",
                Format(
                    "the node sent a message to node {}, which does not exist",
                    effect.to)};
        // message.h specifies that malformed messages are dropped.
        return message_decode(&message, effect.bytes) == DYN_OK;
    }

    void ReportDropped(env *env, slice message)
    {
        const std::string note = kNotSent + ProblemOf(message);

        Note(env, note);
        // Print each warning only once, even if the message is retransmitted.
        if (budget_bytes == 0 && reported_drops_.insert(note).second)
            std::fprintf(stderr, "node %u: %s\n", setup_.self, note.c_str());
    }

    NodeSetup setup_;
    std::unique_ptr<NodeHost> host_;
    ReceivedRequests received_;
    std::set<std::string> reported_drops_;
    size_t debug_bytes_ = 0;
    size_t spent_bytes_ = 0;
    Clock::duration unchecked_time_{0};
    slice values_[REPLY_VALUES_MAX];
};

// This object is never destroyed. The host process exits when the node does.
HostedProgram *hosted = nullptr;

// Runs a handler and reports any exception as a node failure. Exceptions must
// not unwind through the runtime, which is written in C.
template <typename Handler>
void Guard(Handler handler)
{
    try {
        const auto start = Clock::now();

        handler();
        hosted->ChargeTime(Clock::now() - start);
    } catch (const Violation &violation) {
        // Flush the trace, so that the report shows the event that caused the
        // failure.
        node_flush_trace();
        ReportFailureAndWait({violation, Fault::Student});
    } catch (const InfraError &error) {
        ReportFailureAndWait({{{}, "", error.what()}, error.fault});
    } catch (const std::exception &error) {
        ReportFailureAndWait({{{}, "", error.what()}, Fault::Kit});
    }
}

void ServeFromOwnStore(node *, env *env, request_id id, const request *req)
{
    slice value = {nullptr, 0};
    reply reply = {DYN_OK, &value, 0, {nullptr, 0}};

    if (req->kind == REQUEST_PUT)
        reply.code = env_put(env, req->key, req->value);
    else if (env_get(env, req->key, &value) == DYN_OK)
        reply.count = 1;
    env_reply(env, id, &reply);
}

const program standalone = {
    kStandaloneProgram,
    [](node **state, const config *, env *) -> int {
        *state = reinterpret_cast<node *>(hosted); // any non-null pointer
        return DYN_OK;
    },
    ServeFromOwnStore,
    [](node *, env *, node_id, const message *) {},
    [](node *, env *, timer_id, int, uint64_t) {},
    [](node *) {},
};

const program *HostedLookup(const char *name)
{
    static const program forwarder = {
        "hosted",
        [](node **state, const config *config, env *env) -> int {
            Guard([&] { hosted->Open(*config, env); });
            *state = reinterpret_cast<node *>(hosted);
            return DYN_OK;
        },
        [](node *, env *env, request_id id, const request *req) {
            Guard([&] { hosted->Request(env, id, *req); });
        },
        [](node *, env *env, node_id from, const message *message) {
            Guard([&] { hosted->Message(env, from, *message); });
        },
        [](node *, env *env, timer_id timer, int kind, uint64_t arg) {
            Guard([&] { hosted->Timer(env, timer, kind, arg); });
        },
        [](node *) {},
    };

    if (name == std::string_view(kStandaloneProgram))
        return &standalone;
    hosted->name = name;
    return &forwarder;
}

} // namespace

std::vector<std::string> HostedNodeCommand(uint32_t budget_mb)
{
    static const std::string self =
        std::filesystem::read_symlink("/proc/self/exe");
    const Options &options = TheOptions();
    std::vector<std::string> command = {
        self, std::string(kHostedFlag),
        std::string(kBudgetFlag) + std::to_string(budget_mb),
        "--host=" + options.host, "--lab=" + options.lab};

    for (const std::string &word : options.wrap)
        command.push_back("--wrap=" + word);
    for (const std::string &word : options.symbolizer)
        command.push_back("--symbolizer=" + word);
    if (ignore_minor_errors)
        command.push_back("--ignore-minor-errors");
    command.push_back("--");
    return command;
}

void RunIfHostedNode(int argc, char **argv)
{
    if (argc < 3 || argv[1] != kHostedFlag)
        return;
    char **const end = argv + argc;
    char **const separator = std::find(argv, end, std::string_view("--"));

    if (separator == end || std::string_view(argv[2]).find(kBudgetFlag) != 0)
        return;
    hosted = new HostedProgram;
    hosted->budget_bytes = ReadNumber(argv[2] + kBudgetFlag.size()).value_or(0)
                           << 20;
    ParseOptions(std::vector<std::string>(argv + 3, separator));
    ignore_minor_errors = TheOptions().ignore_minor_errors;
    Guard(LoadTheLab);
    *separator = argv[0];
    _exit(
        node_main(static_cast<int>(end - separator), separator, HostedLookup));
}

} // namespace judge

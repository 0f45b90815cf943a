#include "cluster/stage/real_test.h"

#include "cluster/stage/replicas.h"
#include "consistency/value_tracking.h"
#include "judge/support/json_text.h"
#include "judge/support/options.h"
#include "judge/support/printable.h"
#include "simulator/monitors/node_copy.h"
#include "simulator/trace_log.h"
#include "simulator/world.h"
#include "trace/reader.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

const char *SuccessRule(const NodeSetup &setup)
{
    return Speaks(setup.program, PROTOCOL_OWN)
               ? "an operation succeeds if the nodes that it needs are "
                 "reachable"
               : "an operation succeeds if enough of the key's replicas are "
                 "reachable";
}

// Replaces the positions in the history with trace event numbers, so that
// findings can refer to events in the trace.
History Renumbered(History history, const std::string &trace)
{
    for (const TraceEvent &event : ReadTrace(trace).events)
        if (event.kind == "invoke")
            history.at(*event.op).invoked = event.number;
        else if (event.kind == "return")
            history.at(*event.op).returned = event.number;
    return history;
}

std::string ValueList(const std::vector<std::string> &values)
{
    std::vector<std::string> quoted;

    for (const std::string &value : values)
        quoted.push_back(Quoted(value));
    return values.empty() ? "nothing" : Listed(quoted);
}

} // namespace

RealSetup RealTestSetup(const std::string &program, uint32_t nodes)
{
    RealSetup setup;

    setup.program = program;
    setup.nodes = nodes;
    setup.retry_ms = 2 * kTickMs;
    setup.give_up_ms = 20 * kTickMs;
    setup.sloppy = setup.sync_ms = 0;
    setup.handoff_ms = UINT32_MAX;
    setup.stepped = setup.traced = true;
    // The reference solution uses less than a twentieth of this budget. The
    // budget keeps a faulty node from filling up its store.
    setup.budget_mb = 32;
    setup.trace_mb = 1;
    // A new node zeroes its whole log, which would take half of a test's time.
    setup.log_mb = 1;
    return setup;
}

RealTest::RealTest(Trial &t, const RealSetup &setup)
    : RealStage(setup, t.TraceHead()), t_(t)
{
}

RealTest::~RealTest()
{
    if (std::uncaught_exceptions() == 0 && TheOptions().trace.empty())
        return;
    try {
        t_.KeepRun(Trace(), "", 0, t_.NextMoment());
    } catch (const std::exception &) {
        // The verdict is still valid without a trace.
    }
}

// ---- Operations ----

std::string RealTest::RandomValue(const std::string &stem)
{
    return stem + std::to_string(t_.Choose(10000));
}

int RealTest::BeginPut(node_id node, const std::string &key,
                       const std::string &value, std::optional<int> after_get)
{
    Operation put;

    put.client = -1;
    put.node = node;
    put.is_put = true;
    put.key = key;
    put.value = value;
    put.context_of = after_get;
    return Invoke(put);
}

int RealTest::BeginGet(node_id node, const std::string &key)
{
    Operation get;

    get.client = -1;
    get.node = node;
    get.key = key;
    return Invoke(get);
}

Operation RealTest::Await(int op)
{
    // A forwarded put may wait for give_up_ms at each of two nodes.
    const uint32_t limit_ms = 4 * Cluster().Setup().give_up_ms;

    Settle();
    for (uint32_t ms = 0; IsPending(op); ms += kTickMs) {
        if (ms >= limit_ms)
            Break("every request gets a reply within give_up_ms",
                  Format("{} got no reply within {} ms",
                         DescribeOperation(Operations()[size_t(op)]), ms),
                  {op});
        Advance(kTickMs);
    }
    const Operation operation = Operations()[size_t(op)];
    if (operation.code == DYN_ETODO) {
        t_.SawUnimplemented();
        Break("every handler is implemented",
              DescribeOperation(operation) + " returned DYN_ETODO", {op});
    }
    return operation;
}

int RealTest::ExpectCode(int op, int code, const std::string &rule)
{
    const Operation operation = Await(op);

    if (operation.returned == kNever)
        throw InfraError(Format(
            "the connection to node {} was lost, although the node is running",
            operation.node));
    if (operation.code != code)
        Break(rule,
              Format("{} returned {} instead of {}",
                     DescribeOperation(operation),
                     dyn_error_name(operation.code), dyn_error_name(code)),
              {op});
    return op;
}

int RealTest::Put(node_id node, const std::string &key,
                  const std::string &value, std::optional<int> after_get)
{
    return ExpectCode(BeginPut(node, key, value, after_get), DYN_OK,
                      SuccessRule(SetupOf(node)));
}

int RealTest::Get(node_id node, const std::string &key)
{
    return ExpectCode(BeginGet(node, key), DYN_OK, SuccessRule(SetupOf(node)));
}

// ---- Faults ----

void RealTest::KillAndRestart(const std::vector<node_id> &nodes)
{
    for (const node_id node : nodes)
        Crash(node);
    for (const node_id node : nodes)
        Restart(node);
}

void RealTest::Isolate(const std::vector<node_id> &nodes)
{
    for (const node_id other : Nodes())
        if (!std::ranges::contains(nodes, other))
            for (const node_id node : nodes) {
                SetCut(node, other, true);
                SetCut(other, node, true);
            }
}

// ---- Expectations ----

void RealTest::ExpectValues(int get, const std::vector<std::string> &values,
                            const std::string &rule)
{
    const Operation &operation = Operations().at(size_t(get));

    if (ExpectedValues(operation.values) != ExpectedValues(values))
        Break(rule,
              Format("{} returned {} instead of {}",
                     DescribeOperation(operation), ValueList(operation.values),
                     ValueList(values)),
              {get});
}

void RealTest::ExpectOnDisk(node_id node, const std::string &key,
                            const std::vector<std::string> &values,
                            const std::string &rule)
{
    const KeyCopy copy = ReplicasAt(*this, node, {key})[0];

    if (copy.is_unknown)
        throw NoReplyViolation(node, key);
    if (ExpectedValues(copy.values) == ExpectedValues(values))
        return;
    t_.Concerns(key);
    Break(rule,
          Format("for the key {}, the disk of node {} holds {} instead of {}",
                 Quoted(key), node, ValueList(copy.values), ValueList(values)));
}

void RealTest::Expect(const std::function<Finding(const History &)> &checker)
{
    Settle(); // also reports a node that has failed
    Finding finding = checker(Operations());

    if (finding.verdict == Finding::Verdict::Undecided)
        throw std::runtime_error("the checker could not reach a verdict: " +
                                 finding.text);
    if (finding.verdict == Finding::Verdict::Holds)
        return;
    const std::string trace = Trace();
    const Finding cited = checker(Renumbered(Operations(), trace));
    if (cited.verdict == Finding::Verdict::Broken) {
        const std::string where = cited.at ? DescribeHolders(trace, cited) : "";

        finding = cited;
        finding.text += (where.empty() ? "" : ". ") + where;
    }
    t_.Guards(HarmOf(finding));
    Break(finding.rule, finding.text, finding.operations, finding.missing,
          cited.verdict == Finding::Verdict::Broken ? cited.at : std::nullopt);
}

void RealTest::ExpectWithin(uint32_t ms, const std::string &rule,
                            const std::function<std::string()> &problem)
{
    // Check only every few ticks, because `problem` may be expensive.
    constexpr uint32_t kIntervalMs = 10 * kTickMs;
    std::string remaining;

    Settle();
    for (uint32_t elapsed = 0; !(remaining = problem()).empty();
         elapsed += kIntervalMs) {
        if (elapsed >= ms)
            Break(rule, Format("after {} ms, {}", elapsed, remaining));
        Advance(kIntervalMs);
    }
}

void RealTest::ExpectConvergence(uint32_t ms, const std::string &rule,
                                 const std::vector<std::string> &keys)
{
    ExpectWithin(ms, rule, [&] {
        const ReplicaDifference difference = FindDifference(*this, keys);

        t_.Concerns(difference.key);
        return difference.text;
    });
}

void RealTest::Break(const std::string &rule, const std::string &text,
                     const std::vector<int> &ops, std::optional<int> missing,
                     std::optional<uint64_t> at)
{
    nlohmann::ordered_json event = {{"e", "violation"},
                                    {"rule", rule},
                                    {"text", Printable(text)},
                                    {"ops", ops}};

    if (t_.ConcernedKey())
        event["key"] = TraceBytes(*t_.ConcernedKey());
    if (missing)
        event["missing"] = *missing;
    // Real clusters have no monitors, so `at` comes from a history checker.
    if (at) {
        event["at"] = *at;
        event["symptom"] = true;
    }
    Cluster().TraceEvent(JsonText(event));
    throw t_.ViolationOf(rule, text);
}

void RealTest::OnFailure(node_id node, const NodeFailure &failure)
{
    const Violation &violation = failure.violation;

    Cluster().TraceEvent(nlohmann::ordered_json{
        {"e", "violation"},
        {"rule", violation.expected.empty() ? KindName(violation.kind)
                                            : violation.expected},
        {"text", Printable(violation.seen)},
        {"n", node}}.dump());
    failure.Throw();
}

} // namespace judge

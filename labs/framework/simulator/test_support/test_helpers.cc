#include "simulator/test_helpers.h"

#include "judge/api/placement_model.h"
#include "judge/support/violation.h"
#include "simulator/replay/step_recorder.h"
#include "trace/event_text.h"
#include "trace/reader.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace judge
{
namespace
{

std::string DescribeResult(const Operation &operation)
{
    if (operation.returned == kNever)
        return DescribeOperation(operation) + " is still pending";
    if (operation.code != DYN_OK)
        return DescribeOperation(operation) + " returned " +
               CodeName(operation.code);
    if (operation.is_put)
        return DescribeOperation(operation) + " returned DYN_OK";
    return DescribeOperation(operation) + " returned " + Outcome(operation);
}

// If the run is being recorded, appends the failing check to the scenario.
void RecordExpectation(World *world, int op, const std::string &outcome)
{
    if (world->Recorder() != nullptr)
        world->Recorder()->Expect(op, outcome);
}

} // namespace

Faults MessageFaultLimits()
{
    Faults faults;

    faults.loss = 200;
    faults.copy = 200;
    faults.late = 300;
    faults.jitter_us = 30000;
    return faults;
}

Faults Everything()
{
    Faults faults;

    faults.loss = 100;
    faults.copy = 100;
    faults.late = 200;
    faults.jitter_us = 10000;
    faults.strike = 300;
    faults.crashes = true;
    faults.cuts = true;
    faults.one_way_cuts = true;
    faults.pauses = true;
    faults.slow = true;
    faults.skew = true;
    return faults;
}

Faults EverythingAndDisks()
{
    Faults faults = Everything();

    faults.full_disks = faults.write_errors = true;
    faults.wipes = 3;
    return faults;
}

Faults EverythingAndJoins()
{
    Faults faults = Everything();

    faults.joins = true;
    return faults;
}

std::vector<uint32_t> ReplicasOf(const Setup &setup, const std::string &key)
{
    return ReplicasAmong(setup, OthersThan(setup, {}), key);
}

std::vector<uint32_t> ReplicasAmong(const Setup &setup,
                                    const std::vector<uint32_t> &members,
                                    const std::string &key)
{
    std::vector<node_id> nodes;
    std::vector<uint32_t> replicas;

    for (const uint32_t member : members)
        nodes.push_back(member + 1);
    for (const node_id owner :
         Placement(setup.ring, nodes).Owners(key, setup.n))
        replicas.push_back(owner - 1);
    return replicas;
}

std::vector<uint32_t> OthersThan(const Setup &setup,
                                 const std::vector<uint32_t> &nodes)
{
    std::vector<uint32_t> others;

    for (uint32_t node = 0; node < setup.nodes; node++)
        if (!std::ranges::contains(nodes, node))
            others.push_back(node);
    return others;
}

// ---- Actions ----

void CutFrom(World *world, uint32_t node, const std::vector<uint32_t> &others)
{
    for (const uint32_t other : others)
        if (other != node) {
            world->Cut(node, other);
            world->Cut(other, node);
        }
}

void JoinTo(World *world, uint32_t node, const std::vector<uint32_t> &others)
{
    for (const uint32_t other : others)
        if (other != node) {
            world->Join(node, other);
            world->Join(other, node);
        }
}

static std::vector<uint32_t> AllOf(const World &world)
{
    std::vector<uint32_t> all;

    for (uint32_t node = 0; node < world.Nodes().size(); node++)
        all.push_back(node);
    return all;
}

void CutFromAll(World *world, uint32_t node)
{
    CutFrom(world, node, AllOf(*world));
}

void JoinAll(World *world)
{
    for (const uint32_t node : AllOf(*world))
        JoinTo(world, node, AllOf(*world));
}

// ---- Assertions ----

const Operation &OperationOf(const World &world, int op)
{
    return world.Operations().at(static_cast<size_t>(op));
}

void ExpectReplyCode(World *world, int op, int code, const std::string &rule,
                     const std::string &about)
{
    const Operation &operation = OperationOf(*world, op);

    if (operation.returned != kNever && operation.code == code)
        return;
    RecordExpectation(world, op,
                      code == DYN_OK             ? "ok"
                      : code == DYN_EUNAVAILABLE ? "unavailable"
                                                 : "refused");
    world->Break(rule,
                 DescribeResult(operation) + "; expected " + CodeName(code) +
                     (about.empty() ? "" : ". " + about),
                 {op});
}

void Await(World *world, int op, uint64_t ms)
{
    constexpr uint64_t kDeliveryMs = 20;
    uint64_t waited = 0;

    while (waited < ms && OperationOf(*world, op).returned == kNever) {
        world->Quiet(1);
        waited++;
    }
    world->Quiet(std::min(kDeliveryMs, ms - waited));
}

void ExpectWithin(World *world, uint64_t ms, uint64_t pause_ms,
                  const std::function<Finding()> &check)
{
    uint64_t waited = 0, paused = 0;

    while (waited < ms) {
        const uint64_t writes = world->Writes();
        const uint64_t step = std::min<uint64_t>(50, ms - waited);

        world->Quiet(step);
        waited += step;
        paused = world->Writes() == writes ? paused + step : 0;
        if (paused >= pause_ms && waited < ms) {
            if (check().verdict == Finding::Verdict::Holds)
                return;
            paused = 0;
        }
    }
    world->Expect(check());
}

void ExpectFound(World *world, int op, const std::optional<std::string> &value,
                 const std::string &rule)
{
    const Operation &get = OperationOf(*world, op);
    Operation expected = get;

    expected.values.clear();
    if (value)
        expected.values.push_back(*value);
    if (Succeeded(get) && get.values == expected.values)
        return;
    RecordExpectation(world, op, ExpectedValues(expected.values));
    world->Break(rule,
                 DescribeResult(get) + "; expected " + Outcome(expected) +
                     (value && get.values.size() == 1
                          ? Format(" ({} bytes, expected {})",
                                   get.values[0].size(), value->size())
                          : ""),
                 {op});
}

void ExpectPending(World *world, int op, const std::string &rule,
                   std::optional<int> also)
{
    std::vector<int> ops = {op};

    if (OperationOf(*world, op).returned == kNever)
        return;
    RecordExpectation(world, op, "unanswered");
    if (also)
        ops.push_back(*also);
    world->Break(rule,
                 DescribeResult(OperationOf(*world, op)) +
                     "; expected it to be still pending",
                 ops);
}

void PutNow(World *world, uint32_t node, const std::string &key,
            const std::string &value, uint64_t ms, const std::string &rule)
{
    const int op = world->BeginPut(node, key, value);

    world->Quiet(ms);
    ExpectReplyCode(world, op, DYN_OK, rule);
}

void GetNow(World *world, uint32_t node, const std::string &key,
            const std::optional<std::string> &value, uint64_t ms,
            const std::string &rule)
{
    const int op = world->BeginGet(node, key);

    world->Quiet(ms);
    ExpectFound(world, op, value, rule);
}

void EnableTracing(Trial &t)
{
    if (!t.Tracing())
        t.Trace("");
}

} // namespace judge

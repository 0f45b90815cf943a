#include "lab2-quorum/worlds_model.h"

#include "check/linearizable.h"
#include "harness/trace/reader.h"

#include <algorithm>

namespace judge
{

void AddClients(Trial &t, World *world, const Load &load)
{
    uint64_t number = 0;

    for (int client = 0; client < load.writers + load.readers; client++) {
        std::vector<ClientOperation> operations;
        const uint64_t count = t.Choose(load.operations + 1);

        for (uint64_t i = 0; i < count; i++) {
            ClientOperation next;

            next.is_put = client < load.writers;
            next.key =
                "x" +
                (load.keys > 1 ? std::to_string(t.Choose(load.keys) + 1) : "");
            next.value = next.is_put ? ValueName(number++) : "";
            next.node = static_cast<uint32_t>(t.Choose(world->Nodes().size()));
            next.after_ms = static_cast<uint32_t>(t.Choose(load.pause_ms));
            operations.push_back(next);
        }
        world->Client(operations);
    }
}

static void RunLinearizable(World *world)
{
    world->Run();
    world->Expect(Linearizable(world->Operations()));
    world->Close();
}

void ExpectLinearizable(Trial &t, const Setup &setup, const Load &load)
{
    World world(t, setup);

    AddClients(t, &world, load);
    RunLinearizable(&world);
}

void ExpectLinearizable(
    Trial &t, const Setup &setup,
    const std::vector<std::vector<ClientOperation>> &clients)
{
    World world(t, setup);

    for (const std::vector<ClientOperation> &client : clients)
        world.Client(client);
    RunLinearizable(&world);
}

Setup RegisterOf(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w)
{
    Setup setup;

    setup.program = "register";
    setup.nodes = nodes;
    setup.n = n;
    setup.r = r;
    setup.w = w;
    return setup;
}

Setup MaskingOf(uint32_t n, uint32_t quorum, uint32_t f)
{
    Setup setup = RegisterOf(n, n, quorum, quorum);

    setup.program = "masking";
    setup.f = f;
    return setup;
}

OwnedMessage ReplyTo(const OwnedMessage &request)
{
    return {request.kind == MESSAGE_STORE  ? MESSAGE_STORED
            : request.kind == MESSAGE_READ ? MESSAGE_VALUE
                                           : MESSAGE_VERSION,
            request.operation, request.key, request.version};
}

// ---- Fault injection ----

static int StartStalled(World *world, const Setup &setup, uint32_t coordinator,
                        bool is_put, const std::string &key,
                        const std::string &value,
                        const std::vector<uint32_t> &reached)
{
    const std::vector<uint32_t> others = OthersThan(setup, {coordinator});

    for (const uint32_t node : others)
        world->Pause(node);
    const int op = world->Invoke(coordinator, is_put, key, value);
    // Wait until the coordinator has queried every replica, including any that
    // it contacts only on a retry.
    world->Quiet(2 * setup.retry_ms + 10);
    for (const uint32_t node : others)
        if (std::find(reached.begin(), reached.end(), node) == reached.end())
            world->Cut(coordinator, node);
    for (const uint32_t node : others)
        world->Resume(node);
    world->Quiet(10);
    return op;
}

int StartStalledPut(World *world, const Setup &setup, uint32_t coordinator,
                    const std::string &key, const std::string &value,
                    const std::vector<uint32_t> &reached)
{
    return StartStalled(world, setup, coordinator, true, key, value, reached);
}

int StartStalledGet(World *world, const Setup &setup, uint32_t coordinator,
                    const std::string &key)
{
    return StartStalled(world, setup, coordinator, false, key, "", {});
}

// ---- Checks ----

void ExpectNoForgedCounters(World *world)
{
    for (const TraceEvent &event : ReadTrace(world->Trace().Text()).events)
        if (event.kind == "send" && event.label.value_or("") == "store" &&
            std::stoull(event.version.value_or("0")) >= 1000)
            world->Break(
                "Byzantine nodes cannot make counters grow faster than puts do",
                "node " + std::to_string(event.n.value_or(0)) +
                    " sent a \"store\" with version " + *event.version +
                    " after fewer than 20 puts");
}

} // namespace judge

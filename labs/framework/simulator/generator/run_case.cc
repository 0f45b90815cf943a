// run_case.cc: runs a random case, and checks its history.
#include "consistency/causal.h"
#include "simulator/generator.h"
#include "simulator/monitors/guarantees.h"

#include <algorithm>

namespace judge
{
namespace
{

// Returns the position at which a get first returned the put's value, or
// kNever.
uint64_t FirstRead(const History &history, const Operation &put)
{
    uint64_t first = kNever;

    for (const Operation &get : history)
        if (get.key == put.key && std::ranges::contains(get.values, put.value))
            first = std::min(first, get.returned);
    return first;
}

// With plain vector clocks, a put that timed out can still execute after the
// same client's later puts, and overwrite them (coordinator.h). Returns a
// history in which those later puts have an unknown outcome, so that they may
// be lost.
History ExcuseLatePuts(const History &history)
{
    History excused = history;

    for (const Operation &late : history) {
        const uint64_t read =
            late.is_put && !Succeeded(late) ? FirstRead(history, late) : kNever;

        for (Operation &put : excused)
            if (read != kNever && put.is_put && put.client == late.client &&
                put.key == late.key && late.invoked < put.invoked &&
                put.invoked < read)
                put.code = DYN_EUNAVAILABLE;
    }
    return excused;
}

} // namespace

void RandomCase::Run(World *world) const
{
    if (old_counter > 0)
        world->InjectOldVersion(old_key, old_counter);
    for (const std::vector<ClientOperation> &client : clients)
        world->Client(client);
    world->Administrator(commands);
    world->Run();
}

Finding RandomCase::Check(const History &history, uint64_t converged) const
{
    const program_facts &program = FactsOf(setup.program);
    const bool is_strict = setup.r + setup.w > setup.n && !setup.sloppy &&
                           setup.gossip_ms == 0 && !may_wipe;

    if (program.is_declared || !protocol_has_contexts(program.protocol))
        return CheckGuarantees(NodeOf(setup, 1), history, {});
    return NothingIsLost(
        program.plain_clocks ? ExcuseLatePuts(history) : history,
        {.sees_all_from = is_strict ? 0 : converged, .allows_repeats = true});
}

void ExpectGuarantees(Trial &t, const Preset &preset)
{
    const RandomCase drawn = DrawCase(t, preset);
    World world(t, drawn.setup);

    drawn.Run(&world);
    world.Expect(drawn.Check(world.Operations()));
    world.Close();
}

} // namespace judge

// world_fuzz.cc: a libFuzzer target that uses its input as the choices of a
// simulation. The choices determine the client operations, and either the
// faults or the delivery order.
//
// The reference register must be linearizable in every run. Coverage feedback,
// which includes the register's code, guides the fuzzer to combinations of
// faults that random testing rarely finds.
#include "consistency/linearizable.h"
#include "judge/api/graded_test.h"
#include "judge/cases/schedule_enumerator.h"
#include "judge/support/options.h"
#include "lab2-quorum/register_fixture.h"

#include <cstdio>
#include <cstdlib>

using namespace judge;

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

namespace
{

void RunWorld(Trial &t)
{
    const bool chosen = t.Choose(2) == 1;
    Setup setup = RegisterOf(
        chosen ? 3 : static_cast<uint32_t>(t.Between(3, 5)), 3, 2, 2);
    Load load;

    if (chosen) {
        setup.order = Order::Chosen;
        setup.max_losses = setup.max_crashes = 2;
        load.operations = 2;
    } else {
        setup.faults = DrawFaults(t, Everything());
        load.keys = 2;
    }
    World world(t, setup);
    AddClients(t, &world, load);
    world.Run();
    world.Expect(Linearizable(world.Operations()));
    world.Close();
}

} // namespace

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    Trial t(nullptr, Choices::OfBytes(data, size));

    try {
        RunWorld(t);
    } catch (const Violation &violation) {
        std::fprintf(stderr, "expected: %s\nseen: %s\n",
                     violation.expected.c_str(), violation.seen.c_str());
        std::abort();
    }
    return 0;
}

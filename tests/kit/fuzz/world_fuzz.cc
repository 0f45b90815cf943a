// world_fuzz.cc: a libFuzzer target that uses its input as the choices of a
// simulation. The choices determine the client operations, and either the
// faults or the delivery order.
//
// The reference register must be linearizable in every run. Coverage feedback,
// which includes the register's code, guides the fuzzer to combinations of
// faults that random testing rarely finds.
#include "judge/api/graded_test.h"
#include "judge/cases/schedule_enumerator.h"
#include "judge/support/options.h"
#include "lab2-quorum/register_fixture.h"
#include "simulator/generator.h"

#include <cstdio>
#include <cstdlib>

using namespace judge;

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

namespace
{

void RunWorld(Trial &t)
{
    Preset preset = {.setup = RegisterOf(/*nodes=*/3),
                     .features = kSeveralKeys};

    if (t.Choose(2) == 1) {
        preset.setup.order = Order::Chosen;
        preset.setup.max_losses = preset.setup.max_crashes = 2;
    } else {
        preset.faults = Everything();
        preset.features = kAllFeatures;
    }
    ExpectGuarantees(t, preset);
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

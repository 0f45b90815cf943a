// load_hidden_test.cc: hidden graded tests for load.h.
#include "harness/api/contract_checks.h"
#include "lab5-tail/load_model.h"

namespace judge
{
namespace
{

// ---- Part B ----

GRADED_TEST(Load, KnowsTheLargestNumbers,
            "Times, request counts and connection counts may be as large as "
            "load.h allows.")
{
    const uint64_t begin = (uint64_t{1} << 63) - 1 - 5'000'000'000'000'000;
    const uint64_t many = LOAD_REQUESTS_MAX;
    LoadTwin load(t, {begin, LOAD_US_MAX, many, LOAD_CONNECTIONS_MAX});

    load.Late(begin - 1);
    load.Next();
    load.SendAll(begin);
    for (const uint64_t requests : {many - 1, many})
        load.Late(begin + requests * LOAD_US_MAX);
    // Send enough requests for their offsets from begin_us to exceed 2^32 us.
    for (int i = 0; i < 1300; i++)
        load.Due(begin + many * LOAD_US_MAX);
    load.Answer(1, begin + many * LOAD_US_MAX);
    load.Answer(1299, begin + many * LOAD_US_MAX);
    load.Due(begin + many * LOAD_US_MAX);
    load.Next();
    load.ExpectLatency();
    load.ExpectService();
}

GRADED_TEST(Load, FillsAllConnections,
            "The generator keeps one request in flight on every connection, "
            "but never more.")
{
    const uint32_t connections = 300;
    LoadTwin load(t, {0, 1, 1000, connections});

    load.SendAll(5000);
    load.Late(5000);
    for (uint32_t connection = 0; connection < connections; connection += 7)
        load.Answer(connection, 6000);
    load.Next();
    load.SendAll(6001);
    load.Late(6001);
    load.ExpectLatency();
}

GRADED_TEST(LoadMemory, ChangesNothingWhereThereIsNone,
            "A call that runs out of memory returns DYN_ENOMEM and changes "
            "nothing. A reply that could not be recorded counts as not "
            "received.")
{
    LoadTwin load(t, {0, 100, 10, 2});
    std::optional<StudentLoad> opened;

    ExpectHandlesAllocationFailures(
        t, "load_open",
        [&] {
            return StudentLoad::Open(t, {0, 100, 10, 20}, &opened);
        },
        [] {});
    // The generator that the successful load_open returned must be fully
    // functional.
    t.Expect(opened->Due(0).has_value(), "request 0 is sent at 0 us",
             "nothing to send (DYN_ENOENT)");
    t.ExpectCode(DYN_OK, opened->Answered(0, 50), "load_answered");
    t.Expect(opened->Latency().Count() == 1 && opened->Service().Count() == 1,
             "load_latency and load_service each contain one request",
             "at least one of them has a different count");
    for (uint64_t i = 0; i < 8; i++) {
        const uint64_t sent = 100 * i + 30, now = sent + 2 * i;

        load.Due(sent);
        ExpectHandlesAllocationFailures(
            t, "load_answered", [&] { return load.seen.Answered(0, now); },
            [&] {
                load.ExpectLatency();
                load.ExpectService();
            });
        load.model.Answered(0, now);
    }
    load.ExpectLatency();
    load.ExpectService();
}

} // namespace
} // namespace judge

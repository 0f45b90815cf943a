// load_public_test.cc: public graded tests for load.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "lab5-tail/load_model.h"

namespace judge
{
namespace
{

// ---- Part B ----

// A real caller is always slightly late, and the delays must not accumulate.
GRADED_TEST(Load, FollowsFixedSchedule,
            "Request i is due at begin_us + i * interval_us, no matter how "
            "late the earlier requests were sent.")
{
    CheckedLoad load(t, {/*begin_us=*/1000, /*interval_us=*/100, /*requests=*/6,
                         /*connections=*/8});

    load.Next();
    for (const uint64_t now : {900, 999, 1000, 1099, 1170, 1199, 1205, 1290,
                               1300, 1399, 1400, 1499, 1500, 1600}) {
        load.SendAll(now);
        load.Next();
    }
    // The schedule must also hold after 2^32 us, which is 71 minutes.
    CheckedLoad slow(t, {/*begin_us=*/0, /*interval_us=*/3000000,
                         /*requests=*/1500, /*connections=*/1});
    for (uint64_t request = 0; request < 1440; request++) {
        slow.Due(slow.DueTime(request));
        slow.Answer(/*nth=*/0, slow.DueTime(request));
    }
    slow.Next();
}

GRADED_TEST(Load, DoesNotSkipLateRequests,
            "If no connection is free, a request is sent as soon as one "
            "becomes free. Requests are sent in order, and none is skipped.")
{
    CheckedLoad load(t, {/*begin_us=*/0, /*interval_us=*/100, /*requests=*/7,
                         /*connections=*/2});

    for (const uint64_t now : {0, 100, 200, 300, 400}) {
        load.SendAll(now);
        load.Next();
    }
    load.Answer(/*nth=*/1, /*now_us=*/450);
    load.Next();
    load.SendAll(450);
    load.Answer(/*nth=*/0, /*now_us=*/460);
    load.Answer(/*nth=*/0, /*now_us=*/460);
    load.SendAll(461);
    load.Next();
    load.Answer(/*nth=*/0, /*now_us=*/700);
    load.SendAll(701);
    load.Answer(/*nth=*/0, /*now_us=*/710);
    load.SendAll(711);
    load.Answer(/*nth=*/1, /*now_us=*/720);
    load.Next();
    load.SendAll(5000);
}

GRADED_TEST(Load, CountsOverdueRequests,
            "load_late returns the number of requests that are due but have "
            "not been sent.")
{
    CheckedLoad load(t, {/*begin_us=*/500, /*interval_us=*/100, /*requests=*/5,
                         /*connections=*/1});

    load.Late(0);
    load.Late(499);
    load.Late(500);
    load.SendAll(500);
    for (const uint64_t now : {500, 599, 600, 799, 800})
        load.Late(now);
    load.Answer(/*nth=*/0, /*now_us=*/810);
    load.SendAll(810);
    load.Late(810);
    for (const uint64_t now : {900, 1000, 100000})
        load.Late(now);
}

GRADED_TEST(LoadLatency, MeasuresFromDueTime,
            "A request's latency is measured from its due time, not from the "
            "time at which it was sent.")
{
    CheckedLoad load(t, {/*begin_us=*/0, /*interval_us=*/100, /*requests=*/8,
                         /*connections=*/1});

    load.SendAll(0);
    load.Answer(/*nth=*/0, /*now_us=*/40);
    load.SendAll(130);
    // The store stalls.
    load.Answer(/*nth=*/0, /*now_us=*/950);
    for (uint64_t now = 960; now < 1020; now += 10) {
        load.SendAll(now);
        load.Answer(/*nth=*/0, now + 7);
    }
    load.ExpectLatency();
}

GRADED_TEST(LoadServiceTime, MeasuresFromSendTime,
            "A request's service time is measured from when it was sent, "
            "even if it was sent late. Its latency is measured from its due "
            "time.")
{
    CheckedLoad load(t, {/*begin_us=*/0, /*interval_us=*/100, /*requests=*/5,
                         /*connections=*/2});

    load.SendAll(160);
    load.Answer(/*nth=*/1, /*now_us=*/400);
    load.SendAll(410);
    load.Answer(/*nth=*/0, /*now_us=*/415);
    load.ExpectService();
    load.SendAll(500);
    load.Answer(/*nth=*/0, /*now_us=*/501);
    load.Answer(/*nth=*/0, /*now_us=*/777);
    load.SendAll(790);
    load.Answer(/*nth=*/0, /*now_us=*/1000);
    load.ExpectService();
    load.ExpectLatency();
}

// Simulates a store that serves requests in FIFO order, takes 50 us for each,
// and stalls once.
GRADED_TEST(LoadLatency, AvoidsCoordinatedOmission,
            "Requests keep arriving while a store stalls. This store takes "
            "50 us per request and stalls from 40,000 to 50,000 us, a tenth "
            "of the run. A fifth of all requests are delayed, including "
            "those that arrive while it catches up.")
{
    const load_config config = {0, 100, 1000, 4};
    CheckedLoad load(t, config);
    uint64_t done_us = 0; // when the store finishes its current request

    for (uint64_t now = 0; now < 150000; now += 50) {
        if (load.InFlight() > 0 && now >= done_us) {
            load.Answer(/*nth=*/0, now);
            done_us = now + 50;
        }
        if (now == 40000)
            done_us = 50000;
        if (load.Due(now) && load.InFlight() == 1 && now >= done_us)
            done_us = now + 50;
    }
    load.ExpectLatency();
    load.ExpectService();
}

GRADED_PROPERTY(Load, RandomOperations, 40,
                "For any sequence of calls, requests are sent in order, as "
                "soon as they are due and a connection is free. Every "
                "request that gets a reply is measured.")
{
    const uint32_t connections = static_cast<uint32_t>(t.Between(1, 4));
    const uint64_t requests = t.Between(1, 20);
    // With a short interval, calls often fall exactly on a due time.
    const uint64_t interval = t.Between(1, t.Choose(2) == 0 ? 100 : 3);
    CheckedLoad load(t, {/*begin_us=*/2 * interval + t.Choose(1000),
                         /*interval_us=*/interval, requests, connections});
    uint64_t now = load.DueTime(0) - t.Choose(2 * interval);
    const auto answer = [&] {
        if (load.InFlight() > 0)
            load.Answer(t.Choose(load.InFlight()), now);
    };
    const auto wait = [&] { now += t.Choose(4 * interval); };

    RunRandomSteps(t, 100,
                   {answer, answer, wait, wait, [&] { load.Due(now); },
                    [&] { load.SendAll(now); }, [&] { load.Late(now); },
                    [&] { load.Next(); }});
    load.Next();
    load.ExpectLatency();
    load.ExpectService();
}

GRADED_TEST(LoadInput, RejectsInvalidArguments,
            "NULL pointers, out-of-range settings and invalid connections "
            "are rejected with DYN_EINVAL, and a reply on an idle connection "
            "with DYN_ENOENT. A rejected call changes nothing.")
{
    const uint64_t late = uint64_t{1} << 63;

    for (const load_config &config :
         {load_config{late, 1, 1, 1}, load_config{0, 0, 1, 1},
          load_config{0, LOAD_US_MAX + 1, 1, 1}, load_config{0, 1, 0, 1},
          load_config{0, 1, LOAD_REQUESTS_MAX + 1, 1}, load_config{0, 1, 1, 0},
          load_config{0, 1, 1, LOAD_CONNECTIONS_MAX + 1}})
        t.ExpectCode(DYN_EINVAL, StudentLoad::Open(t, config), "load_open");
    CheckedLoad load(t, {/*begin_us=*/0, /*interval_us=*/100, /*requests=*/3,
                         /*connections=*/2});
    load.SendAll(0);
    for (const uint32_t connection : {2u, UINT32_MAX})
        t.ExpectCode(DYN_EINVAL, load.seen.Answered(connection, 10),
                     "load_answered");
    load.Answer(/*nth=*/0, /*now_us=*/30);
    for (const uint32_t connection : {0, 1})
        t.ExpectCode(DYN_ENOENT, load.seen.Answered(connection, 40),
                     "load_answered on an idle connection");
    load.SendAll(250);
    load.ExpectLatency();
    load.ExpectService();
    ExpectLoadNullsRefused(t);
}

} // namespace
} // namespace judge

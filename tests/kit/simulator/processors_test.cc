// processors_test.cc: tests handlers and syncs that take time.
#include "kit/simulator/toy_world.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

constexpr uint32_t kHandlerUs = 300, kSyncUs = 2000;

// Runs `steps` on two nodes that have finished opening, and returns the trace.
Trace TraceOfBusyNodes(const std::function<void(World &)> &steps)
{
    return TraceOf(Choices(1), [&](Trial &t) {
        auto setup = ScriptedSetup(2);

        setup.handler_us = kHandlerUs;
        setup.sync_us = kSyncUs;
        World world(t, setup);

        world.Quiet(10);
        steps(world);
        world.Quiet(2000);
        world.Close();
    });
}

std::vector<uint64_t> TimesOf(const std::vector<TraceEvent> &events)
{
    std::vector<uint64_t> times;

    for (const TraceEvent &event : events)
        times.push_back(event.time_us);
    return times;
}

TEST(Processor, HandlesOneEventAtATimeInOrder)
{
    const Trace trace = TraceOfBusyNodes([](World &world) {
        world.Invoke(0, true, "x", "send 2 {note a}; send 2 {note b}");
        world.Invoke(0, true, "x", "send 2 {note c}");
    });

    EXPECT_EQ(TimesOf(OfKind(trace, "request", 1)),
              (std::vector<uint64_t>{10000, 10300}));
    EXPECT_EQ(TimesOf(OfKind(trace, "recv", 2)),
              (std::vector<uint64_t>{11300, 11600, 11900}));
    EXPECT_EQ(Notes(trace, 2), (std::vector<std::string>{"a", "b", "c"}));
}

TEST(Processor, DelaysOnlyTheMessagesAfterASync)
{
    const Trace trace = TraceOfBusyNodes([](World &world) {
        world.Invoke(0, true, "x", "send 2 {}; put k v; send 2 {}");
        EXPECT_EQ(world.LoadOf(0).work_us, 2 * kHandlerUs + kSyncUs);
    });

    EXPECT_EQ(TimesOf(OfKind(trace, "recv", 2)),
              (std::vector<uint64_t>{11300, 11300 + kSyncUs}));
}

TEST(Processor, IsSlowedDownByASlowFault)
{
    const Trace trace = TraceOfBusyNodes([](World &world) {
        world.Slow(0, 10);
        world.Invoke(0, true, "x", "reply");
        world.Invoke(0, true, "x", "reply");
    });

    EXPECT_EQ(TimesOf(OfKind(trace, "request", 1)),
              (std::vector<uint64_t>{10000, 10000 + 10 * kHandlerUs}));
}

TEST(Processor, KeepsItsQueueDuringAPause)
{
    const Trace trace = TraceOfBusyNodes([](World &world) {
        world.Invoke(0, true, "x", "note first");
        world.Invoke(0, true, "x", "note second");
        world.Pause(0);
        world.Invoke(0, true, "x", "note third");
        world.Quiet(100);
        world.Resume(0);
    });

    EXPECT_EQ(Notes(trace, 1),
              (std::vector<std::string>{"first", "queued for 100 ms", "second",
                                        "third"}));
}

TEST(Processor, LosesItsQueueInACrash)
{
    const Trace trace = TraceOfBusyNodes([](World &world) {
        world.Invoke(0, true, "x", "times 5 {send 2 {note got}}");
        while (world.RunNext(11700))
            continue;
        world.Crash(1);
        world.Restart(1);
    });

    EXPECT_EQ(Notes(trace, 2).size(), 2u);
    EXPECT_EQ(OfKind(trace, "lose").size(), 3u);
}

TEST(Processor, RefusesRequestsIfItsQueueIsFull)
{
    const Trace trace = TraceOfBusyNodes([](World &world) {
        for (int i = 0; i < 2011; i++)
            world.Invoke(0, true, "x", "reply");
        EXPECT_EQ(world.LoadOf(0).queued, 2000u);
    });

    EXPECT_EQ(OfKind(trace, "abandon").size(), 10u);
    EXPECT_EQ(OfKind(trace, "return").size(), 2001u);
}

} // namespace
} // namespace judge

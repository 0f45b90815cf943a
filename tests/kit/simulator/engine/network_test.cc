// Unit tests of the simulated network, without any nodes.
#include "simulator/engine/network.h"

#include <gtest/gtest.h>

namespace judge::engine
{
namespace
{

// The number and arrival time of each message, in the order of their arrival.
using Arrivals = std::vector<std::pair<uint64_t, uint64_t>>;

// A network of three nodes.
struct BareNetwork {
    explicit BareNetwork(const Faults &rates = {},
                         const std::vector<uint64_t> &choices = {})
        : t(nullptr, Choices(choices)),
          faults(t, rates, queue, observers.Trace())
    {
    }

    uint64_t Send(uint32_t from, uint32_t to, uint32_t slowdown = 1)
    {
        const uint64_t number = network.NewNumber();

        network.Transmit({from, to, "payload", number}, {queue.Now(), 0},
                         slowdown);
        return number;
    }

    // Runs all events, as the event loop would.
    Arrivals Drain()
    {
        Arrivals arrivals;

        while (!queue.Scheduled().empty()) {
            const Event event = queue.PopEarliest();

            if (network.HoldBack(event) || network.Find(event.id) == nullptr)
                continue;
            EXPECT_EQ(network.Receive(event.id).bytes, "payload");
            arrivals.emplace_back(event.id, event.time);
        }
        return arrivals;
    }

    Trial t;
    Setup setup;
    EventQueue queue{setup};
    Observers observers{t, queue};
    FaultSchedule faults;
    Network network{t, setup, queue, faults, observers};
};

Faults FaultsOfScript(const std::string &text)
{
    Faults faults;

    faults.script = std::make_shared<Nemesis>(ParseNemesis(text, "test"));
    return faults;
}

TEST(EngineNetwork, ASlowdownMultipliesTheLatency)
{
    BareNetwork bare;

    bare.Send(0, 1, /*slowdown=*/10);
    bare.Send(0, 1);
    EXPECT_EQ(bare.Drain(), (Arrivals{{2, 1000}, {1, 10000}}));
    EXPECT_TRUE(bare.network.Messages().empty());
}

TEST(EngineNetwork, ACutDropsLaterMessagesInOneDirection)
{
    BareNetwork bare;

    bare.Send(0, 1);
    bare.network.SetCut(0, 1, true);
    bare.Send(0, 1);
    bare.Send(1, 0);
    bare.network.SetCut(0, 1, false);
    bare.Send(0, 1);
    EXPECT_EQ(bare.Drain(), (Arrivals{{1, 1000}, {3, 1000}, {4, 1000}}));
}

TEST(EngineNetwork, IsolatingANodeCutsBothDirectionsAndSchedulesTheEnd)
{
    BareNetwork bare;

    bare.network.IsolateUntil(1, 5000);
    EXPECT_TRUE(bare.network.IsCut(1, 2) && bare.network.IsCut(2, 1));
    EXPECT_FALSE(bare.network.IsCut(0, 2));
    const Event end = bare.queue.PopEarliest();
    EXPECT_EQ(end.kind, EventKind::EndCut);
    EXPECT_EQ(end.time, 5000u);
    EXPECT_EQ(bare.network.LinksOf(end.id).size(), 4u);
}

TEST(EngineNetwork, NeverLosesOrDelaysAMessageToTheSender)
{
    Faults rates;
    rates.loss = 1000;
    BareNetwork bare(rates);

    bare.Send(0, 1);
    bare.Send(0, 0);
    EXPECT_EQ(bare.Drain(), (Arrivals{{2, 0}}));
}

TEST(EngineNetwork, TheChoicesSelectTheFaults)
{
    Faults rates;
    rates.loss = rates.copy = rates.late = 100;
    // The first message has no fault, the second is lost, the third is
    // duplicated 300 us later, and the fourth is delayed by 1 + 499 us.
    BareNetwork bare(rates, {0, 999, 899, 300, 799, 499});

    for (int i = 0; i < 4; i++)
        bare.Send(0, 1);
    EXPECT_EQ(bare.network.Find(4)->original, 3u);
    EXPECT_EQ(bare.Drain(),
              (Arrivals{{1, 1000}, {3, 1000}, {4, 1300}, {5, 1500}}));
}

TEST(EngineNetwork, AScriptSelectsMessagesByNumber)
{
    BareNetwork bare(FaultsOfScript("lose message 1\ndelay message 3 by 7\n"));

    for (int i = 0; i < 3; i++)
        bare.Send(0, 1);
    EXPECT_EQ(bare.Drain(), (Arrivals{{2, 1000}, {3, 8000}}));
}

TEST(EngineNetwork, TheHealingPhaseEndsMessageFaults)
{
    Faults rates;
    rates.loss = 1000;
    BareNetwork bare(rates);

    bare.Send(0, 1);
    bare.faults.BeginHealingPhase();
    bare.Send(0, 1);
    EXPECT_EQ(bare.Drain(), (Arrivals{{2, 1000}}));
}

TEST(EngineNetwork, AHeldNetworkKeepsMessagesBetweenNodesInFlight)
{
    BareNetwork bare;

    bare.network.SetHeld(true);
    bare.Send(0, 1);
    bare.Send(0, 0);
    bare.Send(0, 2);
    EXPECT_EQ(bare.Drain(), (Arrivals{{2, 0}}));
    EXPECT_TRUE(bare.network.Unschedule(3));
    bare.network.SetHeld(false);
    EXPECT_EQ(bare.Drain(), (Arrivals{{1, 1000}}));
}

TEST(EngineNetwork, ALostMessageCanNoLongerBeChosen)
{
    BareNetwork bare;

    bare.setup.order = Order::Chosen;
    bare.Send(0, 1);
    const uint64_t kept = bare.Send(1, 0);
    bare.Send(0, 2);
    bare.network.LoseAllFrom(0, "wipe");
    ASSERT_EQ(bare.queue.Ready().size(), 1u);
    EXPECT_EQ(bare.queue.Ready().front().id, kept);
}

// Otherwise the enumerator would not recognize equivalent schedules.
TEST(EngineNetwork, StableIdsIgnoreTheOrderOfDifferentSenders)
{
    BareNetwork first, second;

    first.Send(0, 2);
    first.Send(1, 2);
    second.Send(1, 2);
    second.Send(0, 2);
    EXPECT_EQ(first.network.Find(1)->stable_id,
              second.network.Find(2)->stable_id);
    EXPECT_NE(first.network.Find(1)->stable_id,
              first.network.Find(2)->stable_id);
}

TEST(EngineNetwork, AFloodFailsTheTest)
{
    BareNetwork bare;

    for (int i = 0; i < 50 * 1000; i++)
        bare.Send(0, 1);
    EXPECT_THROW(bare.Send(0, 1), Violation);
}

} // namespace
} // namespace judge::engine

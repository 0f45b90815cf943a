// figures_gossip.cc: measures how long a join takes to reach all nodes.
#include "lab4-failure/figures_measure.h"
#include "lab4-failure/gossip_fixture.h"

#include <stdexcept>

extern "C" {
#include "wire/wire.h"
}

namespace judge
{

const uint64_t kSamplesPerRound = 10;

namespace
{

constexpr uint32_t kGossipMs = 1000; // as in the paper

uint64_t CountInformed(const World &world, uint32_t nodes,
                       const std::string &view)
{
    uint64_t informed = 0;

    for (const uint32_t node : NodeRange(1, nodes)) {
        const Entries &stored = world.Stored(node);
        const auto at = stored.find(ViewStoreKey());

        informed += at != stored.end() && at->second == view;
    }
    return informed;
}

} // namespace

GossipRun MeasureGossip(uint32_t nodes, uint64_t seed)
{
    Setup setup = GossipStoreOf(nodes, /*first=*/nodes - 1);
    Trial trial(nullptr, Choices(seed));
    GossipRun gossip;

    setup.gossip_ms = kGossipMs;
    setup.sync_ms = 0;
    // Keep traffic other than gossip to a minimum.
    setup.handoff_ms = setup.retry_ms = 20 * kGossipMs;
    setup.give_up_ms = 40 * kGossipMs;
    // Every node builds its own ring, so keep the rings small.
    setup.ring.tokens = 1;
    setup.event_limit = 20 * 1000 * 1000;
    setup.on_send = [&](uint32_t from, uint32_t to, std::string_view bytes) {
        struct message message;

        if (from != to && message_decode(&message, Slice(bytes)) == DYN_OK &&
            (message.kind == MESSAGE_ASK_VIEW || message.kind == MESSAGE_VIEW))
            gossip.bytes += bytes.size();
    };
    World world(trial, setup);
    const uint32_t receiver = DrawNode(trial, 1, setup.first);

    world.Quiet(kGossipMs + 50); // just after a round
    if (world.AdminJoin(receiver, nodes) != DYN_OK)
        throw std::runtime_error("a node did not accept a join command");
    const Entries stored = world.Stored(receiver);
    const auto view = stored.find(ViewStoreKey());
    if (view == stored.end())
        throw std::runtime_error(
            "a node replied DYN_OK to a join but did not store its view");
    gossip.nodes = nodes;
    gossip.bytes = 0;
    gossip.informed.push_back(CountInformed(world, nodes, view->second));
    for (uint64_t sample = 0; gossip.informed.back() < nodes; sample++) {
        if (sample == kSamplesPerRound * MaxGossipRounds(nodes))
            throw std::runtime_error(Format("in a cluster of {} nodes, only {} "
                                            "knew about a join after {} rounds",
                                            nodes, gossip.informed.back(),
                                            MaxGossipRounds(nodes)));
        world.Quiet(kGossipMs / kSamplesPerRound);
        gossip.informed.push_back(CountInformed(world, nodes, view->second));
    }
    world.Close();
    return gossip;
}

} // namespace judge

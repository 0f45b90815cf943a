// world_events.cc: the event loop, which picks the next event and advances
// virtual time.
#include "harness/world/world_state.h"

#include <algorithm>
#include <cassert>

namespace judge
{

void World::State::Handle(const Event &event)
{
    assert(event.node < nodes.size());
    switch (event.what) {
    case What::Deliver:
        Deliver(event);
        break;
    case What::Fire:
        Fire(event);
        break;
    case What::Next:
        Next(static_cast<int>(event.id));
        break;
    case What::FaultTick:
        FaultTick();
        break;
    case What::Restart:
        if (nodes[event.node].host == nullptr &&
            nodes[event.node].life == event.life)
            Start(event.node);
        break;
    case What::Mend:
        MendCut(event.id);
        break;
    case What::Resume:
        ResumeNow(event.node);
        break;
    case What::Room:
        SetFull(event.node, false);
        break;
    case What::Command:
        SayNextCommand(event.id);
        break;
    }
}

void World::State::Fire(const Event &event)
{
    Node &it = nodes[event.node];
    const auto found = it.timers.find(event.id);

    assert(event.life <= it.life);
    if (it.host == nullptr || it.life != event.life || found == it.timers.end())
        return;
    if (it.paused) {
        it.parked.push_back(event);
        return;
    }
    const SetTimer timer = found->second;
    it.timers.erase(found);
    Happened(event.node, event.what, event.id, it.depth + 1);
    Log("fire", event.node)
        .Number("timer", event.id)
        .Signed("kind", timer.kind)
        .Number("arg", timer.arg);
    Effects effects;
    events++;
    Guarded(event.node, [&] {
        effects = it.host->Timer(ClockMs(event.node), event.id, timer.kind,
                                 timer.arg);
    });
    Apply(event.node, effects);
}

bool World::State::Step(uint64_t until)
{
    assert(now >= moment); // simulated time never goes backwards
    assert(setup.order == Order::Chosen || ready.empty());
    if (events > setup.events_most)
        Fail("a few operations end after a few thousand events",
             "after " + std::to_string(setup.events_most) +
                 " events there is still no end: nodes send messages or "
                 "set timers without need, for ever");
    if (now != moment) {
        moment = now;
        before_moment = events;
    }
    if (setup.order != Order::Chosen &&
        events - before_moment > setup.events_most / 20)
        Fail("time passes between one thing and the next",
             std::to_string(setup.events_most / 20) +
                 " events have happened at one moment, and there are more: "
                 "nodes set timers for 0 ms, or send messages to themselves, "
                 "for ever");
    if (trace.Next() > 4 * setup.events_most ||
        trace.Text().size() > kTraceMost)
        Fail("a handler does a few things",
             "in " + std::to_string(events) + " events nodes did " +
                 std::to_string(trace.Next()) + " things");
    if (setup.order == Order::Chosen && !ready.empty()) {
        StepChosen();
        return true;
    }
    if (Struck(until))
        return true;
    if (queue.empty() || queue.top().time > until)
        return false;
    const Event event = queue.top();
    queue.pop();
    now = std::max(now, event.time);
    if (event.what != What::FaultTick) {
        things_before = things_at == now ? things_before : things;
        things_at = now;
        things++;
    }
    Handle(event);
    return true;
}

void World::State::StepChosen()
{
    const size_t count = ready.size();
    const bool may_lose = !calm && losses < setup.losses_most;
    const bool may_crash = !calm && crashes < setup.crashes_most;
    const bool may_cut = !calm && cut_offs < setup.cuts_most;
    const uint64_t options = count + (may_lose ? count : 0) +
                             (may_crash ? nodes.size() : 0) +
                             (may_cut ? nodes.size() : 0);
    uint64_t pick = calm ? t.Choose(options) : t.Turn(options, StateNow());

    assert(count > 0 && pick < options);
    assert(losses <= setup.losses_most && crashes <= setup.crashes_most);
    shown = Shown() + 1;
    if (pick < count) {
        const auto chosen = ready.begin() + static_cast<std::ptrdiff_t>(pick);
        const Event event = *chosen;
        const std::vector<Event> overtaken(ready.begin(), chosen);

        ready.erase(ready.begin(), chosen + 1);
        for (Event late : overtaken) {
            late.depth += kLateDepth;
            MakeReady(late);
        }
        Handle(event);
        return;
    }
    pick -= count;
    if (may_lose && pick < count) {
        const Event event = ready[pick];

        assert(event.what != What::Deliver || in_flight.count(event.id) == 1);
        if (event.what == What::Deliver &&
            in_flight[event.id].from != in_flight[event.id].to) {
            losses++;
            ready.erase(ready.begin() + static_cast<std::ptrdiff_t>(pick));
            Lose(event, "loss");
        }
        return;
    }
    pick -= may_lose ? count : 0;
    if (may_crash && pick < nodes.size()) {
        if (nodes[pick].host != nullptr) {
            crashes++;
            CrashNow(static_cast<uint32_t>(pick));
            At(now + 20 * kMs, What::Restart, static_cast<uint32_t>(pick), 0,
               nodes[pick].life);
        }
        return;
    }
    pick -= may_crash ? nodes.size() : 0;
    assert(may_cut && pick < nodes.size());
    cut_offs++;
    CutOff(static_cast<uint32_t>(pick), now + 20 * kMs);
}

uint64_t World::State::NameOf(const Event &event) const
{
    // Client events have the lowest IDs, so they sort before messages.
    return event.what == What::Deliver ? in_flight.at(event.id).name : event.id;
}

void World::State::MakeReady(const Event &event)
{
    const auto at = std::upper_bound(ready.begin(), ready.end(), event,
                                     [this](const Event &a, const Event &b) {
                                         return std::pair(a.depth, NameOf(a)) <
                                                std::pair(b.depth, NameOf(b));
                                     });

    assert(setup.order == Order::Chosen);
    assert(event.what == What::Deliver || event.what == What::Next);
    ready.insert(at, event);
}

void World::State::Happened(uint32_t node, What what, uint64_t name,
                            uint64_t depth)
{
    Node &it = nodes[node];

    last_moment = t.NextMoment();
    it.past = MixSeed(it.past, MixSeed(static_cast<uint64_t>(what), name));
    it.depth = std::max(it.depth + 1, depth);
}

uint64_t World::State::StateNow() const
{
    uint64_t state = MixSeed(MixSeed(seen, lost), now);

    for (const Node &node : nodes)
        state = MixSeed(state, node.past);
    for (const Event &event : ready)
        state = MixSeed(state, MixSeed(NameOf(event), event.depth));
    if (setup.cuts_most > 0)
        for (const bool is_cut : cut)
            state = MixSeed(state, is_cut ? 2 : 1);
    return MixSeed(state, cut_offs);
}

} // namespace judge

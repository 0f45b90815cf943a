// step_control.cc: implements single-stepping (step_control.h).
#include "simulator/step_control.h"

#include "scenario/message_pattern.h"
#include "simulator/engine/simulation.h"
#include "trace/reader.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>
#include <utility>

namespace judge
{

void StepControl::SetHeld(bool held)
{
    simulation_.network.SetHeld(held);
}

bool StepControl::IsHeld() const
{
    return simulation_.network.IsHeld();
}

bool StepControl::IsCut(node_id from, node_id to) const
{
    return simulation_.network.IsCut(from - 1, to - 1);
}

bool StepControl::IsByzantine(node_id node) const
{
    return simulation_.nodes[node - 1].lie != ByzantineMode::None;
}

std::vector<WaitingMessage> StepControl::Messages() const
{
    std::vector<const engine::InFlight *> sorted;
    std::map<std::tuple<std::string, node_id, node_id>, size_t> counts;
    std::vector<WaitingMessage> messages;

    for (const auto &[number, sent] : simulation_.network.Messages())
        sorted.push_back(&sent);
    std::ranges::sort(sorted, [](const auto *a, const auto *b) {
        return a->IsOlderThan(*b);
    });
    for (const auto *sent : sorted) {
        const message decoded = sent->Decoded();
        const std::string kind = KindWord(decoded.kind);
        const node_id from = sent->from + 1, to = sent->to + 1;
        const size_t position = ++counts[{kind, from, to}];
        char numbers[MESSAGE_NUMBERS_SIZE];

        message_numbers(&decoded, numbers);
        messages.push_back(
            {sent->number, from, to, kind, std::string(View(decoded.key)),
             MessageDescription(position, kind, from, to), numbers});
    }
    return messages;
}

void StepControl::Deliver(uint64_t number)
{
    if (const auto event = simulation_.network.Unschedule(number))
        simulation_.nodes.Deliver(*event);
}

void StepControl::Drop(uint64_t number)
{
    simulation_.network.Lose(number, "loss");
}

void StepControl::Duplicate(uint64_t number)
{
    simulation_.nodes.CheckMemoryLimit(
        simulation_.network.Find(number)->bytes.size());
    simulation_.network.Duplicate(number);
}

void StepControl::Postpone(uint64_t number, uint64_t us)
{
    if (auto event = simulation_.network.Unschedule(number)) {
        event->time = simulation_.queue.Now() + us;
        simulation_.queue.PutBack(*event);
        simulation_.network.ExtendMessageFaults(event->time);
    }
}

std::optional<WaitingTimer> StepControl::NextTimer(node_id node) const
{
    const engine::Event *next = nullptr;

    // Event's ordering is reversed for the heap, so the maximum is the
    // earliest.
    for (const auto &event : simulation_.queue.Scheduled())
        if (event.node == node - 1 && simulation_.nodes.IsLiveTimer(event) &&
            (next == nullptr || *next < event))
            next = &event;
    if (next == nullptr)
        return std::nullopt;
    return WaitingTimer{next->id, next->time,
                        simulation_.nodes[node - 1].timers.at(next->id).kind};
}

void StepControl::FireNextTimer(node_id node)
{
    // An earlier event may cancel the timer or set another one.
    while (const auto timer = NextTimer(node)) {
        if (timer->due_us > simulation_.queue.Now() &&
            simulation_.Step(timer->due_us - 1))
            continue;
        simulation_.AdvanceTo(timer->due_us);
        simulation_.nodes.Fire(
            *simulation_.queue.Remove([&](const engine::Event &event) {
                return event.node == node - 1 && event.id == timer->id &&
                       simulation_.nodes.IsLiveTimer(event);
            }));
        return;
    }
}

void StepControl::RunUntil(uint64_t time_us)
{
    const bool held = simulation_.network.IsHeld();

    if (time_us <= simulation_.queue.Now())
        return;
    SetHeld(false);
    while (simulation_.Step(time_us - 1))
        continue;
    simulation_.AdvanceTo(time_us);
    SetHeld(held);
}

void StepControl::Finish(int op, uint64_t deadline_us)
{
    // Once time has advanced, all messages from this number on are delivered.
    uint64_t all_from = kNever;

    while (simulation_.clients.IsPending(op)) {
        uint64_t next = kNever;

        simulation_.CheckEventLimits();
        for (const auto &[number, sent] : simulation_.network.Messages())
            if ((sent.cause == op || number >= all_from) &&
                !simulation_.nodes[sent.to].paused)
                next = std::min(next, number);
        if (next != kNever) {
            Deliver(next);
            continue;
        }
        all_from = std::min(all_from, simulation_.network.NextNumber());
        if (!simulation_.Step(deadline_us)) {
            simulation_.AdvanceTo(deadline_us);
            return;
        }
    }
}

void StepControl::Mark(const ViolationEvent &violation)
{
    simulation_.observers.Mark(violation.rule, violation.text, violation.ops,
                               {}, {}, violation.at);
}

void StepControl::ExpectRepaired(Finding finding, node_id node)
{
    const std::optional<uint32_t> index =
        engine::IndexOf(simulation_.setup, node);

    if (index) {
        const engine::Node &stale = simulation_.nodes[*index];
        const auto cut_at = simulation_.network.LastCutTo(*index);
        const std::string name = ". " + NodeName(node);

        if (stale.wiped_at)
            finding.text += name + (stale.disk.Number() > 2 ? " last" : "") +
                            " lost its disk at " + At(*stale.wiped_at);
        else if (stale.crashed_at > cut_at)
            finding.text += name + " last crashed at " + At(*stale.crashed_at);
        else if (cut_at)
            finding.text += name + " last lost a link at " + At(*cut_at);
    }
    simulation_.Expect(finding, index);
}

} // namespace judge

// step_control.cc: implements single-stepping (step_control.h).
#include "simulator/step_control.h"
#include "scenario/message_pattern.h"
#include "simulator/engine/simulation.h"
#include "trace/reader.h"

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

// Decodes a message, which points into `bytes`. Returns a zeroed message if the
// input is malformed.
message DecodeOrEmpty(const std::string &bytes)
{
    message decoded = {};

    return message_decode(&decoded, Slice(bytes)) == DYN_OK ? decoded
                                                            : message{};
}

} // namespace

std::string World::State::DescriptionOf(uint64_t number) const
{
    const InFlight &sent = in_flight.at(number);
    const message_kind kind = DecodeOrEmpty(sent.bytes).kind;
    size_t position = 1;

    for (const auto &[other_number, other] : in_flight)
        position += other.from == sent.from && other.to == sent.to &&
                    other.IsOlderThan(sent) &&
                    DecodeOrEmpty(other.bytes).kind == kind;
    return MessageDescription(position, KindWord(kind), ids[sent.from],
                              ids[sent.to]);
}

void World::State::RecordMessageStep(StepRecorder::Kind kind, const char *verb,
                                     uint64_t number)
{
    if (recorder)
        recorder->Add(kind, verb + (" " + DescriptionOf(number)));
}

void World::State::RecordNodeStep(StepRecorder::Kind kind, const char *verb,
                                  uint32_t node, const std::string &rest)
{
    if (recorder)
        recorder->Add(kind, verb + (" " + std::to_string(ids[node])) + rest);
}

bool World::State::HoldBack(const Event &event)
{
    if (!held || event.kind != EventKind::Deliver)
        return false;
    const auto found = in_flight.find(event.id);
    if (found == in_flight.end() || found->second.from == found->second.to)
        return false;
    overdue.push_back(event);
    return true;
}

std::optional<World::State::Event>
World::State::Unschedule(EventKind kind, uint32_t node, uint64_t id)
{
    const auto matches = [&](const Event &event) {
        return event.kind == kind && event.node == node && event.id == id &&
               (kind != EventKind::Fire || IsLiveTimer(event));
    };

    for (std::vector<Event> *events : {&overdue, &queue.Heap()}) {
        const auto found =
            std::find_if(events->begin(), events->end(), matches);

        if (found == events->end())
            continue;
        const Event event = *found;
        events->erase(found);
        std::make_heap(queue.Heap().begin(), queue.Heap().end());
        return event;
    }
    return std::nullopt;
}

void StepControl::SetHeld(bool held)
{
    state_.held = held;
    if (!held)
        for (const auto &event : std::exchange(state_.overdue, {}))
            state_.queue.push(event);
}

bool StepControl::IsHeld() const
{
    return state_.held;
}

bool StepControl::IsCut(node_id from, node_id to) const
{
    return state_.cut[(from - 1) * state_.nodes.size() + to - 1];
}

bool StepControl::IsByzantine(node_id node) const
{
    return state_.nodes[node - 1].lie != ByzantineMode::None;
}

std::vector<WaitingMessage> StepControl::Messages() const
{
    std::vector<const World::State::InFlight *> sorted;
    std::map<std::tuple<std::string, node_id, node_id>, size_t> counts;
    std::vector<WaitingMessage> messages;

    for (const auto &[number, sent] : state_.in_flight)
        sorted.push_back(&sent);
    std::sort(sorted.begin(), sorted.end(),
              [](const auto *a, const auto *b) { return a->IsOlderThan(*b); });
    for (const auto *sent : sorted) {
        const message decoded = DecodeOrEmpty(sent->bytes);
        const std::string kind = KindWord(decoded.kind);
        const node_id from = sent->from + 1, to = sent->to + 1;
        const size_t position = ++counts[{kind, from, to}];

        messages.push_back({sent->number, from, to, kind,
                            std::string(View(decoded.key)),
                            MessageDescription(position, kind, from, to)});
    }
    return messages;
}

void StepControl::Deliver(uint64_t number)
{
    if (const auto event =
            state_.Unschedule(World::State::EventKind::Deliver,
                              state_.in_flight.at(number).to, number))
        state_.Deliver(*event);
}

void StepControl::Drop(uint64_t number)
{
    state_.Lose({state_.now, 0, World::State::EventKind::Deliver, 0, number, 0},
                "loss");
}

void StepControl::Duplicate(uint64_t number)
{
    const World::State::InFlight sent = state_.in_flight.at(number);
    const uint64_t copy = state_.next_message++;

    state_.CheckNetworkLimit();
    state_.CheckMemoryLimit(sent.bytes.size());
    state_.Log("copy").Number("m", copy).Number("of", number);
    state_.cause = sent.cause;
    state_.PutInFlight(sent.from, sent.to, sent.bytes, copy,
                       state_.now + World::State::kLatencyUs, 0);
    state_.in_flight.at(copy).original = sent.original;
}

void StepControl::Postpone(uint64_t number, uint64_t us)
{
    if (auto event =
            state_.Unschedule(World::State::EventKind::Deliver,
                              state_.in_flight.at(number).to, number)) {
        event->time = state_.now + us;
        state_.queue.push(*event);
    }
}

std::optional<WaitingTimer> StepControl::NextTimer(node_id node) const
{
    const World::State::Event *next = nullptr;

    // Event's ordering is reversed for the heap, so the maximum is the
    // earliest.
    for (const auto &event : state_.queue.Heap())
        if (event.node == node - 1 && state_.IsLiveTimer(event) &&
            (next == nullptr || *next < event))
            next = &event;
    if (next == nullptr)
        return std::nullopt;
    return WaitingTimer{next->id, next->time,
                        state_.nodes[node - 1].timers.at(next->id).kind};
}

void StepControl::FireNextTimer(node_id node)
{
    // An earlier event may cancel the timer or set another one.
    while (const auto timer = NextTimer(node)) {
        if (timer->due_us > state_.now && state_.Step(timer->due_us - 1))
            continue;
        state_.AdvanceTo(timer->due_us);
        state_.Fire(*state_.Unschedule(World::State::EventKind::Fire, node - 1,
                                       timer->id));
        return;
    }
}

void StepControl::RunUntil(uint64_t time_us)
{
    const bool held = state_.held;

    if (time_us <= state_.now)
        return;
    SetHeld(false);
    while (state_.Step(time_us - 1))
        continue;
    state_.AdvanceTo(time_us);
    SetHeld(held);
}

void StepControl::Finish(int op, uint64_t deadline_us)
{
    // Once time has advanced, all messages from this number on are delivered.
    uint64_t all_from = kNever;

    while (state_.Pending(op)) {
        uint64_t next = kNever;

        state_.CheckEventLimits();
        for (const auto &[number, sent] : state_.in_flight)
            if ((sent.cause == op || number >= all_from) &&
                !state_.nodes[sent.to].paused)
                next = std::min(next, number);
        if (next != kNever) {
            Deliver(next);
            continue;
        }
        all_from = std::min(all_from, state_.next_message);
        if (!state_.Step(deadline_us)) {
            state_.AdvanceTo(deadline_us);
            return;
        }
    }
}

void StepControl::Mark(const ViolationEvent &violation)
{
    state_.Mark(violation.rule, violation.text, violation.ops, {}, {},
                violation.at);
}

void StepControl::ExpectRepaired(Finding finding, node_id node)
{
    const std::optional<uint32_t> index = state_.IndexOf(node);

    if (index) {
        const World::State::Node &stale = state_.nodes[*index];
        const std::string name = ". " + NodeName(node);

        if (stale.wiped_at)
            finding.text += name + (stale.disk > 2 ? " last" : "") +
                            " lost its disk at " + At(*stale.wiped_at);
        else if (stale.crashed_at > stale.cut_at)
            finding.text += name + " last crashed at " + At(*stale.crashed_at);
        else if (stale.cut_at)
            finding.text += name + " last lost a link at " + At(*stale.cut_at);
    }
    state_.Expect(finding, index);
}

} // namespace judge

#include "simulator/engine/network.h"

#include "scenario/message_pattern.h"
#include "trace/reader.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>
#include <cassert>

namespace judge::engine
{

message InFlight::Decoded() const
{
    message decoded = {};

    return message_decode(&decoded, Slice(bytes)) == DYN_OK ? decoded
                                                            : message{};
}

Network::Network(Trial &t, const Setup &setup, EventQueue &queue,
                 FaultSchedule &faults, Observers &observers)
    : t_(t), setup_(setup), queue_(queue), faults_(faults),
      observers_(observers), sent_(setup.nodes),
      cut_(size_t(setup.nodes) * setup.nodes), link_faults_end_us_(cut_.size()),
      cut_at_(setup.nodes)
{
}

// ---- Messages ----

void Network::Transmit(InFlight sent, Moment departs, uint32_t slowdown)
{
    const uint64_t number = sent.number;
    // A message from a node to itself is lost only if the node crashes.
    const bool is_local = sent.from == sent.to;

    CheckLimit();
    if (!is_local && IsCut(sent.from, sent.to)) {
        ExtendMessageFaults(queue_.Now());
        observers_.Log("lose").Number("m", number).Whole("why", "cut");
        return;
    }
    if (is_local || setup_.order == Order::Chosen) {
        PutInFlight(std::move(sent), departs);
        return;
    }
    const uint64_t base_latency = LatencyUs(sent.bytes);
    const MessageFaults faults =
        faults_.OfMessage(number, sent.from, sent.to, sent.bytes);
    uint64_t &link_faults_end_us =
        link_faults_end_us_[sent.from * setup_.nodes + sent.to];

    if (faults.lost) {
        link_faults_end_us = std::max(link_faults_end_us, queue_.Now() + 1);
        ExtendMessageFaults(queue_.Now());
        RecordStep(StepRecorder::Kind::Action, "drop", sent);
        observers_.Log("lose").Number("m", number).Whole("why", "loss");
        return;
    }
    const uint64_t duplicate = faults.copied_us ? NewNumber() : 0;
    if (faults.copied_us) {
        const uint64_t due_us =
            departs.time_us + base_latency + *faults.copied_us;
        InFlight copy = sent;

        copy.number = duplicate;
        ExtendMessageFaults(due_us);
        observers_.Log("copy").Number("m", duplicate).Number("of", number);
        PutInFlight(std::move(copy), {due_us, departs.depth});
    }
    const uint64_t latency = (base_latency + faults.late_us) * slowdown;
    if (latency != base_latency) {
        link_faults_end_us =
            std::max(link_faults_end_us, departs.time_us + latency);
        ExtendMessageFaults(departs.time_us + latency);
    }
    PutInFlight(std::move(sent), {departs.time_us + latency, departs.depth});
    StepRecorder *const recorder = observers_.Recorder();
    if (recorder && faults.copied_us) {
        RecordStep(StepRecorder::Kind::Action, "duplicate", *Find(number));
        recorder->Postpone(DescriptionOf(*Find(duplicate)),
                           base_latency + *faults.copied_us);
    }
    if (recorder && base_latency + faults.late_us != kLatencyUs)
        recorder->Postpone(DescriptionOf(*Find(number)), latency);
}

void Network::CheckLimit()
{
    constexpr size_t kMaxInFlight = 50 * 1000; // messages
    // Recording a step is linear in the number of in-flight messages, so stop
    // recording if there are too many.
    constexpr size_t kMaxRecordedInFlight = 2000;

    if (in_flight_.size() >= kMaxRecordedInFlight)
        observers_.StopRecorder();
    if (in_flight_.size() >= kMaxInFlight)
        observers_.Fail(
            "nodes do not flood the network",
            Format("{} messages are in flight at once", kMaxInFlight));
}

uint64_t Network::LatencyUs(std::string_view bytes)
{
    struct message m;

    if (setup_.latencies_us.empty() ||
        message_decode(&m, Slice(bytes)) != DYN_OK)
        return kLatencyUs;
    const auto found = setup_.latencies_us.find(m.kind);
    if (found == setup_.latencies_us.end())
        return kLatencyUs;
    return found->second.at(t_.Choose(found->second.size()));
}

void Network::PutInFlight(InFlight sent, Moment arrives)
{
    const uint64_t number = sent.number;

    assert(sent.from < setup_.nodes && sent.to < setup_.nodes);
    assert(number < next_number_ && !in_flight_.contains(number));
    sent.stable_id = uint64_t{sent.from + 1} << 40 | sent_[sent.from]++;

    if (setup_.order == Order::Chosen)
        queue_.MakeReady(EventKind::Deliver, sent.to, number, sent.stable_id,
                         arrives.depth + 1);
    else
        queue_.At(arrives.time_us, EventKind::Deliver, sent.to, number);
    in_flight_.emplace(number, std::move(sent));
}

void Network::Duplicate(uint64_t number)
{
    InFlight copy = in_flight_.at(number);

    copy.number = NewNumber();
    copy.incarnation = 0;
    CheckLimit();
    observers_.Log("copy").Number("m", copy.number).Number("of", number);
    PutInFlight(std::move(copy), {queue_.Now() + kLatencyUs, 0});
}

const InFlight *Network::Find(uint64_t number) const
{
    const auto found = in_flight_.find(number);

    return found == in_flight_.end() ? nullptr : &found->second;
}

InFlight Network::Receive(uint64_t number)
{
    InFlight sent = std::move(in_flight_.extract(number).mapped());

    observers_.Log("recv", sent.to)
        .Number("from", sent.from + 1)
        .Number("m", number);
    return sent;
}

void Network::Lose(uint64_t number, const char *why)
{
    const auto found = in_flight_.find(number);

    if (found == in_flight_.end())
        return;
    if (std::string_view(why) != "down")
        ExtendMessageFaults(queue_.Now());
    observers_.Log("lose").Number("m", number).Whole("why", why);
    queue_.CancelReadyDelivery(number);
    lost_hash_ += MixSeed(found->second.stable_id, 0);
    in_flight_.erase(found);
}

void Network::LoseAllFrom(uint32_t node, const char *why)
{
    std::vector<uint64_t> numbers;

    for (const auto &[number, sent] : in_flight_)
        if (sent.from == node)
            numbers.push_back(number);
    std::ranges::sort(numbers);
    for (const uint64_t number : numbers)
        Lose(number, why);
}

bool Network::IsObstructed() const
{
    return std::ranges::contains(cut_, true) ||
           std::ranges::any_of(overdue_, [&](const Event &event) {
               return Find(event.id) != nullptr;
           });
}

// ---- Links ----

void Network::SetCut(uint32_t from, uint32_t to, bool on)
{
    if (IsCut(from, to) == on)
        return;
    cut_[from * setup_.nodes + to] = on;
    if (StepRecorder *recorder = observers_.Recorder())
        recorder->Link(from + 1, to + 1, on);
    if (on)
        cut_at_[to] = observers_.Trace().Next();
    observers_.Log(on ? "cut" : "join")
        .Number("from", from + 1)
        .Number("to", to + 1);
}

void Network::CutUntil(Links links, uint64_t until)
{
    for (const auto &[from, to] : links)
        SetCut(from, to, true);
    queue_.At(until, EventKind::EndCut, 0, cuts_.size());
    cuts_.push_back(std::move(links));
}

void Network::IsolateUntil(uint32_t node, uint64_t until)
{
    Links links;

    for (uint32_t other = 0; other < setup_.nodes; other++)
        if (other != node) {
            links.emplace_back(node, other);
            links.emplace_back(other, node);
        }
    CutUntil(std::move(links), until);
}

// ---- Single steps ----

void Network::SetHeld(bool held)
{
    held_ = held;
    if (!held)
        for (const Event &event : std::exchange(overdue_, {}))
            queue_.PutBack(event);
}

bool Network::HoldBack(const Event &event)
{
    if (!held_ || event.kind != EventKind::Deliver)
        return false;
    const InFlight *const sent = Find(event.id);
    if (sent == nullptr || sent->from == sent->to)
        return false;
    overdue_.push_back(event);
    return true;
}

std::optional<Event> Network::Unschedule(uint64_t number)
{
    const auto matches = [&](const Event &event) {
        return event.kind == EventKind::Deliver && event.id == number;
    };
    const auto found = std::ranges::find_if(overdue_, matches);

    if (found == overdue_.end())
        return queue_.Remove(matches);
    const Event event = *found;
    overdue_.erase(found);
    return event;
}

void Network::RecordStep(StepRecorder::Kind kind, const char *verb,
                         const InFlight &sent)
{
    if (StepRecorder *recorder = observers_.Recorder())
        recorder->Add(kind, verb + (" " + DescriptionOf(sent)));
}

std::string Network::DescriptionOf(const InFlight &sent) const
{
    const message_kind kind = sent.Decoded().kind;
    size_t position = 1;

    for (const auto &[number, other] : in_flight_)
        position += other.from == sent.from && other.to == sent.to &&
                    other.IsOlderThan(sent) && other.Decoded().kind == kind;
    return MessageDescription(position, KindWord(kind), sent.from + 1,
                              sent.to + 1);
}

} // namespace judge::engine

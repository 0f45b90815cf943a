// network.h: the simulated network, which can lose, duplicate and delay
// messages.
//
// A message is in flight from Transmit until Receive or Lose. The network
// schedules a Deliver event for its arrival, and knows nothing about the state
// of the nodes.
#pragma once

#include "simulator/engine/event_queue.h"
#include "simulator/engine/fault_schedule.h"
#include "simulator/engine/observers.h"

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace judge::engine
{

constexpr uint64_t kLatencyUs = 1000; // default message latency

struct InFlight {
    uint32_t from = 0, to = 0;
    std::string bytes;
    uint64_t number = 0;      // message number in the trace
    uint32_t incarnation = 0; // sender's incarnation; used if from == to
    int cause = -1; // the operation that led to this message, if known
    uint64_t original = number; // the original's number, for a duplicate
    // Derived by the network from the sender and its message count.
    uint64_t stable_id = 0;

    bool IsOlderThan(const InFlight &other) const
    {
        return std::pair(original, number) <
               std::pair(other.original, other.number);
    }
    // Decodes the message. The result points into `bytes`, and is zeroed if the
    // message is malformed.
    message Decoded() const;
};

class Network
{
  public:
    using Links = std::vector<std::pair<uint32_t, uint32_t>>; // from, to

    Network(Trial &t, const Setup &setup, EventQueue &queue,
            FaultSchedule &faults, Observers &observers);

    // ---- Messages, in the order in which they pass through the network ----

    uint64_t NewNumber()
    {
        return next_number_++;
    }
    uint64_t NextNumber() const
    {
        return next_number_;
    }
    // Schedules the delivery of a message, which may be lost, duplicated or
    // delayed. Its latency is multiplied by `slowdown`.
    void Transmit(InFlight sent, Moment departs, uint32_t slowdown);
    // Schedules the delivery of a message, bypassing all faults.
    void PutInFlight(InFlight sent, Moment arrives);
    // Adds a duplicate of an in-flight message, with the default latency.
    void Duplicate(uint64_t number);
    // Returns null if the message is not in flight.
    const InFlight *Find(uint64_t number) const;
    const std::unordered_map<uint64_t, InFlight> &Messages() const
    {
        return in_flight_;
    }
    // Removes an in-flight message, and logs its receipt.
    InFlight Receive(uint64_t number);
    // Drops a message, if it is in flight. `why` appears in the trace.
    void Lose(uint64_t number, const char *why);
    void LoseAllFrom(uint32_t node, const char *why);
    // Returns an order-independent hash of the messages that Lose has dropped.
    uint64_t LostHash() const
    {
        return lost_hash_;
    }

    // Returns the time of the latest loss or, if it is later, the time at which
    // the last delayed message is due. Messages to crashed nodes are ignored.
    uint64_t MessageFaultsEndUs() const
    {
        return message_faults_end_us_;
    }
    void ExtendMessageFaults(uint64_t until_us)
    {
        message_faults_end_us_ = std::max(message_faults_end_us_, until_us);
    }
    // Returns whether a link is cut, or a held message is overdue.
    bool IsObstructed() const;

    // ---- Links. A cut affects only the messages that are sent after it. ----

    void SetCut(uint32_t from, uint32_t to, bool on);
    bool IsCut(uint32_t from, uint32_t to) const
    {
        return cut_[from * setup_.nodes + to];
    }
    // Returns whether a link is not cut, has no delayed message in flight, and
    // has not lost a message at this instant.
    bool IsHealthy(uint32_t from, uint32_t to) const
    {
        return !IsCut(from, to) &&
               link_faults_end_us_[from * setup_.nodes + to] <= queue_.Now();
    }
    // Cuts the links, and schedules an EndCut event at time `until`. Passing
    // the event's ID to LinksOf returns the links to restore.
    void CutUntil(Links links, uint64_t until);
    void IsolateUntil(uint32_t node, uint64_t until);
    const Links &LinksOf(uint64_t cut) const
    {
        return cuts_.at(cut);
    }
    // Returns the number of the trace event that most recently cut a link to
    // `node`.
    std::optional<uint64_t> LastCutTo(uint32_t node) const
    {
        return cut_at_[node];
    }

    // ---- Single steps (step_control.h) ----

    void SetHeld(bool held);
    bool IsHeld() const
    {
        return held_;
    }
    // If the event is a delivery and the network is on hold, defers the event
    // until the hold is released, and returns true.
    bool HoldBack(const Event &event);
    // Removes a message's Deliver event, whether it is scheduled or held back.
    std::optional<Event> Unschedule(uint64_t number);
    // Records a step of the form "VERB DESCRIPTION", unless recording is off.
    void RecordStep(StepRecorder::Kind kind, const char *verb,
                    const InFlight &sent);

  private:
    void CheckLimit();
    // Returns the latency of a message in the absence of faults.
    uint64_t LatencyUs(std::string_view bytes);
    // Returns the script pattern that selects the given message.
    std::string DescriptionOf(const InFlight &sent) const;

    Trial &t_;
    const Setup &setup_;
    EventQueue &queue_;
    FaultSchedule &faults_;
    Observers &observers_;
    std::unordered_map<uint64_t, InFlight> in_flight_;
    uint64_t next_number_ = 1, lost_hash_ = 0, message_faults_end_us_ = 0;
    std::vector<uint64_t> sent_; // the number of messages sent by each node
    std::vector<bool> cut_;      // indexed by from * setup_.nodes + to
    std::vector<uint64_t> link_faults_end_us_; // indexed like cut_
    std::vector<std::optional<uint64_t>> cut_at_;
    std::vector<Links> cuts_;
    bool held_ = false;
    std::vector<Event> overdue_; // deliveries that became due while held
};

} // namespace judge::engine

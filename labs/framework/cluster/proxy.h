// proxy.h: a TCP proxy between real nodes that injects network faults.
//
// Each node is given proxy ports in place of its peers' ports. The proxy
// identifies the sender from the connection's greeting and splits the stream
// into frames (labs/framework/runtime/frame.h), so that faults apply to whole
// messages rather than to bytes.
#pragma once

#include "cluster/proxy_events.h"
#include "judge/support/contract.h"

#include <cstdint>
#include <memory>
#include <set>
#include <vector>

namespace judge
{

// The proxy runs on its own thread. Each method blocks until that thread has
// carried out the call.
class Proxy
{
  public:
    Proxy();
    ~Proxy(); // closes all ports and connections
    Proxy(const Proxy &) = delete;
    Proxy &operator=(const Proxy &) = delete;

    // Opens a port on 127.0.0.1 that forwards messages to node `to`, and
    // returns the port number.
    uint16_t Open(node_id to);

    // Sets the port that node `to` listens on. A port of 0 means that the node
    // is not listening.
    void SetTargetPort(node_id to, uint16_t port);

    // Drops all messages in one direction of a link, including those in flight,
    // until Join is called. Connections stay open.
    void Cut(node_id from, node_id to);
    void Join(node_id from, node_id to);

    // Delays every message on the link by `ms`, without reordering.
    void Delay(node_id from, node_id to, uint32_t ms);

    // Applies a fault to the k-th message from now, where 1 is the next
    // message.
    void Fault(node_id from, node_id to, FrameFault fault, uint64_t k = 1);

    // Sets the time of the stepped clock (real_cluster.h). After the first
    // call, delays are measured on that clock.
    void SetClock(uint64_t now_ms);

    // Makes the network behave like the simulator's. A message takes at least
    // 1 ms of the stepped clock, and then waits for DeliverNext. A cut drops
    // only the messages that are sent while it lasts.
    void EnableLockstep();
    // Delivers the oldest due message to each node that is not paused. Returns
    // false if there was none. The nodes must be idle.
    bool DeliverNext(const std::set<node_id> &paused);
    // Returns the time at which the next message is due, or UINT64_MAX if there
    // is none.
    uint64_t NextDueMs(const std::set<node_id> &paused);

    // Returns the links, as (from, to) pairs, whose connections are established
    // at both ends.
    std::set<std::pair<node_id, node_id>> Connections();

    // Returns a counter that increases whenever a message is received,
    // delivered or dropped.
    uint64_t Activity();

    LinkCounts Counts(node_id from, node_id to);

    // Record() enables event recording. TakeEvents() returns the recorded
    // events and clears the list.
    void Record();
    std::vector<ProxyEvent> TakeEvents();

  private:
    struct State;
    std::unique_ptr<State> state_;
};

} // namespace judge

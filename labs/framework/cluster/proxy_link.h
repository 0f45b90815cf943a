// proxy_link.h: one connection through the proxy, from a sender to a target,
// and the fault rules that apply to it. This header is private to proxy.cc. All
// of its code runs on the proxy's thread.
#pragma once

#include "cluster/proxy_events.h"

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <uv.h>
#include <vector>

namespace judge
{

// The faults and counters for all messages from one node to another.
struct LinkRules {
    bool cut = false;
    uint32_t delay_ms = 0;
    // by position of the frame on the link
    std::map<uint64_t, FrameFault> faults;
    LinkCounts counts;
};

// State shared by all links of a proxy.
struct ProxyContext {
    uv_loop_t loop;
    std::map<std::pair<node_id, node_id>, LinkRules> rules; // by (from, to)
    std::map<node_id, uint16_t> targets;
    bool record = false;
    std::vector<ProxyEvent> events;
    std::optional<uint64_t> stepped_ms; // if set, overrides the loop's clock
    bool lockstep = false;              // see Proxy::EnableLockstep
    // In lockstep mode, each event has a rank, which is its position in a
    // global order. `causes` holds the rank of the event that each node is
    // handling.
    uint64_t last_rank = 0;
    std::map<node_id, uint64_t> causes;

    uint64_t NowMs() const;
    void RecordEvent(ProxyEvent::Kind kind, node_id from, node_id to,
                     uint64_t number = 0);
};

class ProxyLink
{
  public:
    // Takes ownership of an accepted socket. When the link is closed, it calls
    // `on_close` and later deletes itself.
    ProxyLink(ProxyContext *context, node_id to, int socket,
              std::function<void(ProxyLink *)> on_close);

    void Close();
    bool Closing() const
    {
        return closing_;
    }
    // Returns the sender and the receiver if both ends are connected.
    std::optional<std::pair<node_id, node_id>> Established() const;
    void Pump(); // delivers the frames that are due

    struct Frame {
        uint64_t due_ms, number;
        std::string bytes;
        // `cause` is the rank of the event that sent the frame. `rank` is the
        // rank of its delivery, which is assigned once the frame is due.
        uint64_t cause = 0, rank = 0;

        bool operator<(const Frame &other) const
        {
            return std::tie(due_ms, cause, number) <
                   std::tie(other.due_ms, other.cause, other.number);
        }
    };

    // In lockstep, the proxy chooses which link delivers next.
    node_id Receiver() const
    {
        return to_;
    }
    bool CanDeliver(const std::set<node_id> &paused) const
    {
        return connected_ && !paused.contains(to_);
    }
    std::deque<Frame> &Frames()
    {
        return queue_;
    }
    void DeliverFirst();

  private:
    // Lets libuv callbacks find the link from a TCP handle.
    struct Endpoint {
        uv_tcp_t tcp;
        ProxyLink *link;
    };
    struct Write {
        uv_write_t request;
        std::string bytes;
    };

    ~ProxyLink() = default;
    LinkRules &Rules();
    void ReadSource(ssize_t size);
    bool ParseGreeting();
    void ParseFrames();
    void HandleFrame(uint64_t number, std::string bytes);
    void Queue(uint64_t number, std::string bytes);
    void ReleaseHeld();
    void Connect();
    void Deliver(std::string bytes);
    // Stops or resumes reading from the sender, so that the sender cannot
    // outpace the target.
    void Throttle();
    void DropFrame(ProxyEvent::Kind kind, uint64_t number);
    void WatchTarget();
    void HandleClosed();

    ProxyContext *context_;
    const node_id to_;
    std::function<void(ProxyLink *)> on_close_;
    std::optional<node_id> from_;
    Endpoint source_, target_;
    uv_timer_t timer_;
    uv_connect_t connect_;
    bool connected_ = false, source_ended_ = false, closing_ = false;
    bool reading_ = false, target_opened_ = false;
    int handles_ = 0;
    std::string greeting_, unread_;
    std::deque<Frame> queue_;
    std::optional<Frame> held_; // frame held back by a Swap fault
    size_t queued_ = 0;         // total bytes in queue_
    char read_buffer_[64 << 10];
};

} // namespace judge

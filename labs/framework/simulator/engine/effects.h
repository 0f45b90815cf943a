// effects.h: applies the effects that a handler recorded, by passing writes to
// the node's disk, messages to the network, and replies to the clients.
#pragma once

#include "simulator/engine/administrator.h"
#include "simulator/engine/clients.h"
#include "simulator/engine/network.h"
#include "simulator/engine/node.h"

namespace judge::engine
{

class EffectApplier
{
  public:
    EffectApplier(const Setup &setup, EventQueue &queue, Observers &observers,
                  Network &network, Clients &clients,
                  Administrator &administrator, std::vector<Node> &nodes);

    // Applies the first `count` effects, not counting notes. Stops and returns
    // false if a sync fails.
    bool Apply(uint32_t node, const Effects &effects, size_t count);
    // Sends a message outside of any handler.
    void SendFrom(uint32_t node, node_id to, slice message)
    {
        current_ = node;
        Send(to, message);
    }

    // Returns the node whose effects are being applied.
    uint32_t CurrentNode() const
    {
        return current_;
    }
    // Returns the keys of the current handler's pending writes, in reverse
    // order. Maintained only when tracing is enabled.
    const std::vector<std::string> &UnappliedPuts() const
    {
        return unapplied_puts_;
    }
    uint64_t Writes() const
    {
        return writes_;
    }
    size_t ReplyBytes() const
    {
        return reply_bytes_;
    }
    uint64_t Digest() const
    {
        return digest_;
    }

  private:
    static EffectApplier *Self(void *world)
    {
        return static_cast<EffectApplier *>(world);
    }
    int Sync(); // returns DYN_OK or DYN_EIO
    void Put(slice key, const slice *value);
    void Note(slice text);
    void Timer(uint64_t timer, uint64_t after_ms, int kind, uint64_t arg);
    void Cancel(uint64_t timer);
    void Send(node_id to, slice message);
    void Reply(uint64_t request, slice bytes);
    // Returns false unless `bytes` is the reply to a local get.
    bool ReplyToLocalGet(slice bytes);
    void Mix(uint64_t number)
    {
        digest_ = (digest_ ^ number) * 0x100000001b3u;
    }
    void Mix(slice bytes)
    {
        Mix(std::hash<std::string_view>()(View(bytes)));
    }

    const Setup &setup_;
    EventQueue &queue_;
    Observers &observers_;
    Network &network_;
    Clients &clients_;
    Administrator &administrator_;
    std::vector<Node> &nodes_;
    uint32_t current_ = 0;
    std::vector<std::string> unapplied_puts_;
    std::vector<slice> values_; // the buffer for decoding a reply
    uint64_t writes_ = 0, digest_ = 0xcbf29ce484222325u;
    size_t reply_bytes_ = 0;
};

} // namespace judge::engine

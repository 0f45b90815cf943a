// store_replies.cc: a replica replies to each request immediately, with a
// single message ("Replicas" in coordinator.h).
#include "harness/world/monitors/store_rules.h"

namespace judge::stores
{
namespace
{

class ReplyRules : public StoreRules
{
  public:
    using StoreRules::StoreRules;

    void OnSend(const KeyMessage &sent) override
    {
        const message &raw = sent.raw;
        const bool is_versions = raw.kind == MESSAGE_VERSIONS;

        // During a membership change, the provided node defers "versions?".
        if (sent.request != nullptr || (is_versions && state_.gossip) ||
            (!is_versions && !IsAck(raw.kind)))
            return;
        state_.Break(
            {"a replica replies to a request immediately, with a single "
             "message that echoes the request's fields",
             SendText(sent) + ", but has no unanswered request from " +
                 NodeText(sent.peer) + " with that key" +
                 (raw.kind == MESSAGE_HINTED
                      ? ", owner " + std::to_string(raw.owner)
                      : "") +
                 " and operation " + std::to_string(raw.operation),
             Harm::None, sent.node});
    }

    void OnTimeAdvance(uint64_t) override
    {
        for (const Request &request : state_.requests)
            if (MustBeAnswered(request))
                state_.Break(
                    {"a replica replies to every request immediately",
                     NodeText(request.node) + " did not reply to " +
                         Label(request.kind) + " from " +
                         NodeText(request.from) + " for key " +
                         Quoted(request.key->name) +
                         (request.set != nullptr ? " with " + Text(*request.set)
                                                 : ""),
                     Harm::None,
                     request.node,
                     {},
                     request.event});
    }

  private:
    bool MustBeAnswered(const Request &request) const
    {
        const Key &key = *request.key;

        if (request.interrupted || !key.monitored || StoreState::IsLarge(key))
            return false;
        // A coordinator may send itself a request and ignore it.
        if (request.from == request.node)
            return false;
        if (request.kind == MESSAGE_HINT)
            return state_.lab4;
        return state_.IsFixedOwner(key, request.node) ||
               (request.kind == MESSAGE_ASK_VERSIONS && state_.sloppy &&
                !state_.gossip);
    }
};

} // namespace

std::unique_ptr<StoreRules> CreateReplyRules(StoreState &state)
{
    return std::make_unique<ReplyRules>(state);
}

} // namespace judge::stores

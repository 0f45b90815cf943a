// store_replies.cc: a replica replies to each request immediately ("Replicas"
// in coordinator.h).
#include "simulator/monitors/store_rules.h"

namespace judge::stores
{
namespace
{

class ReplyRules : public StoreRules
{
  public:
    using StoreRules::StoreRules;

    void OnTimeAdvance(uint64_t) override
    {
        for (const Request &request : state_.requests)
            if (MustBeAnswered(request))
                state_.Break(
                    {"a replica replies to every request immediately, and "
                     "echoes the request's fields",
                     Format("{} sent no matching reply to {} from {} with "
                            "operation {} for {}{}",
                            NodeText(request.node), Label(request.kind),
                            NodeText(request.from), request.number,
                            KeyText(request.key->name),
                            request.set != nullptr
                                ? " with " + Text(*request.set)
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

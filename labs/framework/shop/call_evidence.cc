#include "shop/call_evidence.h"

#include <algorithm>

namespace judge
{

void CallEvidence::Add(const StoreCall &call,
                       const std::vector<std::string> &values)
{
    Call &added = calls_[{call.instance, call.key}].emplace_back(
        Call{call.done_us, call.is_put, {}});

    if (!call.is_put)
        read_.emplace(call.instance, call.key);
    for (const std::string &value : values)
        for (const size_t item : day_.ItemsIn(value))
            if (day_.requests[item].keys[0] == call.key &&
                day_.requests[item].due_us <= call.done_us)
                added.items.push_back(item);
    std::ranges::sort(added.items);
    stored_.insert(added.items.begin(), added.items.end());
}

CallEvidence::Recent CallEvidence::RecentCalls(const CustomerRequest &request,
                                               uint32_t key, size_t item) const
{
    constexpr uint64_t kRecentUs = 1000 * kUsPerMs;
    const auto found = calls_.find({request.instance, key});
    Recent recent;

    if (found == calls_.end())
        return recent;
    for (auto call = found->second.rbegin(); call != found->second.rend();
         ++call) {
        recent.calls++;
        recent.mentions += std::ranges::binary_search(call->items, item);
        recent.has_put |= call->is_put && call->done_us >= request.due_us;
        if (call->done_us + kRecentUs < request.due_us)
            break;
    }
    return recent;
}

} // namespace judge

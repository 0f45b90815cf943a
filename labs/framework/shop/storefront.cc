#include "shop/storefront.h"

#include <algorithm>

namespace judge
{
namespace
{

// A shop that polls every millisecond handles about 200,000 events in a day.
constexpr uint64_t kMaxShopEvents = 600 * 1000,
                   kMaxShopEventsAtOnce = 20 * 1000;
constexpr size_t kMaxShopCalls = 200 * 1000, kMaxShopNotes = 100 * 1000;
constexpr uint64_t kMaxShopTimerMs = 3600 * 1000; // longer timers never fire

} // namespace

Storefront::Storefront(DayStore &store, std::vector<ShopInstance> instances,
                       uint32_t members, size_t requests, Observers observers)
    : store_(store), instances_(std::move(instances)),
      observers_(std::move(observers)),
      full_days_(std::max<size_t>(1, requests / kFullDayRequests))
{
    AnnounceMembers(members);
}

void Storefront::At(uint64_t time_us, std::function<void()> action)
{
    agenda_.emplace(time_us, std::move(action));
}

void Storefront::Run(uint64_t until_us, const std::function<bool()> &done)
{
    while (!done() && store_.NowUs() < until_us) {
        const uint64_t next_us =
            agenda_.empty() ? until_us
                            : std::min(until_us, agenda_.begin()->first);

        for (const DayStore::Finished &finished : store_.Run(next_us))
            // An earlier storefront may have started the operation.
            if (const auto call = call_of_op_.extract(finished.op))
                At(finished.at_us + store_.LatencyUs(),
                   [this, number = call.mapped()] { OnResultArrives(number); });
        if (!agenda_.empty() && agenda_.begin()->first <= store_.NowUs())
            agenda_.extract(agenda_.begin()).mapped()();
    }
}

void Storefront::Submit(size_t index, const CustomerRequest &request)
{
    unanswered_.emplace(index, request);
    Dispatch(request.instance, [&](ShopInstance &shop) {
        return shop.OnRequest(store_.NowUs(), index, request);
    });
}

void Storefront::AnnounceMembers(uint32_t members)
{
    const ring_config ring = store_.TheStage().SetupOf(1).ring;

    for (uint32_t instance = 0; instance < instances_.size(); instance++)
        Dispatch(instance, [&](ShopInstance &shop) {
            return shop.OnView(store_.NowUs(), ring, members);
        });
}

void Storefront::Close()
{
    for (uint32_t instance = 0; instance < instances_.size(); instance++)
        instances_[instance].Close();
}

void Storefront::Dispatch(
    uint32_t instance,
    const std::function<ShopActions(ShopInstance &)> &handler)
{
    try {
        CheckEventLimits();
        ShopActions actions = handler(instances_[instance]);

        KeepNotes(instance, std::move(actions.notes));
        for (ShopActions::Call &call : actions.calls)
            SendCall(instance, std::move(call));
        for (const ShopActions::Timer &timer : actions.timers)
            SetTimer(instance, timer);
        for (const uint64_t timer : actions.cancelled)
            timers_.erase({instance, timer});
        for (const ShopActions::Reply &reply : actions.replies)
            OnReply(instance, reply);
    } catch (Violation &violation) {
        violation.seen = "in shop instance " + std::to_string(instance + 1) +
                         ", at " + DayTime(store_.NowUs()) + ": " +
                         violation.seen;
        throw;
    }
}

void Storefront::CheckEventLimits()
{
    if (store_.NowUs() != instant_us_) {
        instant_us_ = store_.NowUs();
        events_before_instant_ = events_;
    }
    if (++events_ > full_days_ * kMaxShopEvents ||
        events_ - events_before_instant_ > kMaxShopEventsAtOnce ||
        calls_.size() > full_days_ * kMaxShopCalls ||
        agenda_.size() > full_days_ * kMaxShopEvents)
        throw Violation{ViolationKind::Expectation,
                        "the shop does a bounded amount of work",
                        "it was stopped after " + std::to_string(events_) +
                            " events and " + std::to_string(calls_.size()) +
                            " calls; look for a loop that keeps setting short "
                            "timers or making calls"};
}

// ---- Calls ----

void Storefront::SendCall(uint32_t instance, ShopActions::Call call)
{
    const size_t number = calls_.size();

    calls_.push_back(
        {instance, call.node, call.is_put, call.key, store_.NowUs()});
    tags_.push_back(call.tag);
    At(store_.NowUs() + store_.LatencyUs(),
       [this, number, call = std::move(call)] { OnCallArrives(number, call); });
}

void Storefront::OnCallArrives(size_t number, const ShopActions::Call &call)
{
    StoreCall &record = calls_[number];
    Operation operation;

    if (!store_.TheStage().IsUp(call.node)) {
        // A refused connection takes time on a stepped clock too, so that a
        // shop that retries immediately cannot keep time from advancing.
        At(store_.NowUs() + kUsPerMs,
           [this, number] { OnResultArrives(number); });
        return;
    }
    for (node_id node = 1; node <= SHOP_NODES; node++)
        record.queued = std::max(record.queued, store_.Queued(node));
    operation.client = -1;
    operation.node = call.node;
    operation.is_put = call.is_put;
    operation.key = ShopKeyName(call.key);
    operation.value = call.value;
    record.op = store_.Start(operation, call.context);
    call_of_op_[record.op] = number;
}

void Storefront::OnResultArrives(size_t number)
{
    StoreCall &call = calls_[number];
    CallResult result = {call.node, tags_[number], call.sent_us, call.is_put,
                         call.key,  call.code,     {},           {}};

    call.done_us = store_.NowUs();
    if (call.op >= 0) {
        Stage &stage = store_.TheStage();
        const Operation &operation = stage.Operations()[size_t(call.op)];

        if (operation.returned != kNever)
            call.code = result.code = operation.code;
        if (call.code == DYN_OK && !call.is_put) {
            result.values = operation.values;
            result.context = stage.ContextOf(call.op);
            call.siblings = operation.values.size();
        }
        if (call.code == DYN_OK)
            observers_.on_stored(call, call.is_put
                                           ? std::vector{operation.value}
                                           : operation.values);
    }
    Dispatch(call.instance, [&](ShopInstance &shop) {
        return shop.OnResult(store_.NowUs(), result);
    });
}

// ---- Other actions ----

void Storefront::SetTimer(uint32_t instance, const ShopActions::Timer &timer)
{
    if (timer.after_ms > kMaxShopTimerMs)
        return;
    timers_.emplace(instance, timer.id);
    At(store_.NowUs() + timer.after_ms * kUsPerMs, [this, instance, timer] {
        if (timers_.erase({instance, timer.id}) > 0)
            Dispatch(instance, [&](ShopInstance &shop) {
                return shop.OnTimer(store_.NowUs(), timer);
            });
    });
}

void Storefront::OnReply(uint32_t instance, const ShopActions::Reply &reply)
{
    const auto found = unanswered_.find(reply.request);

    if (found == unanswered_.end() || found->second.instance != instance)
        return;
    const CustomerRequest &request = found->second;

    if (reply.code == DYN_OK && request.action == SHOP_VIEW &&
        reply.carts.size() != request.keys.size())
        throw Violation{ViolationKind::Expectation,
                        "a page has one cart for each key of the request",
                        "the reply to a page of " +
                            Count(request.keys.size(), "key") + " had " +
                            Count(reply.carts.size(), "cart") +
                            "; reply to SHOP_VIEW with shop_show"};
    unanswered_.erase(found);
    observers_.on_reply(reply);
}

void Storefront::KeepNotes(uint32_t instance, std::vector<std::string> notes)
{
    for (std::string &text : notes)
        if (notes_.size() < kMaxShopNotes)
            notes_.push_back({store_.NowUs(), instance, std::move(text)});
}

} // namespace judge

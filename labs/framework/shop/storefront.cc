#include "shop/storefront.h"

#include "cluster/stage/replicas.h"

#include <algorithm>
#include <numeric>

namespace judge
{
namespace
{

constexpr uint64_t kMaxShopEvents = 600 * 1000,
                   kMaxShopEventsAtOnce = 20 * 1000;
constexpr size_t kMaxShopCalls = 200 * 1000, kMaxShopNotes = 100 * 1000;
constexpr uint64_t kMaxShopTimerMs = 3600 * 1000; // longer timers never fire
// A node drops a direct read if it cannot fetch a key that is still moving.
constexpr uint64_t kDirectReadTimeoutUs = 5000 * kUsPerMs;

// Returns the ring of the nodes 1 .. `members`. Under strategy 3, the store
// chooses the owners, so the result is nullopt until a node uses that ring.
std::optional<Placement> PlacementOfMembers(Stage &stage, uint32_t members)
{
    const ring_config ring = stage.SetupOf(1).ring;
    std::vector<node_id> nodes(members);

    std::ranges::iota(nodes, 1);
    if (ring.strategy != RING_PARTITIONS)
        return Placement(ring, nodes);
    for (const node_id node : nodes) {
        if (!stage.IsRunning(node))
            continue;
        const std::vector<node_id> owners =
            StatusList(stage, node, "partitions");

        if (std::set(owners.begin(), owners.end()) ==
            std::set(nodes.begin(), nodes.end()))
            return Placement::OfPartitions(owners);
    }
    return std::nullopt;
}

} // namespace

Storefront::Storefront(const SalesDay &day, DayStore &store,
                       std::vector<ShopInstance> instances, uint32_t members,
                       Observers observers)
    : day_(day), store_(store), setup_(store.TheStage().SetupOf(1)),
      instances_(std::move(instances)), observers_(std::move(observers)),
      budget_(kMaxShopEvents)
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
    Dispatch(request.instance, index, [&](ShopInstance &shop) {
        return shop.OnRequest(store_.NowUs(), index, request);
    });
}

void Storefront::AnnounceMembers(uint32_t members)
{
    constexpr uint64_t kRetryUs = 250 * kUsPerMs;
    const auto placement = PlacementOfMembers(store_.TheStage(), members);

    if (!placement && !placement_)
        throw Violation{
            ViolationKind::Expectation,
            "under strategy 3, every member owns a partition",
            "no node has such a ring; test ring.c with make test-lab1"};
    if (!placement) {
        At(store_.NowUs() + kRetryUs,
           [this, members] { AnnounceMembers(members); });
        return;
    }
    placement_ = placement;
    for (uint32_t instance = 0; instance < instances_.size(); instance++)
        Dispatch(instance, std::nullopt, [&](ShopInstance &shop) {
            return shop.OnView(store_.NowUs(), *placement_, setup_.n, members);
        });
}

void Storefront::Close()
{
    for (uint32_t instance = 0; instance < instances_.size(); instance++)
        instances_[instance].Close();
}

void Storefront::Dispatch(
    uint32_t instance, Origin origin,
    const std::function<ShopActions(ShopInstance &)> &handler, bool is_timer)
{
    try {
        CheckEventLimits();
        ShopActions actions = handler(instances_[instance]);

        KeepNotes(instance, std::move(actions.notes));
        for (ShopActions::Call &call : actions.calls)
            BeginCall(instance, origin, std::move(call), is_timer);
        for (const ShopActions::Timer &timer : actions.timers)
            SetTimer(instance, origin, timer);
        for (const uint64_t timer : actions.cancelled)
            timers_.erase({instance, timer});
        for (const ShopActions::Reply &reply : actions.replies)
            OnReply(instance, reply);
    } catch (Violation &violation) {
        violation.seen = Format("in shop instance {}, at {}: {}", instance + 1,
                                DayTime(store_.NowUs()), violation.seen);
        throw;
    }
}

void Storefront::CheckEventLimits()
{
    if (store_.NowUs() != instant_us_) {
        instant_us_ = store_.NowUs();
        events_before_instant_ = events_;
    }
    events_++;
    if (!budget_.Spend(1, store_.NowUs(), unanswered_.size()) ||
        events_ - events_before_instant_ > kMaxShopEventsAtOnce ||
        calls_.size() > kMaxShopCalls || agenda_.size() > kMaxShopEvents)
        throw Violation{
            ViolationKind::Expectation,
            "the shop does a bounded amount of work",
            Format("it was stopped after {} events and {} calls; look for a "
                   "loop that keeps setting short timers or making calls",
                   events_, calls_.size())};
}

// ---- Calls ----

// Returns an earlier call in flight that `call` duplicates, or null.
const StoreCall *Storefront::EarlierCall(const OpenCall &call) const
{
    for (const auto &[number, other] : in_flight_)
        if (other->instance == call.instance && other->key == call.key &&
            other->is_put == call.is_put && other->sent_us < call.sent_us)
            return &calls_[number];
    return nullptr;
}

bool Storefront::IsBeingChanged(uint32_t instance, uint32_t key) const
{
    for (const auto &[index, request] : unanswered_)
        if (request.instance == instance && request.action != SHOP_VIEW &&
            request.keys[0] == key)
            return true;
    return false;
}

void Storefront::BeginCall(uint32_t instance, Origin origin,
                           ShopActions::Call made, bool is_timer)
{
    const auto call = std::make_shared<OpenCall>(
        OpenCall{std::move(made), instance, store_.NowUs(), origin});
    node_id node = call->node;
    const StoreCall *const hedged = is_timer ? EarlierCall(*call) : nullptr;
    const bool is_hedge = hedged != nullptr;

    if (is_hedge && day_.ablation == Ablation::Hedging)
        node = hedged->node;
    SendCall(call, node);
    calls_.back().is_hedge = is_hedge;
    if (day_.ablation == Ablation::HedgeBudget)
        HedgeWithoutLimit(call, node);
}

void Storefront::SendCall(const CallRef &call, node_id node)
{
    const size_t number = calls_.size();

    calls_.push_back(
        {call->instance, node, call->is_put, call->key, store_.NowUs()});
    calls_.back().is_direct = call->read != nullptr;
    calls_.back().is_stray =
        call->is_put && !IsBeingChanged(call->instance, call->key);
    calls_.back().origin = call->origin;
    in_flight_[number] = call;
    At(store_.NowUs() + store_.LatencyUs(),
       [this, number] { OnCallArrives(number); });
    if (call->read != nullptr)
        At(store_.NowUs() + kDirectReadTimeoutUs,
           [this, number] { OnResultArrives(number); });
}

void Storefront::HedgeWithoutLimit(const CallRef &call, node_id last)
{
    constexpr uint64_t kIntervalUs = 20 * kUsPerMs;

    At(store_.NowUs() + kIntervalUs, [this, call, last] {
        if (call->has_result)
            return;
        const auto replicas =
            placement_->Owners(ShopKeyName(call->key), setup_.n);
        const auto at = std::ranges::find(replicas, last);
        const node_id next =
            replicas[size_t(at - replicas.begin() + 1) % replicas.size()];

        SendCall(call, next);
        HedgeWithoutLimit(call, next);
    });
}

bool Storefront::CanReach(const StoreCall &call) const
{
    const uint64_t now_us = store_.NowUs();

    for (const DayFault &fault : day_.faults)
        if (fault.Overlaps(now_us, now_us) &&
            fault.Separates(call.instance, call.node))
            return false;
    return true;
}

void Storefront::OnCallArrives(size_t number)
{
    StoreCall &record = calls_[number];
    const OpenCall &call = *in_flight_.at(number);
    Operation operation;

    if (!store_.TheStage().IsUp(record.node) || !CanReach(record)) {
        // A refused connection takes time on a stepped clock too, so that a
        // shop that retries immediately cannot keep time from advancing.
        At(store_.NowUs() + kUsPerMs,
           [this, number] { OnResultArrives(number); });
        return;
    }
    for (node_id node = 1; node <= SHOP_NODES; node++)
        record.queued = std::max(record.queued, store_.Queued(node));
    operation.client = -1;
    operation.node = record.node;
    operation.is_put = call.is_put;
    operation.is_local = record.is_direct;
    operation.key = ShopKeyName(call.key);
    operation.value = call.value;
    if (call.is_put) {
        const auto replicas = placement_->Owners(operation.key, setup_.n);

        record.is_forwarded = !std::ranges::contains(replicas, record.node);
        if (!record.is_forwarded && observers_.on_put)
            observers_.on_put(call);
    }
    record.op = store_.Start(operation, call.context);
    call_of_op_[record.op] = number;
}

// Fills in the result's code and, for a successful get, its versions.
void Storefront::ReadResult(const StoreCall &record, const OpenCall &call,
                            CallResult *result)
{
    Stage &stage = store_.TheStage();
    const Operation &operation = stage.Operations()[size_t(record.op)];

    if (operation.returned != kNever)
        result->code = operation.code;
    if (result->code != DYN_OK || call.is_put)
        return;
    if (call.read == nullptr) {
        result->values = operation.values;
        result->context = stage.ContextOf(record.op);
    } else if (operation.values.size() == 1 &&
               call.read->Merge(operation.values[0]) &&
               call.read->Values().size() <= REPLY_VALUES_MAX) {
        result->values = call.read->Values();
        result->context = call.read->Context(operation.key);
    } else {
        result->code = DYN_EUNAVAILABLE;
    }
    if (day_.ablation == Ablation::Siblings && !result->values.empty())
        result->values = {result->values.back()};
}

void Storefront::OnResultArrives(size_t number)
{
    const auto found = in_flight_.extract(number);

    if (found.empty()) // a direct read has both a reply and a timeout
        return;
    OpenCall &call = *found.mapped();
    StoreCall &record = calls_[number];
    CallResult result = {call.node, call.tag,         call.sent_us, call.is_put,
                         call.key,  DYN_EUNAVAILABLE, {},           {}};

    if (record.op >= 0 && CanReach(record))
        ReadResult(record, call, &result);
    record.done_us = store_.NowUs();
    record.code = result.code;
    record.siblings = result.values.size();
    // The shop does not see the failures of HedgeWithoutLimit's copies.
    const bool is_copy = day_.ablation == Ablation::HedgeBudget &&
                         record.sent_us != call.sent_us;

    if ((is_copy && result.code != DYN_OK) ||
        std::exchange(call.has_result, true))
        return;
    if (result.code == DYN_OK)
        observers_.on_stored(record, call.is_put ? std::vector{call.value}
                                                 : result.values);
    Dispatch(call.instance, call.origin, [&](ShopInstance &shop) {
        return shop.OnResult(store_.NowUs(), result);
    });
}

// ---- Other actions ----

void Storefront::SetTimer(uint32_t instance, Origin origin,
                          const ShopActions::Timer &timer)
{
    if (timer.after_ms > kMaxShopTimerMs)
        return;
    timers_.emplace(instance, timer.id);
    At(store_.NowUs() + timer.after_ms * kUsPerMs,
       [this, instance, origin, timer] {
           if (timers_.erase({instance, timer.id}) > 0)
               Dispatch(
                   instance, origin,
                   [&](ShopInstance &shop) {
                       return shop.OnTimer(store_.NowUs(), timer);
                   },
                   /*is_timer=*/true);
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
                        Format("the reply to a page of {} had {}; reply to "
                               "SHOP_VIEW with shop_show",
                               Count(request.keys.size(), "key"),
                               Count(reply.carts.size(), "cart"))};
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

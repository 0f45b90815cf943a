// storefront.h: the event loop that connects shop instances to a store. It
// delivers requests, timers and the results of calls.
#pragma once

#include "shop/day_record.h"
#include "shop/event_budget.h"
#include "shop/shop_instance.h"

#include <functional>
#include <map>
#include <set>

namespace judge
{

class Storefront
{
  public:
    struct Observers {
        // Called for the first reply to each request.
        std::function<void(const ShopActions::Reply &)> on_reply;
        // Called for each successful call, with the values that it wrote or
        // read, just before the shop receives the result.
        std::function<void(const StoreCall &, const std::vector<std::string> &)>
            on_stored;
        // Called just before a put reaches one of its key's replicas.
        std::function<void(const ShopActions::Call &)> on_put = {};
    };

    // Opens the instances, with a view of the nodes 1 .. `members`.
    Storefront(const SalesDay &day, DayStore &store,
               std::vector<ShopInstance> instances, uint32_t members,
               Observers observers);

    // Schedules an action. Actions for the same time run in this order.
    void At(uint64_t time_us, std::function<void()> action);
    // Runs the shop and the store until `done`, which is checked after every
    // event, or until `until_us`.
    void Run(uint64_t until_us, const std::function<bool()> &done);

    // Passes a request to its instance. Its reply will carry `index`.
    void Submit(size_t index, const CustomerRequest &request);
    void AnnounceMembers(uint32_t members);
    // Closes the instances, and checks for memory leaks.
    void Close();

    size_t Unanswered() const
    {
        return unanswered_.size();
    }
    const std::vector<StoreCall> &Calls() const
    {
        return calls_;
    }
    const std::vector<ShopNote> &Notes() const
    {
        return notes_;
    }

  private:
    using Origin = std::optional<size_t>; // see StoreCall::origin

    // A call as the shop made it.
    struct OpenCall : ShopActions::Call {
        uint32_t instance;
        uint64_t sent_us;
        Origin origin;
        bool has_result = false;
    };
    using CallRef = std::shared_ptr<OpenCall>;

    // Runs a handler of an instance, and applies its actions.
    void Dispatch(uint32_t instance, Origin origin,
                  const std::function<ShopActions(ShopInstance &)> &handler,
                  bool is_timer = false);
    void CheckEventLimits();
    const StoreCall *EarlierCall(const OpenCall &call) const;
    bool IsBeingChanged(uint32_t instance, uint32_t key) const;
    void BeginCall(uint32_t instance, Origin origin, ShopActions::Call made,
                   bool is_timer);
    void SendCall(const CallRef &call, node_id node);
    void HedgeWithoutLimit(const CallRef &call, node_id last);
    bool CanReach(const StoreCall &call) const;
    void OnCallArrives(size_t number);
    void ReadResult(const StoreCall &record, const OpenCall &call,
                    CallResult *result);
    void OnResultArrives(size_t number);
    void SetTimer(uint32_t instance, Origin origin,
                  const ShopActions::Timer &timer);
    void OnReply(uint32_t instance, const ShopActions::Reply &reply);
    void KeepNotes(uint32_t instance, std::vector<std::string> notes);

    const SalesDay &day_;
    DayStore &store_;
    const NodeSetup setup_;
    std::optional<Placement> placement_; // as announced to the shop
    std::vector<ShopInstance> instances_;
    const Observers observers_;
    std::multimap<uint64_t, std::function<void()>> agenda_; // by time
    std::map<size_t, CustomerRequest> unanswered_;
    std::vector<StoreCall> calls_;
    std::map<size_t, CallRef> in_flight_; // by index into calls_
    std::map<int, size_t> call_of_op_;    // for the operations in progress
    std::set<std::pair<uint32_t, uint64_t>> timers_; // (instance, timer ID)
    std::vector<ShopNote> notes_;
    EventBudget budget_;
    uint64_t events_ = 0, instant_us_ = 0, events_before_instant_ = 0;
};

} // namespace judge

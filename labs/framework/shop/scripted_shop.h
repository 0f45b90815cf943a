// scripted_shop.h: runs shop instances against a model of the store, in which a
// test decides when each call takes effect and what its result is. This reaches
// races that are too rare for a sales day.
#pragma once

#include "judge/api/graded_test.h"
#include "shop/event_budget.h"
#include "shop/shop_instance.h"

#include <set>

namespace judge
{

class ScriptedShop
{
  public:
    // The test controls the calls of the instance kTested. Those of the other
    // instances succeed immediately.
    static constexpr uint32_t kTested = 0, kOther = 1, kFresh = 2;

    explicit ScriptedShop(Trial &t);

    // Submits a request, and returns its number. A page also has the next key.
    size_t Submit(uint32_t instance, shop_action action, uint32_t key,
                  const std::string &item = "");
    bool HasSucceeded(size_t request) const;
    // Returns the items for the first key in a successful page response.
    std::set<std::string> Shown(size_t page) const;
    size_t SiblingCount(uint32_t key) const
    {
        return store_.contains(key) ? store_.at(key).size() : 0;
    }
    bool IsReplica(node_id node, uint32_t key);
    shop_settings Settings()
    {
        return instances_[kTested].Settings();
    }

    // The calls of kTested that have no result yet, oldest first.
    const std::vector<CallResult> &Pending() const
    {
        return pending_;
    }
    // These take an index into Pending(). Fail leaves the store unchanged.
    void Answer(size_t index);
    void Fail(size_t index);

    // Fires timers until `done`, or for at most `ms`. Returns `done()`.
    bool WaitUntil(uint64_t ms, const std::function<bool()> &done);
    // Like WaitUntil, but also answers all calls.
    bool ServeUntil(uint64_t ms, const std::function<bool()> &done);
    // Runs for `ms` milliseconds, failing the calls that match `fails` and
    // serving the rest. Returns the number of failed calls.
    size_t FailFor(uint64_t ms,
                   const std::function<bool(const CallResult &)> &fails);
    // Waits for a request's reply, and fails the test unless it is DYN_OK.
    // Answers the calls of kTested only if the request is that instance's.
    size_t Complete(size_t request);

    // Unless `holds`, fails the test, and lists the events that concern `key`.
    void Expect(bool holds, uint32_t key, const std::string &expected,
                const std::string &seen);
    void Close();

  private:
    struct Request : CustomerRequest {
        std::optional<ShopActions::Reply> reply;
    };

    void Apply(uint32_t instance, const ShopActions &actions);
    void Execute(uint32_t instance, CallResult call);
    void OnReply(const ShopActions::Reply &reply);
    void Log(uint32_t instance, uint32_t key, const std::string &text);

    Trial &t_;
    std::vector<ShopInstance> instances_;
    std::vector<Request> requests_;
    // Until it is executed, a put has its value and context in these structs.
    std::vector<CallResult> pending_;
    std::multimap<uint64_t, std::function<void()>> agenda_; // by time
    std::set<std::pair<uint32_t, uint64_t>> timers_; // (instance, timer ID)
    // The values of each key, by version number.
    std::map<uint32_t, std::map<uint64_t, std::string>> store_;
    std::map<uint32_t, std::vector<std::string>> log_; // by key
    uint64_t now_us_ = 0;
    size_t unanswered_ = 0;
    EventBudget budget_{200 * 1000};
};

} // namespace judge

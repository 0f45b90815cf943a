#include "shop/scripted_shop.h"

#include "judge/support/printable.h"
#include "shop/item_checker.h"
#include "shop/scorecard.h"

namespace judge
{
namespace
{

std::string DescribeCall(const CallResult &call)
{
    return Format("{} that was sent to node {} at {}",
                  call.is_put ? "put" : "get", call.node,
                  DayTime(call.sent_us));
}

std::string DescribeCarts(const std::vector<std::string> &carts)
{
    constexpr size_t kShownBytes = 120;
    std::string text;

    for (const std::string &cart : carts)
        text += "{" + cart + "}";
    return carts.empty() ? "nothing" : Printable(Utf8Prefix(text, kShownBytes));
}

const Placement &ScriptedPlacement()
{
    static const Placement placement({RING_TOKENS, 64, 64, 0},
                                     {1, 2, 3, 4, 5, 6, 7});

    return placement;
}

} // namespace

ScriptedShop::ScriptedShop(Trial &t) : t_(t)
{
    ReuseCrashedHosts();
    for (uint32_t i = 0; i < SHOP_INSTANCES; i++) {
        ShopInstance &shop = instances_.emplace_back(i);

        Apply(i, shop.OnView(0, ScriptedPlacement(), shop.Settings().n,
                             SHOP_NODES));
    }
}

void ScriptedShop::Close()
{
    for (ShopInstance &shop : instances_)
        shop.Close();
}

bool ScriptedShop::IsReplica(node_id node, uint32_t key)
{
    const auto replicas =
        ScriptedPlacement().Owners(ShopKeyName(key), Settings().n);

    return std::ranges::contains(replicas, node);
}

// ---- Requests ----

size_t ScriptedShop::Submit(uint32_t instance, shop_action action, uint32_t key,
                            const std::string &item)
{
    CustomerRequest request = {now_us_, action, {key}, item, instance};
    const size_t number = requests_.size();

    if (action == SHOP_VIEW)
        request.keys.push_back(key + 1);
    requests_.push_back({request, {}});
    unanswered_++;
    Log(instance, key, "receives '" + DescribeRequest(request) + "'");
    Apply(instance, instances_[instance].OnRequest(now_us_, number, request));
    return number;
}

void ScriptedShop::OnReply(const ShopActions::Reply &reply)
{
    if (reply.request >= requests_.size() || requests_[reply.request].reply)
        return;
    Request &request = requests_[reply.request];

    request.reply = reply;
    unanswered_--;
    Log(request.instance, request.keys[0],
        (reply.code == DYN_OK ? "completes '" : "fails '") +
            DescribeRequest(request) + "'");
}

bool ScriptedShop::HasSucceeded(size_t request) const
{
    return requests_[request].reply && requests_[request].reply->code == DYN_OK;
}

std::set<std::string> ScriptedShop::Shown(size_t page) const
{
    const std::vector<std::string> &carts = requests_[page].reply->carts;

    return ItemNames(carts.empty() ? "" : carts[0]);
}

size_t ScriptedShop::Complete(size_t request)
{
    constexpr uint64_t kTimeoutMs = 3000;
    const auto has_reply = [&] { return requests_[request].reply.has_value(); };

    if (requests_[request].instance == kTested)
        ServeUntil(kTimeoutMs, has_reply);
    else
        WaitUntil(kTimeoutMs, has_reply);
    Expect(HasSucceeded(request), requests_[request].keys[0],
           "a request succeeds if at most one of its calls fails",
           "'" + DescribeRequest(requests_[request]) +
               (has_reply() ? "' failed" : "' got no reply"));
    return request;
}

// ---- Calls and timers ----

void ScriptedShop::Apply(uint32_t instance, const ShopActions &actions)
{
    const uint64_t events = 1 + actions.calls.size() + actions.timers.size();

    t_.Expect(budget_.Spend(events, now_us_, unanswered_),
              "the shop does a bounded amount of work",
              "it keeps setting timers or making calls, several times per "
              "millisecond for each request");
    for (const ShopActions::Call &made : actions.calls) {
        const CallResult call = {made.node,    made.tag,    now_us_,
                                 made.is_put,  made.key,    DYN_OK,
                                 {made.value}, made.context};

        if (instance == kTested)
            pending_.push_back(call);
        else
            agenda_.emplace(
                now_us_, [this, instance, call] { Execute(instance, call); });
    }
    for (const ShopActions::Timer &timer : actions.timers) {
        timers_.emplace(instance, timer.id);
        agenda_.emplace(
            now_us_ + std::min<uint64_t>(timer.after_ms, UINT32_MAX) * kUsPerMs,
            [this, instance, timer] {
                if (timers_.erase({instance, timer.id}) > 0)
                    Apply(instance,
                          instances_[instance].OnTimer(now_us_, timer));
            });
    }
    for (const uint64_t timer : actions.cancelled)
        timers_.erase({instance, timer});
    for (const ShopActions::Reply &reply : actions.replies)
        OnReply(reply);
}

// The model has a single copy of each key, so a context is just the number of
// the latest version.
void ScriptedShop::Execute(uint32_t instance, CallResult call)
{
    std::map<uint64_t, std::string> &versions = store_[call.key];
    const uint64_t latest = versions.empty() ? 0 : versions.rbegin()->first;
    const std::vector<std::string> written = std::exchange(call.values, {});
    std::vector<std::string> replaced;

    if (call.is_put) {
        const uint64_t read =
            FromBigEndian(std::exchange(call.context, "").substr(0, 8));

        while (!versions.empty() && versions.begin()->first <= read)
            replaced.push_back(versions.extract(versions.begin()).mapped());
        versions[latest + 1] = written[0];
    } else {
        for (const auto &[number, value] : versions)
            if (call.values.size() < REPLY_VALUES_MAX)
                call.values.push_back(value);
        call.context = BigEndian(latest, 8);
    }
    Log(instance, call.key,
        "the " + DescribeCall(call) +
            (call.is_put ? " stores " + DescribeCarts(written) +
                               ", replacing " + DescribeCarts(replaced)
                         : " returns " + DescribeCarts(call.values)));
    Apply(instance, instances_[instance].OnResult(now_us_, call));
}

void ScriptedShop::Answer(size_t index)
{
    const CallResult call = pending_.at(index);

    pending_.erase(pending_.begin() + long(index));
    Execute(kTested, call);
}

void ScriptedShop::Fail(size_t index)
{
    CallResult call = pending_.at(index);

    pending_.erase(pending_.begin() + long(index));
    call.code = DYN_EUNAVAILABLE;
    call.values.clear();
    call.context.clear();
    Log(kTested, call.key, "the " + DescribeCall(call) + " fails");
    Apply(kTested, instances_[kTested].OnResult(now_us_, call));
}

bool ScriptedShop::WaitUntil(uint64_t ms, const std::function<bool()> &done)
{
    const uint64_t end_us = now_us_ + ms * kUsPerMs;

    while (!done()) {
        if (agenda_.empty() || agenda_.begin()->first > end_us) {
            now_us_ = end_us;
            return false;
        }
        now_us_ = agenda_.begin()->first;
        agenda_.extract(agenda_.begin()).mapped()();
    }
    return true;
}

// Calls take a little time, as a shop that measures their latency may assume.
bool ScriptedShop::ServeUntil(uint64_t ms, const std::function<bool()> &done)
{
    constexpr uint64_t kCallMs = 2;

    for (uint64_t waited_ms = 0; waited_ms < ms && !WaitUntil(kCallMs, done);
         waited_ms += kCallMs)
        for (size_t left = pending_.size(); left > 0 && !done(); left--)
            Answer(0);
    return done();
}

size_t
ScriptedShop::FailFor(uint64_t ms,
                      const std::function<bool(const CallResult &)> &fails)
{
    constexpr uint64_t kCallMs = 5;
    size_t failed = 0;

    for (uint64_t waited_ms = 0; waited_ms < ms; waited_ms += kCallMs) {
        WaitUntil(kCallMs, [] { return false; });
        for (size_t left = pending_.size(); left > 0; left--) {
            if (fails(pending_[0])) {
                Fail(0);
                failed++;
            } else {
                Answer(0);
            }
        }
    }
    return failed;
}

// ---- Reports ----

void ScriptedShop::Log(uint32_t instance, uint32_t key, const std::string &text)
{
    log_[key].push_back(
        Format("{}, instance {}: {}", DayTime(now_us_), instance + 1, text));
}

void ScriptedShop::Expect(bool holds, uint32_t key, const std::string &expected,
                          const std::string &seen)
{
    constexpr size_t kMaxLines = 40;

    if (holds)
        return;
    const std::vector<std::string> &lines = log_[key];
    Violation violation = t_.ViolationOf(
        expected, Format("{}. These are the last events for {}:\n", seen,
                         ShopKeyName(key)));

    for (size_t i = lines.size() - std::min(lines.size(), kMaxLines);
         i < lines.size(); i++)
        violation.seen += "\n" + lines[i];
    violation.is_summary = true;
    throw violation;
}

} // namespace judge

#include "lab5-tail/load_model.h"

#include <algorithm>

namespace judge
{

bool CheckedLoad::IsOverdue(uint64_t request, uint64_t now_us) const
{
    return request >= sent_us_.size() && request < config_.requests &&
           DueTime(request) <= now_us;
}

const char *CheckedLoad::Forbids(const Departure &departure) const
{
    const auto [request, connection] = departure;

    if (request >= config_.requests)
        return "only the configured number of requests is sent";
    if (request < sent_us_.size())
        return "each request is sent only once";
    if (request > sent_us_.size())
        return "requests are sent in order, and none is skipped";
    if (!IsOverdue(request, now_us_))
        return "no request is sent before its due time";
    if (connection >= config_.connections)
        return "only the configured connections are used";
    for (const Departure &other : in_flight_)
        if (other.connection == connection)
            return "a connection carries one request at a time";
    return nullptr;
}

bool CheckedLoad::CanSend(uint64_t now_us) const
{
    return IsOverdue(sent_us_.size(), now_us) &&
           InFlight() < config_.connections;
}

bool CheckedLoad::Due(uint64_t now_us)
{
    Departure sent = {};

    now_us_ = now_us;
    if (!call.Found("load_due", [&] { return seen.Due(now_us, &sent); })) {
        t_.Expect(!CanSend(now_us),
                  Format("request {} is sent as soon as it is due (at {}) and "
                         "a connection is free",
                         sent_us_.size(), ShowUs(DueTime(sent_us_.size()))),
                  "nothing to send (DYN_ENOENT)");
        return false;
    }
    if (const char *rule = Forbids(sent))
        t_.Fail(rule,
                Format("request {} (due at {}) on connection {}", sent.request,
                       ShowUs(DueTime(sent.request)), sent.connection));
    sent_us_.push_back(now_us);
    in_flight_.push_back(sent);
    return true;
}

void CheckedLoad::SendAll(uint64_t now_us)
{
    while (Due(now_us))
        continue;
}

void CheckedLoad::Next() const
{
    const std::optional<uint64_t> at_us = seen.Next();
    const std::string text = at_us ? Format("{} us", *at_us) : "DYN_ENOENT";

    if (CanSend(UINT64_MAX)) {
        const uint64_t due_us = DueTime(sent_us_.size());

        t_.Expect(
            at_us && std::max(*at_us, now_us_) == std::max(due_us, now_us_),
            Format("load_next reports the due time of the next request, {} us",
                   due_us),
            text);
    } else {
        t_.Expect(!at_us,
                  "DYN_ENOENT, because no connection is free or all "
                  "requests have been sent",
                  text);
    }
}

void CheckedLoad::Answer(size_t nth, uint64_t now_us)
{
    const Departure sent = in_flight_.at(nth);

    now_us_ = now_us;
    call("load_answered",
         [&] { return seen.Answered(sent.connection, now_us); });
    in_flight_.erase(in_flight_.begin() + nth);
    latency_.Record(now_us - DueTime(sent.request), 1);
    service_.Record(now_us - sent_us_[sent.request], 1);
}

void CheckedLoad::Late(uint64_t now_us) const
{
    const uint64_t late = seen.Late(now_us);
    uint64_t right = 0;

    // The overdue requests are consecutive. There may be a billion of them, so
    // find their number one bit at a time.
    for (uint64_t bit = uint64_t{1} << 31; bit > 0; bit /= 2)
        if (IsOverdue(sent_us_.size() + right + bit - 1, now_us))
            right += bit;
    t_.Expect(late == right,
              Format("{}, the number of unsent requests that are due by {} us",
                     right, now_us),
              std::to_string(late));
}

void CheckedLoad::ExpectLatency() const
{
    ExpectTimes(t_, seen.Latency(), latency_, "load_latency",
                "from each request's due time to its reply");
}

void CheckedLoad::ExpectService() const
{
    ExpectTimes(t_, seen.Service(), service_, "load_service",
                "from each request's send time to its reply");
}

} // namespace judge

#include "lab5-tail/load_model.h"

#include <algorithm>

namespace judge
{

uint32_t LoadModel::FirstFree() const
{
    uint32_t connection = 0;

    while (busy_.count(connection) > 0)
        connection++;
    return connection;
}

std::optional<Departure> LoadModel::Due(uint64_t now_us)
{
    const uint32_t connection = FirstFree();

    if (next_ == config_.requests || DueTime(next_) > now_us ||
        connection == config_.connections)
        return std::nullopt;
    busy_[connection] = {next_, now_us};
    return Departure{next_++, connection};
}

std::optional<uint64_t> LoadModel::Next() const
{
    if (next_ == config_.requests || FirstFree() == config_.connections)
        return std::nullopt;
    return DueTime(next_);
}

bool LoadModel::Answered(uint32_t connection, uint64_t now_us)
{
    const auto found = busy_.find(connection);

    if (found == busy_.end())
        return false;
    latency_.Record(now_us - DueTime(found->second.request), 1);
    service_.Record(now_us - found->second.sent_us, 1);
    busy_.erase(found);
    return true;
}

uint64_t LoadModel::Late(uint64_t now_us) const
{
    uint64_t request = next_;

    if (now_us < config_.begin_us)
        return 0;
    // Find the first request that is not due yet.
    request = std::max(
        next_, std::min(config_.requests,
                        (now_us - config_.begin_us) / config_.interval_us + 1));
    return request - next_;
}

namespace
{

std::string Show(const std::optional<Departure> &departure,
                 const LoadModel &model)
{
    if (!departure)
        return "nothing to send (DYN_ENOENT)";
    return "request " + std::to_string(departure->request) + " (due at " +
           std::to_string(model.DueTime(departure->request)) +
           " us) on connection " + std::to_string(departure->connection);
}

} // namespace

bool LoadTwin::Due(uint64_t now_us)
{
    const std::optional<Departure> departed = seen.Due(now_us);
    const std::optional<Departure> right = model.Due(now_us);

    t->Expect(departed.has_value() == right.has_value() &&
                  (!right || (departed->request == right->request &&
                              departed->connection == right->connection)),
              "at " + std::to_string(now_us) + " us: " + Show(right, model),
              Show(departed, model));
    return right.has_value();
}

void LoadTwin::SendAll(uint64_t now_us)
{
    while (Due(now_us))
        continue;
}

void LoadTwin::Next() const
{
    const std::optional<uint64_t> at_us = seen.Next(), right = model.Next();
    const auto show = [](const std::optional<uint64_t> &us) {
        return us ? std::to_string(*us) + " us" : "DYN_ENOENT";
    };

    t->Expect(at_us == right,
              right ? "load_next reports the due time of the next request, " +
                          show(right)
                    : "DYN_ENOENT, because no connection is free or all "
                      "requests have been sent",
              show(at_us));
}

void LoadTwin::Answer(uint32_t connection, uint64_t now_us)
{
    const int code = seen.Answered(connection, now_us);

    t->ExpectCode(model.Answered(connection, now_us) ? DYN_OK : DYN_ENOENT,
                  code, "load_answered");
}

void LoadTwin::Late(uint64_t now_us) const
{
    const uint64_t late = seen.Late(now_us), right = model.Late(now_us);

    t->Expect(late == right,
              std::to_string(right) +
                  ", the number of unsent requests that are due by " +
                  std::to_string(now_us) + " us",
              std::to_string(late));
}

void LoadTwin::ExpectLatency() const
{
    ExpectTimes(*t, seen.Latency(), model.Latency(), "load_latency",
                "from each request's due time to its reply");
}

void LoadTwin::ExpectService() const
{
    ExpectTimes(*t, seen.Service(), model.Service(), "load_service",
                "from each request's send time to its reply");
}

} // namespace judge

#include "lab5-tail/load_model.h"

#include <iterator>

namespace judge
{

bool LoadModel::IsOverdue(uint64_t request, uint64_t now_us) const
{
    return request >= trips_.size() && request < config_.requests &&
           DueTime(request) <= now_us;
}

const char *LoadModel::Forbids(const Departure &departure,
                               uint64_t now_us) const
{
    const auto [request, connection] = departure;

    if (request >= config_.requests)
        return "only the configured number of requests is sent";
    if (request < trips_.size())
        return "each request is sent only once";
    if (request > trips_.size())
        return "requests are sent in order, and none is skipped";
    if (!IsOverdue(request, now_us))
        return "no request is sent before its due time";
    if (connection >= config_.connections)
        return "only the configured connections are used";
    if (in_flight_.count(connection) > 0)
        return "a connection carries one request at a time";
    if (std::distance(in_flight_.begin(), in_flight_.lower_bound(connection)) <
        std::ptrdiff_t{connection})
        return "the free connection with the lowest number is used";
    return nullptr;
}

std::optional<Departure> LoadModel::Allowed(uint64_t now_us) const
{
    for (uint32_t connection = 0; connection <= in_flight_.size(); connection++)
        if (const Departure candidate = {trips_.size(), connection};
            Forbids(candidate, now_us) == nullptr)
            return candidate;
    return std::nullopt;
}

std::optional<Departure> LoadModel::Due(uint64_t now_us)
{
    const std::optional<Departure> departure = Allowed(now_us);

    if (departure) {
        trips_.push_back({now_us, std::nullopt});
        in_flight_[departure->connection] = departure->request;
    }
    return departure;
}

bool LoadModel::Answered(uint32_t connection, uint64_t now_us)
{
    const auto carried = in_flight_.extract(connection);

    if (carried)
        trips_[carried.mapped()].replied_us = now_us;
    return !carried.empty();
}

uint64_t LoadModel::Late(uint64_t now_us) const
{
    uint64_t count = 0;

    // The overdue requests are consecutive. There may be a billion of them, so
    // find their number one bit at a time.
    for (uint64_t bit = uint64_t{1} << 31; bit > 0; bit /= 2)
        if (IsOverdue(trips_.size() + count + bit - 1, now_us))
            count += bit;
    return count;
}

HistogramModel LoadModel::Latency() const
{
    HistogramModel times;

    for (uint64_t request = 0; request < trips_.size(); request++)
        if (trips_[request].replied_us)
            times.Record(*trips_[request].replied_us - DueTime(request), 1);
    return times;
}

HistogramModel LoadModel::Service() const
{
    HistogramModel times;

    for (const Trip &trip : trips_)
        if (trip.replied_us)
            times.Record(*trip.replied_us - trip.sent_us, 1);
    return times;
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
    const char *rule = departed ? model.Forbids(*departed, now_us) : nullptr;
    const std::optional<Departure> right = model.Due(now_us);

    if (right && !departed)
        rule =
            "a request is sent as soon as it is due and a connection is free";
    if (rule != nullptr)
        t->Fail("at " + std::to_string(now_us) + " us: " + Show(right, model) +
                    ", because " + rule,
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
    const std::optional<uint64_t> at_us = seen.Next();
    const std::string text =
        at_us ? std::to_string(*at_us) + " us" : "DYN_ENOENT";

    if (const std::optional<Departure> eventually = model.Allowed(UINT64_MAX)) {
        const uint64_t due_us = model.DueTime(eventually->request);

        t->Expect(at_us == due_us,
                  "load_next reports the due time of the next request, " +
                      std::to_string(due_us) + " us",
                  text);
    } else {
        t->Expect(!at_us,
                  "DYN_ENOENT, because no connection is free or all "
                  "requests have been sent",
                  text);
    }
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

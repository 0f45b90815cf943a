#include "lab5-tail/buffer_model.h"

#include "judge/api/contract_checks.h"

namespace judge
{

std::set<std::string> CheckedBuffer::KeysWith(
    const std::function<bool(const LoggedPut &)> &condition) const
{
    std::set<std::string> keys;

    for (const LoggedPut &put : puts_)
        if (put.stage != kOnDisk && condition(put))
            keys.insert(put.key);
    return keys;
}

std::set<std::string> CheckedBuffer::UnwrittenKeys() const
{
    return KeysWith([](const LoggedPut &) { return true; });
}

void CheckedBuffer::Put(const std::string &key, const std::string &value,
                        bool durable)
{
    uint64_t number = 0;
    const auto put = [&] { return seen.Put({key, value}, durable, &number); };

    // The first condition only avoids a slow scan.
    if (puts_.size() >= capacity_ && UnwrittenKeys().size() == capacity_ &&
        !UnwrittenKeys().contains(key)) {
        t_.ExpectCode(DYN_ERANGE, put(), "buffer_put into a full buffer");
        return;
    }
    call("buffer_put", put);
    t_.Expect(number == puts_.size(), Format("put {}", puts_.size()),
              Format("put {}", number));
    puts_.push_back({key, durable});
    latest_[key] = value;
}

void CheckedBuffer::Get(const std::string &key) const
{
    const std::optional<std::string> value = seen.Get(key);
    const std::string result = value ? ShowValue(*value) : "DYN_ENOENT";

    if (!latest_.contains(key))
        t_.Expect(!value, "DYN_ENOENT, because the key was never put", result);
    else if (value || UnwrittenKeys().contains(key))
        t_.Expect(value == latest_.at(key),
                  ShowValue(latest_.at(key)) + ", the latest value of the key",
                  result);
}

void CheckedBuffer::ExpectFairOrder(const std::string &key)
{
    const auto urgent =
        KeysWith([](const LoggedPut &put) { return put.durable; });
    const bool skips = !urgent.empty() && !urgent.contains(key);

    if (skips && skipped_urgent_)
        t_.Fail("at least every second write is for a waiting durable put, "
                "such as that of " +
                    ShowValue(*urgent.begin()),
                "two other writes in a row");
    skipped_urgent_ = skips;
    for (LoggedPut &put : puts_)
        if (put.stage == kDirty && put.key != key &&
            urgent.count(put.key) >= urgent.count(key) &&
            ++put.waited > 4 * capacity_)
            t_.Fail(Format("a dirty object waits for at most {} other writes",
                           4 * capacity_),
                    ShowValue(put.key) + " is still waiting");
}

bool CheckedBuffer::Next()
{
    const std::set<std::string> dirty = UnwrittenKeys(); // unless writing_
    Stored object;

    if (!call.Found("buffer_next", [&] { return seen.Next(&object); })) {
        if (!writing_ && !dirty.empty())
            t_.Fail("a write of a dirty object, such as " +
                        ShowValue(*dirty.begin()),
                    "DYN_ENOENT");
        return false;
    }
    const std::string result =
        Format("write {} = {}", ShowValue(object.key), ShowValue(object.value));

    t_.Expect(!writing_, "DYN_ENOENT, because a write is in progress", result);
    t_.Expect(dirty.contains(object.key), "only dirty objects are written",
              result);
    t_.Expect(object.value == latest_[object.key],
              "a write of the latest value, " + ShowValue(latest_[object.key]),
              result);
    ExpectFairOrder(object.key);
    for (LoggedPut &put : puts_)
        if (put.stage == kDirty && put.key == object.key)
            put.stage = kWriting;
    writing_ = true;
    return true;
}

void CheckedBuffer::Written()
{
    if (!writing_)
        return;
    call("buffer_written", [&] { return seen.Written(); });
    writing_ = false;
    for (uint64_t put = 0; put < puts_.size(); put++)
        if (puts_[put].stage == kWriting) {
            puts_[put].stage = kOnDisk;
            if (puts_[put].durable)
                ready_.insert(put);
        }
}

bool CheckedBuffer::Answer()
{
    const std::optional<uint64_t> put = seen.Answer();

    if (put)
        t_.Expect(ready_.erase(*put) > 0,
                  "a durable put is acknowledged only once, after its value or "
                  "a later one is on disk",
                  Format("put {}", *put));
    else if (!ready_.empty())
        t_.Fail(Format("a durable put that is ready, such as put {}",
                       *ready_.begin()),
                "DYN_ENOENT");
    return put.has_value();
}

void CheckedBuffer::AtRisk() const
{
    const uint64_t count = seen.AtRisk();
    const uint64_t right =
        KeysWith([](const LoggedPut &put) { return !put.durable; }).size();

    t_.Expect(count == right,
              Format("{}, the number of objects with an acknowledged put that "
                     "is not on disk yet",
                     right),
              std::to_string(count));
}

void CheckedBuffer::WriteOne()
{
    Next();
    Written();
    while (Answer())
        continue;
}

} // namespace judge

#include "lab5-tail/buffer_model.h"

#include "harness/api/contract_checks.h"

#include <algorithm>
#include <map>

namespace judge
{

// ---- The model ----

bool BufferModel::IsOnDisk(const PutRecord &put) const
{
    return put.write && *put.write < finished_;
}

std::set<std::string> BufferModel::KeysWith(
    const std::function<bool(const PutRecord &)> &condition) const
{
    std::set<std::string> keys;

    for (const PutRecord &put : puts_)
        if (!IsOnDisk(put) && condition(put))
            keys.insert(put.object.key);
    return keys;
}

std::set<std::string> BufferModel::BufferedKeys() const
{
    return KeysWith([](const PutRecord &) { return true; });
}

std::set<std::string> BufferModel::UrgentKeys() const
{
    return KeysWith(
        [](const PutRecord &put) { return put.durable && !put.write; });
}

int BufferModel::Put(const Stored &object, bool durable, uint64_t *put)
{
    // The first condition only avoids a slow scan.
    if (puts_.size() >= capacity_ && !Get(object.key) &&
        BufferedKeys().size() == capacity_)
        return DYN_ERANGE;
    *put = puts_.size();
    puts_.push_back({object, durable});
    return DYN_OK;
}

std::optional<std::string> BufferModel::Get(const std::string &key) const
{
    for (auto put = puts_.rbegin(); put != puts_.rend(); ++put)
        if (!IsOnDisk(*put) && put->object.key == key)
            return put->object.value;
    return std::nullopt;
}

std::optional<Stored> BufferModel::Next()
{
    const std::set<std::string> urgent = UrgentKeys();
    const auto oldest =
        std::find_if(puts_.begin(), puts_.end(), [&](const PutRecord &put) {
            return !put.write &&
                   (urgent.empty() || urgent.count(put.object.key) > 0);
        });

    if (finished_ < writes_.size() || oldest == puts_.end())
        return std::nullopt;
    const std::string key = oldest->object.key;

    for (PutRecord &put : puts_)
        if (!put.write && put.object.key == key)
            put.write = writes_.size();
    writes_.push_back(key);
    return Stored{key, *Get(key)};
}

int BufferModel::Written()
{
    if (finished_ == writes_.size())
        return DYN_ENOENT;
    finished_++;
    return DYN_OK;
}

std::optional<uint64_t> BufferModel::Answer()
{
    for (uint64_t put = 0; put < puts_.size(); put++)
        if (puts_[put].durable && IsOnDisk(puts_[put]) &&
            acknowledged_.insert(put).second)
            return put;
    return std::nullopt;
}

uint64_t BufferModel::AtRisk() const
{
    return KeysWith([](const PutRecord &put) { return !put.durable; }).size();
}

std::string BufferModel::WhyNext() const
{
    std::map<std::string, uint64_t> dirty_since;
    std::string text;
    size_t listed = 0;

    if (finished_ < writes_.size())
        return "the write of " + ShowValue(writes_.back()) +
               " is still in progress";
    const std::set<std::string> urgent = UrgentKeys();

    for (uint64_t put = 0; put < puts_.size(); put++)
        if (!puts_[put].write)
            dirty_since.emplace(puts_[put].object.key, put);
    for (const auto &[key, put] : dirty_since) {
        if (listed++ == 6)
            return text + ", and others";
        text += (text.empty() ? "the dirty objects are " : ", ") +
                ShowValue(key) + " since put " + std::to_string(put) +
                (urgent.count(key) > 0 ? " (with a pending durable put)" : "");
    }
    return text.empty() ? "no object is dirty" : text;
}

std::string BufferModel::WhyAnswer() const
{
    for (uint64_t put = 0; put < puts_.size(); put++)
        if (puts_[put].durable && !IsOnDisk(puts_[put]))
            return "put " + std::to_string(put) +
                   " is not ready, because neither its value nor a later "
                   "value is on disk for the key " +
                   ShowValue(puts_[put].object.key);
    return "no durable put is waiting to be acknowledged";
}

// ---- The student's buffer and the model together ----

namespace
{

std::string ShowWrite(const std::optional<Stored> &object)
{
    return object ? "write " + ShowValue(object->key) + " = " +
                        ShowValue(object->value)
                  : "nothing to write (DYN_ENOENT)";
}

std::string ShowPut(const std::optional<uint64_t> &put)
{
    return put ? "put " + std::to_string(*put) : "DYN_ENOENT";
}

} // namespace

void BufferTwin::Put(const std::string &key, const std::string &value,
                     bool durable)
{
    uint64_t put = 0, right = 0;
    const int code = seen.Put({key, value}, durable, &put);

    t->ExpectCode(model.Put({key, value}, durable, &right), code, "buffer_put");
    t->Expect(put == right, "put " + std::to_string(right),
              "put " + std::to_string(put));
}

void BufferTwin::Get(const std::string &key) const
{
    const std::optional<std::string> value = seen.Get(key),
                                     right = model.Get(key);
    const auto show = [](const std::optional<std::string> &found) {
        return found ? ShowValue(*found) : "DYN_ENOENT";
    };

    t->Expect(value == right,
              right ? show(right) + ", the latest value of the key"
                    : "DYN_ENOENT: the key is not in the buffer",
              show(value));
}

bool BufferTwin::Next()
{
    const std::string why = model.WhyNext();
    const std::optional<Stored> object = seen.Next(), right = model.Next();

    t->Expect(object.has_value() == right.has_value() &&
                  (!right || (object->key == right->key &&
                              object->value == right->value)),
              ShowWrite(right) + "; " + why, ShowWrite(object));
    return right.has_value();
}

void BufferTwin::Written()
{
    const int code = seen.Written();

    t->ExpectCode(model.Written(), code, "buffer_written");
}

bool BufferTwin::Answer()
{
    const std::string why = model.WhyAnswer();
    const std::optional<uint64_t> put = seen.Answer(), right = model.Answer();

    t->Expect(put == right,
              right ? ShowPut(right) +
                          ", the lowest-numbered durable put that is ready"
                    : "DYN_ENOENT: " + why,
              ShowPut(put));
    return right.has_value();
}

void BufferTwin::AtRisk() const
{
    const uint64_t count = seen.AtRisk(), right = model.AtRisk();

    t->Expect(count == right,
              std::to_string(right) +
                  ", the number of objects with an acknowledged put that is "
                  "not on disk yet",
              std::to_string(count));
}

void BufferTwin::WriteOne()
{
    Next();
    Written();
    while (Answer())
        continue;
}

} // namespace judge

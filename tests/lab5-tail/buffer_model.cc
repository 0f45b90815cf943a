#include "lab5-tail/buffer_model.h"

#include "harness/api/contract_checks.h"

#include <algorithm>

namespace judge
{

// ---- The model ----

bool BufferModel::Object::HasPendingDurable() const
{
    return std::any_of(puts.begin() + static_cast<std::ptrdiff_t>(begun),
                       puts.end(),
                       [](const PutRecord &put) { return put.durable; });
}

int BufferModel::Put(const Stored &object, bool durable, uint64_t *put)
{
    if (objects_.count(object.key) == 0 && objects_.size() == capacity_)
        return DYN_ERANGE;
    *put = next_++;
    objects_[object.key].puts.push_back({object.value, durable, *put});
    return DYN_OK;
}

std::optional<std::string> BufferModel::Get(const std::string &key) const
{
    const auto found = objects_.find(key);

    if (found == objects_.end())
        return std::nullopt;
    return found->second.puts.back().value;
}

std::map<std::string, BufferModel::Object>::const_iterator
BufferModel::First() const
{
    auto first = objects_.end();
    const auto precedes = [](const Object &one, const Object &other) {
        if (one.HasPendingDurable() != other.HasPendingDurable())
            return one.HasPendingDurable();
        return one.puts[one.begun].number < other.puts[other.begun].number;
    };

    for (auto at = objects_.begin(); at != objects_.end(); ++at)
        if (at->second.IsDirty() &&
            (first == objects_.end() || precedes(at->second, first->second)))
            first = at;
    return first;
}

std::optional<Stored> BufferModel::Next()
{
    const auto first = First();

    if (writing_ || first == objects_.end())
        return std::nullopt;
    Object &object = objects_[first->first];
    object.begun = object.puts.size();
    writing_ = first->first;
    return Stored{first->first, object.puts.back().value};
}

int BufferModel::Written()
{
    if (!writing_)
        return DYN_ENOENT;
    Object &object = objects_[*writing_];
    for (size_t i = object.written; i < object.begun; i++)
        if (object.puts[i].durable)
            answers_.insert(object.puts[i].number);
    object.written = object.begun;
    if (!object.IsDirty())
        objects_.erase(*writing_);
    writing_.reset();
    return DYN_OK;
}

std::optional<uint64_t> BufferModel::Answer()
{
    if (answers_.empty())
        return std::nullopt;
    const uint64_t first = *answers_.begin();
    answers_.erase(first);
    return first;
}

uint64_t BufferModel::AtRisk() const
{
    return static_cast<uint64_t>(
        std::count_if(objects_.begin(), objects_.end(), [](const auto &each) {
            const Object &object = each.second;

            return std::any_of(object.puts.begin() +
                                   static_cast<std::ptrdiff_t>(object.written),
                               object.puts.end(), [](const PutRecord &put) {
                                   return !put.durable;
                               });
        }));
}

std::string BufferModel::WhyNext() const
{
    std::string text;
    size_t listed = 0, count = 0;

    if (writing_)
        return "the write of " + ShowValue(*writing_) + " is still in progress";
    for (const auto &[key, object] : objects_) {
        count++;
        if (!object.IsDirty() || listed == 6)
            continue;
        listed++;
        text +=
            (text.empty() ? "the dirty objects are " : ", ") + ShowValue(key) +
            " since put " + std::to_string(object.puts[object.begun].number) +
            (object.HasPendingDurable() ? " (with a pending durable put)" : "");
    }
    if (text.empty())
        return "no object is dirty";
    return text + (count > listed ? ", and others" : "");
}

std::string BufferModel::WhyAnswer() const
{
    for (const auto &[key, object] : objects_)
        for (size_t i = object.written; i < object.puts.size(); i++)
            if (object.puts[i].durable)
                return "put " + std::to_string(object.puts[i].number) +
                       " is not ready, because neither its value nor a later "
                       "value is on disk for the key " +
                       ShowValue(key);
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

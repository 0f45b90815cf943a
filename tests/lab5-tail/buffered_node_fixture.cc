#include "lab5-tail/buffered_node_fixture.h"

#include "judge/support/bytes.h"

#include <algorithm>

namespace judge
{

void BufferedNode::ExpectNotOlder(Harm harm, const std::string &key,
                                  size_t count,
                                  const std::optional<std::string> &seen,
                                  const std::string &place)
{
    const std::vector<std::string> &values = keys_[key].values;
    const auto oldest = values.begin() + (count > 0 ? count - 1 : 0);

    if (seen ? std::find(oldest, values.end(), *seen) != values.end()
             : count == 0)
        return;
    t_.Guards(harm);
    t_.Fail(place + " " +
                (count > 0 ? "the acknowledged put " + ShowValue(key) + " = " +
                                 ShowValue(*oldest) + ", or a later put"
                           : "only an accepted put") +
                " of the key " + ShowValue(key),
            seen ? ShowValue(*seen) : "no value");
}

void BufferedNode::ExpectDurableOnDisk(const std::string &key)
{
    ExpectNotOlder(Harm::LostWrite, key, keys_[key].durable, keys_[key].disk,
                   "after a crash, the disk holds");
}

void BufferedNode::Put(const std::string &key, const std::string &value,
                       bool durable)
{
    uint64_t number = 0;
    const int code = buffer_.Put({key, value}, durable, &number);

    if (code == DYN_ERANGE || code == DYN_EINVAL || code == DYN_ENOMEM)
        return;
    t_.ExpectCode(DYN_OK, code, "buffer_put");
    Key &state = keys_[key];
    state.values.push_back(value);
    puts_[number] = {key, state.values.size()};
    if (durable)
        waiting_.insert(number);
    else
        state.acknowledged = state.values.size();
}

bool BufferedNode::StartWrite()
{
    Stored object;
    const int code = buffer_.Next(&object);

    if (code == DYN_ENOENT || code == DYN_ENOMEM)
        return false;
    t_.ExpectCode(DYN_OK, code, "buffer_next");
    writes_.push_back(object);
    return true;
}

void BufferedNode::FinishWrite()
{
    int code;

    if (writes_.empty())
        return;
    // If the borrowed value has changed or been freed, the disk gets garbage.
    try {
        code = buffer_.Written();
    } catch (Violation &violation) {
        violation.harm = Harm::LostWrite;
        throw;
    }
    if (code == DYN_ENOMEM)
        return;
    t_.ExpectCode(DYN_OK, code, "buffer_written");
    const Stored object = writes_.front();
    writes_.pop_front();
    keys_[object.key].disk = object.value;
    ExpectDurableOnDisk(object.key);
}

bool BufferedNode::Acknowledge()
{
    const std::optional<uint64_t> number = buffer_.Answer();

    if (!number)
        return false;
    t_.Expect(puts_.contains(*number),
              "buffer_answer returns the number of an accepted put",
              Format("put {}", *number));
    waiting_.erase(*number);
    const auto &[key, count] = puts_[*number];
    Key &state = keys_[key];
    state.durable = std::max(state.durable, count);
    state.acknowledged = std::max(state.acknowledged, count);
    ExpectDurableOnDisk(key);
    return true;
}

void BufferedNode::Read(const std::string &key)
{
    const std::optional<std::string> buffered = buffer_.Get(key);

    ExpectNotOlder(Harm::StaleRead, key, keys_[key].acknowledged,
                   buffered ? buffered : keys_[key].disk,
                   "a get from the buffer, or else from the disk, returns");
}

void BufferedNode::Drain()
{
    // The limits stop a buffer that repeats itself forever.
    size_t writes = 2 * puts_.size() + 1, answers = writes;

    do {
        FinishWrite();
        while (answers > 0 && Acknowledge())
            answers--;
    } while (writes-- > 0 && StartWrite());
    t_.Expect(writes != SIZE_MAX,
              "buffer_next returns DYN_ENOENT once every object is on disk",
              "more than twice as many writes as puts");
    for (const auto &[key, state] : keys_)
        ExpectNotOlder(Harm::LostWrite, key, state.acknowledged, state.disk,
                       "once nothing is left to write, the disk holds");
    if (!waiting_.empty())
        t_.Fail("every durable put is eventually acknowledged",
                Format("put {} is still waiting", *waiting_.begin()));
}

} // namespace judge

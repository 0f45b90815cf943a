#include "simulator/workload.h"

namespace judge
{

std::string ValueName(uint64_t number)
{
    std::string name(1, static_cast<char>('a' + number % 26));

    if (number >= 26)
        name += std::to_string(number / 26);
    return name;
}

ClientOperation GetVia(uint32_t node, const std::string &key)
{
    ClientOperation get;

    get.node = node;
    get.key = key;
    return get;
}

ClientOperation PutVia(uint32_t node, const std::string &key,
                       const std::string &value)
{
    ClientOperation put = GetVia(node, key);

    put.is_put = true;
    put.value = value;
    return put;
}

ClientOperation ClientOperation::AfterMs(uint32_t ms) const
{
    ClientOperation copy = *this;

    copy.after_ms = ms;
    return copy;
}

ClientOperation ClientOperation::WithContext() const
{
    ClientOperation copy = *this;

    copy.with_context = true;
    return copy;
}

ClientOperation ClientOperation::WithoutFailover() const
{
    ClientOperation copy = *this;

    copy.no_failover = true;
    return copy;
}

ClientOperation ClientOperation::OnlyAfterARead() const
{
    ClientOperation copy = *this;

    copy.requires_read = true;
    return copy;
}

} // namespace judge

// call_evidence.h: which items each shop instance has found in the store, or
// written to it. Stored values are not interpreted, so that a shop may keep
// extra entries such as tombstones. A value *mentions* an item if it contains
// the item's name.
#pragma once

#include "shop/day_record.h"

#include <map>
#include <set>

namespace judge
{

// Items are identified by the index of the request that adds them.
class CallEvidence
{
  public:
    explicit CallEvidence(const SalesDay &day) : day_(day)
    {
    }

    // An instance has received the result of a successful call, which wrote or
    // read these values. Report the calls in the order of their results.
    void Add(const StoreCall &call, const std::vector<std::string> &values);

    bool IsStored(size_t item) const // according to any instance's call
    {
        return stored_.contains(item);
    }

    // A summary of one instance's recent calls for a key. It covers the calls
    // that finished at most a second before the request, or later, plus the
    // last call before those, which a cache may still hold.
    struct Recent {
        size_t calls = 0;
        size_t mentions = 0;  // the calls that mention the item
        bool has_put = false; // whether a put has finished since the request
    };
    Recent RecentCalls(const CustomerRequest &request, uint32_t key,
                       size_t item) const;
    bool HasRead(uint32_t instance, uint32_t key) const
    {
        return read_.contains({instance, key});
    }

  private:
    using InstanceAndKey = std::pair<uint32_t, uint32_t>;

    struct Call {
        uint64_t done_us;
        bool is_put;
        std::vector<size_t> items; // sorted
    };

    const SalesDay &day_;
    std::map<InstanceAndKey, std::vector<Call>> calls_;
    std::set<InstanceAndKey> read_;
    std::set<size_t> stored_;
};

} // namespace judge

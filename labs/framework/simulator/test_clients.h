// test_clients.h: clients for tests that run one operation at a time.
//
// Each operation must succeed within the client's timeout. Otherwise, the test
// fails and reports the client's rule.
//
//     StoreClient client{t, &world, rule, kPutMs, kGetMs};
//     client.Put(Node(1), "x", "a");
//     const int get = client.ExpectGet(Node(2), "x", {"a"});
//     client.Put(Node(2), "x", "b", get);
#pragma once

#include "simulator/sibling_workloads.h"

namespace judge
{

// Enough time for a few round trips on a healthy network. Tests also use it as
// a margin before or after a deadline.
constexpr uint64_t kSlackMs = 10;

// A client of a register. See PutNow and GetNow.
struct RegisterClient {
    World *world;
    std::string rule;
    uint64_t timeout_ms;

    void Put(uint32_t node, const std::string &key,
             const std::string &value) const
    {
        PutNow(world, node, key, value, timeout_ms, rule);
    }
    void ExpectGet(uint32_t node, const std::string &key,
                   const std::optional<std::string> &value) const
    {
        GetNow(world, node, key, value, timeout_ms, rule);
    }
};

// A client of a store with siblings. See PutValue, GetValues and
// GetLatestValues. Only public tests may call ExpectLatest.
struct StoreClient {
    Trial &t;
    World *world;
    std::string rule;
    uint64_t put_ms, get_ms = put_ms; // timeouts

    // Returns a copy with a different timeout.
    StoreClient Within(uint64_t ms) const
    {
        return {t, world, rule, ms};
    }
    int Put(uint32_t node, const std::string &key, const std::string &value,
            int get = kWithoutContext) const
    {
        return PutValue(world, node, key, value, get, put_ms, rule);
    }
    int ExpectGet(uint32_t node, const std::string &key,
                  const std::vector<std::string> &values,
                  const std::vector<int> &because = {}) const
    {
        return GetValues(world, node, key, values, get_ms, rule, because);
    }
    int ExpectLatest(uint32_t node, const std::string &key,
                     const std::vector<std::string> &values,
                     const std::vector<int> &because = {}) const
    {
        return GetLatestValues(t, world, node, key, values, get_ms, rule,
                               because);
    }
};

} // namespace judge

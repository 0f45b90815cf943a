// histories.h: helpers that build hand-written and random histories for
// the checker tests.
#pragma once

#include "consistency/history.h"
#include "judge/cases/choices.h"

#include <gtest/gtest.h>
#include <optional>

namespace judge
{

// Returns a put of key "x" by client 1 at node 1.
inline Operation Put(int id, const std::string &value, uint64_t invoked,
                     uint64_t returned, int code = 0)
{
    Operation operation;

    operation.id = id;
    operation.client = 1;
    operation.is_put = true;
    operation.key = "x";
    operation.value = value;
    operation.invoked = invoked;
    operation.returned = returned;
    operation.code = code;
    operation.node = 1;
    return operation;
}

// Returns a get of key "x" by client 2 at node 2. If `value` is unset, the get
// returned no value.
inline Operation Get(int id, const std::optional<std::string> &value,
                     uint64_t invoked, uint64_t returned, int code = 0)
{
    Operation operation;

    operation.id = id;
    operation.client = 2;
    operation.key = "x";
    if (value)
        operation.values = {*value};
    operation.invoked = invoked;
    operation.returned = returned;
    operation.code = code;
    operation.node = 2;
    return operation;
}

inline Operation Of(Operation operation, const std::string &key)
{
    operation.key = key;
    return operation;
}

// Parameters for DrawReal, which generates a linearizable history. Each
// operation takes effect atomically between its invocation and its return. A
// put with an unknown outcome takes effect later, or never.
struct RealRegister {
    int operations = 60, clients = 5, keys = 1;
    int unknown = 0; // percentage of puts with an unknown outcome
};
History DrawReal(Choices &choices, const RealRegister &config);

// Generates a short, arbitrary history, which may contain repeated values,
// invented values, errors and missing replies.
History DrawAny(Choices &choices, int max_operations);

// Returns whether the whole history is linearizable, by trying every order of
// its operations.
bool HasOrderByBruteForce(const History &history);

} // namespace judge

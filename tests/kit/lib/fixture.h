// fixture.h: the fixture for the tests of labs/framework/lib.
#pragma once

#include "kit/slices.h"

extern "C" {
#include "env/effects.h"
#include "store/memory.h"
#include "wire/wire.h"

void *counted_malloc(size_t size);
}

#include <functional>
#include <gtest/gtest.h>
#include <vector>

// Provides node 1 of five with an in-memory store, and fails a test that leaks.
class LibraryTest : public testing::Test
{
  protected:
    LibraryTest();
    ~LibraryTest() override;

    // Returns the current event's effects of one kind.
    std::vector<effect> Recorded(effect_kind kind) const;

    // Returns the value in the local store, or "" if there is none.
    std::string Stored(const std::string &key) const;

    // Fails each allocation of `call` in turn, and expects DYN_ENOMEM without a
    // leak. The last call has enough memory, and must succeed.
    static void FailEachAllocation(const std::function<int()> &call);

    static size_t LiveBlocks();

    store *store_ = store_memory();
    env *env_ = env_open(store_, 1);
    config config_ = {};
};

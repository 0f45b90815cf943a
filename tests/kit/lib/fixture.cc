#include "kit/lib/fixture.h"

#include <cstdlib>
#include <utility>

namespace
{

size_t live_blocks = 0;
int allocations_until_failure = 0; // 0 if no allocation is to fail

bool MayAllocate()
{
    return allocations_until_failure == 0 || --allocations_until_failure > 0;
}

} // namespace

// tests/project.mk redirects the library's allocations to these functions.
extern "C" {

void *counted_realloc(void *old, size_t size)
{
    if (!MayAllocate())
        return nullptr;
    live_blocks += old == nullptr;
    return realloc(old, size);
}

void *counted_malloc(size_t size)
{
    return counted_realloc(nullptr, size);
}

void *counted_calloc(size_t count, size_t size)
{
    if (!MayAllocate())
        return nullptr;
    live_blocks++;
    return calloc(count, size);
}

void counted_free(void *block)
{
    live_blocks -= block != nullptr;
    free(block);
}
}

LibraryTest::LibraryTest()
{
    static const node_id members[] = {1, 2, 3, 4, 5};

    config_.self = config_.disk = 1;
    config_.members = members;
    config_.member_count = std::size(members);
    config_.ring = {static_cast<ring_strategy>(1), 8, 0, 0};
    config_.n = 3;
    config_.r = config_.w = 2;
    config_.retry_ms = 100;
    config_.give_up_ms = 2000;
    live_blocks = 0;
    env_begin(env_, 0);
}

LibraryTest::~LibraryTest()
{
    EXPECT_EQ(live_blocks, 0u) << "blocks were leaked";
    env_close(env_);
    store_->engine->close(store_);
}

std::vector<effect> LibraryTest::Recorded(effect_kind kind) const
{
    size_t count;
    const effect *effects = env_effects(env_, &count);
    std::vector<effect> found;

    for (size_t i = 0; i < count; i++)
        if (effects[i].kind == kind)
            found.push_back(effects[i]);
    return found;
}

std::string LibraryTest::Stored(const std::string &key) const
{
    slice value = {};

    (void)env_get(env_, Slice(key), &value);
    return Text(value);
}

void LibraryTest::FailEachAllocation(const std::function<int()> &call)
{
    const size_t before = live_blocks;

    for (int nth = 1;; nth++) {
        allocations_until_failure = nth;
        const int rv = call();

        if (std::exchange(allocations_until_failure, 0) > 0) {
            EXPECT_GT(nth, 1) << "nothing was allocated";
            EXPECT_EQ(rv, DYN_OK);
            return;
        }
        ASSERT_EQ(rv, DYN_ENOMEM) << "allocation " << nth;
        ASSERT_EQ(live_blocks, before) << "allocation " << nth;
    }
}

size_t LibraryTest::LiveBlocks()
{
    return live_blocks;
}

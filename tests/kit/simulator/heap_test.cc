// heap_test.cc: tests the heap that student code uses on direct nodes,
// including which bytes it poisons.
#include <gtest/gtest.h>

#include <cstring>
#include <set>
#include <string>

extern "C" {
#include "simulator/direct_heap.h"

void *host_malloc(size_t size);
void *host_realloc(void *old, size_t size);
int host_posix_memalign(void **out, size_t alignment, size_t size);
void host_free(void *address);

// Stubs for the AddressSanitizer functions, since world-test is not linked with
// the sanitizer.
void __asan_poison_memory_region(const volatile void *address, size_t size);
void __asan_unpoison_memory_region(const volatile void *address, size_t size);
}

namespace
{

bool tracking = false;
std::set<uintptr_t> poisoned;

void Mark(const volatile void *address, size_t size, bool is_poisoned)
{
    const auto first = reinterpret_cast<uintptr_t>(address);

    for (size_t i = 0; tracking && i < size; i++)
        if (is_poisoned)
            poisoned.insert(first + i);
        else
            poisoned.erase(first + i);
}

} // namespace

void __asan_poison_memory_region(const volatile void *address, size_t size)
{
    Mark(address, size, true);
}

void __asan_unpoison_memory_region(const volatile void *address, size_t size)
{
    Mark(address, size, false);
}

namespace judge
{
namespace
{

bool IsAccessible(const char *address)
{
    return !poisoned.contains(reinterpret_cast<uintptr_t>(address));
}

class DirectHeap : public testing::Test
{
  protected:
    void SetUp() override
    {
        // Chunks left over from earlier tests are poisoned again when this heap
        // is closed.
        tracking = true;
        heap_ = direct_heap_open();
        direct_heap_enter(heap_);
    }
    void TearDown() override
    {
        direct_heap_close(heap_);
        tracking = false;
        poisoned.clear();
    }

    direct_heap *heap_ = nullptr;
};

TEST_F(DirectHeap, BlockIsAccessibleUntilFreed)
{
    // Closing a heap poisons all the memory that it allocated.
    host_malloc(1000);
    direct_heap_close(heap_);
    heap_ = direct_heap_open();
    direct_heap_enter(heap_);

    char *const block = static_cast<char *>(host_malloc(13));
    char *const next = static_cast<char *>(host_malloc(1));
    EXPECT_TRUE(IsAccessible(block) && IsAccessible(block + 12) &&
                IsAccessible(next));
    EXPECT_FALSE(IsAccessible(block - 1));
    EXPECT_FALSE(IsAccessible(next - 1));
    EXPECT_EQ(direct_heap_held(heap_), 2u);

    host_free(block);
    EXPECT_FALSE(IsAccessible(block));
    EXPECT_TRUE(IsAccessible(next));
    EXPECT_EQ(direct_heap_held(heap_), 1u);
    // Freed memory is not reused until the heap is closed.
    EXPECT_NE(host_malloc(13), block);
}

TEST_F(DirectHeap, ReallocPreservesContents)
{
    char *block = static_cast<char *>(host_malloc(3));

    std::memcpy(block, "abc", 3);
    for (size_t size = 4; size < 200 * 1000; size *= 3) {
        block = static_cast<char *>(host_realloc(block, size));
        ASSERT_NE(block, nullptr);
        EXPECT_EQ(std::memcmp(block, "abc", 3), 0);
        EXPECT_EQ(reinterpret_cast<uintptr_t>(block) % 16, 0u);
        std::memset(block + 3, 0, size - 3);
    }
    EXPECT_EQ(direct_heap_held(heap_), 1u);
    host_free(block);
    EXPECT_EQ(direct_heap_held(heap_), 0u);
}

TEST_F(DirectHeap, FillsNewBlocksWithAFixedPattern)
{
    // The fixed fill pattern makes a run reproducible even if it reads
    // uninitialised memory.
    tracking = false;
    for (int run = 0; run < 3; run++) {
        for (size_t size = 1; size < 3000; size += 7) {
            char *const block = static_cast<char *>(host_malloc(size));

            ASSERT_EQ(std::string(block, size), std::string(size, '\xa5'));
            std::memset(block, run, size);
        }
        direct_heap_close(heap_);
        heap_ = direct_heap_open();
        direct_heap_enter(heap_);
    }
}

TEST_F(DirectHeap, AllocatesManyBlocks)
{
    tracking = false; // tracking every byte would be too slow here
    for (int i = 0; i < 100 * 1000; i++) {
        char *const block = static_cast<char *>(host_malloc(100));

        ASSERT_NE(block, nullptr);
        std::memset(block, i, 100);
        if (i % 2 == 0)
            host_free(block);
    }
    EXPECT_EQ(direct_heap_held(heap_), 50 * 1000u);
}

TEST_F(DirectHeap, AlignsBlocks)
{
    void *block = nullptr;

    ASSERT_EQ(host_posix_memalign(&block, 4096, 10), 0);
    EXPECT_EQ(reinterpret_cast<uintptr_t>(block) % 4096, 0u);
    host_free(block);
}

TEST_F(DirectHeap, AbortsOnDoubleFree)
{
    void *const block = host_malloc(8);

    host_free(block);
    EXPECT_DEATH(host_free(block), "");
}

} // namespace
} // namespace judge

// latency_test.cc: checks the latency histogram's percentiles against a sorted
// list.
#include <algorithm>
#include <gtest/gtest.h>
#include <memory>
#include <random>
#include <vector>

extern "C" {
#include "runtime/latency.h"
}

namespace judge
{
namespace
{

TEST(Latency, EmptyHistogramReturnsZero)
{
    const auto empty = std::make_unique<latency>();

    EXPECT_EQ(0u, latency_percentile(empty.get(), 500000));
    EXPECT_EQ(0u, latency_percentile(empty.get(), 1000000));
}

TEST(Latency, IsExactForSmallValues)
{
    const auto histogram = std::make_unique<latency>();

    for (uint64_t us = 1; us <= 50; us++)
        latency_add(histogram.get(), us);
    EXPECT_EQ(1u, latency_percentile(histogram.get(), 0));
    EXPECT_EQ(1u, latency_percentile(histogram.get(), 20000));
    EXPECT_EQ(2u, latency_percentile(histogram.get(), 20001));
    EXPECT_EQ(25u, latency_percentile(histogram.get(), 500000));
    EXPECT_EQ(50u, latency_percentile(histogram.get(), 1000000));
}

TEST(Latency, AcceptsTheFullRange)
{
    const auto histogram = std::make_unique<latency>();

    latency_add(histogram.get(), 0);
    latency_add(histogram.get(), UINT64_MAX);
    EXPECT_EQ(0u, latency_percentile(histogram.get(), 500000));
    EXPECT_EQ(UINT64_MAX, latency_percentile(histogram.get(), 1000000));
}

TEST(Latency, RelativeErrorIsAtMostOneIn256)
{
    std::mt19937_64 random(1);

    for (int round = 0; round < 20; round++) {
        const auto histogram = std::make_unique<latency>();
        std::vector<uint64_t> all;

        for (int i = 0; i < 1000; i++) {
            all.push_back(random() >> random() % 64);
            latency_add(histogram.get(), all.back());
        }
        std::ranges::sort(all);
        for (const uint32_t per_million :
             {1000u, 250000u, 500000u, 990000u, 999000u, 1000000u}) {
            const uint64_t exact = all[per_million / 1000 - 1],
                           seen =
                               latency_percentile(histogram.get(), per_million);

            EXPECT_GE(seen, exact);
            EXPECT_LE(seen - exact, exact / 256) << exact;
        }
        EXPECT_EQ(all.back(), latency_percentile(histogram.get(), 1000000));
    }
}

TEST(Latency, MergeEqualsAddingAllSamples)
{
    const auto all = std::make_unique<latency>(),
               first = std::make_unique<latency>(),
               second = std::make_unique<latency>();

    for (uint64_t us = 1; us <= 10000; us++) {
        latency_add(all.get(), us * us);
        latency_add(us % 3 == 0 ? first.get() : second.get(), us * us);
    }
    latency_merge(first.get(), second.get());
    EXPECT_EQ(all->count, first->count);
    EXPECT_EQ(all->max_us, first->max_us);
    EXPECT_DOUBLE_EQ(latency_mean(all.get()), latency_mean(first.get()));
    for (uint32_t per_million = 0; per_million <= 1000000; per_million += 1000)
        EXPECT_EQ(latency_percentile(all.get(), per_million),
                  latency_percentile(first.get(), per_million));
}

} // namespace
} // namespace judge

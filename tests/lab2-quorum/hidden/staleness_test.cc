// staleness_test.cc: hidden tests of part D (staleness and
// availability).
#include "lab2-quorum/staleness_model.h"

#include <algorithm>
#include <cmath>

namespace judge
{
namespace
{

// The sum of two 32-bit delays can overflow 32 bits.
GRADED_TEST(StalenessSingleTrial, AvoidsOverflow,
            "staleness_once handles delays of up to 2^32 - 1 us and up to 64 "
            "replicas.")
{
    const uint32_t max = UINT32_MAX;
    std::vector<staleness_delays> many(64);
    staleness_outcome seen;

    for (uint32_t i = 0; i < 64; i++)
        many[i] = {1000000 * (i * 37 % 64), i % 5, 100 * (i * 11 % 64), i % 7};
    const struct {
        quorum_sizes sizes;
        std::vector<staleness_delays> delays;
    } cases[] = {
        {{1, 1, 1, 0}, {{max, max, max, max}}},
        {{2, 1, 1, 0}, {{max, 0, 0, 0}, {0, 0, 0, 1}}},
        {{2, 2, 2, 0}, {{max, max, 0, 0}, {0, 0, max, max}}},
        {{2, 1, 1, 0}, {{max, max, 0, 1}, {0, max, max, 1}}},
        {{3, 1, 2, 0}, {{max, 0, 0, 0}, {0, max, 1, 1}, {max, max, 1, 1}}},
        {{64, 1, 1, 0}, many},
        {{64, 5, 3, 0}, many},
        {{64, 32, 32, 0}, many},
        {{64, 64, 64, 0}, many},
    };
    for (const auto &c : cases) {
        t.ExpectCode(DYN_OK, StudentOnce(t, c.sizes, c.delays, &seen),
                     "staleness_once with valid arguments");
        ExpectOutcome(t, OutcomeOf(c.sizes, c.delays), seen);
    }
}

// Reusing a random draw across replicas or trials correlates the delays and
// biases the prediction.
GRADED_PROPERTY(StalenessMonteCarlo, SamplesDelaysIndependently, /*cases=*/12,
                "Every delay is drawn independently, and a second call "
                "continues from the generator's current state.")
{
    const Legs likely[] = {{{0, 10}, {0, 10}, {0, 10}, {0, 10}},
                           {{1, 2, 30}, {5}, {1, 8}, {2}},
                           {{4, 11}, {1, 2, 20}, {0}, {3, 6}}};
    const Legs &legs = likely[t.Choose(3)];
    quorum_sizes sizes = ChooseStalenessSizes(t, /*max=*/3);
    uint64_t seed = t.Choose(1u << 20), again = seed, third;
    std::vector<staleness_outcome> first, second, next;

    while (CombinationCount(sizes, legs) > 10000)
        sizes = {sizes.n - 1, 1, 1, 0};
    CompareSimulation(t, sizes, legs, seed);
    // The same seed must reproduce the outcomes, and continuing with the
    // advanced generator must produce different outcomes.
    sizes = {3, 1, 1, 0};
    const auto simulate = [&](uint64_t *generator,
                              std::vector<staleness_outcome> *outcomes) {
        t.ExpectCode(
            DYN_OK,
            StudentMany(t, sizes, legs, generator, /*count=*/60, outcomes),
            "staleness_many with valid arguments");
    };
    simulate(&seed, &first);
    simulate(&again, &second);
    third = seed;
    simulate(&third, &next);
    bool same = true, stuck = true;
    for (size_t i = 0; i < 60; i++) {
        same = same && Show(first.at(i)) == Show(second.at(i));
        stuck = stuck && Show(first.at(i)) == Show(next.at(i));
    }
    t.Expect(same && seed == again,
             "the same arguments produce the same outcomes and leave the "
             "generator in the same state",
             "different outcomes or a different generator state");
    t.Expect(!stuck && seed != third,
             "a second call that continues with the same generator produces "
             "different outcomes",
             "the same 60 outcomes again, or an unchanged generator state");
}

// Catches a 16-bit index or count, and a fixed-size buffer.
GRADED_TEST(Staleness, UsesAllOfALongArray,
            "Every sample and every outcome counts, including those at the "
            "end of a long array.")
{
    // Only the elements after the first 2^16 are nonzero.
    constexpr size_t kZeros = 1 << 16, kSize = kZeros + kZeros / 16;
    constexpr uint32_t kDelayUs = 9;
    std::vector<uint32_t> times(kZeros);
    std::vector<staleness_outcome> outcomes;
    uint64_t seed = 1, wait_us = 0;

    times.resize(kSize, kDelayUs);
    // Each trial draws 64 write delays, and its put waits for the longest.
    t.ExpectCode(DYN_OK,
                 StudentMany(t, {/*n=*/64, /*r=*/1, /*w=*/64, /*f=*/0},
                             {times, {0}, {0}, {0}}, &seed, /*count=*/8,
                             &outcomes),
                 "staleness_many with valid arguments");
    t.Expect(std::ranges::any_of(
                 outcomes, [](const auto &each) { return each.put_us > 0; }),
             "some of the 512 write delays are among the last 4,096 samples",
             "every write delay was 0");
    const double fresh = StudentFresh(t, times, /*t_us=*/0);
    t.Expect(std::fabs(fresh - double{kZeros} / kSize) < 1e-6,
             std::to_string(double{kZeros} / kSize), std::to_string(fresh));
    // This array is shorter, because staleness_wait may take quadratic time.
    times.assign(1100, 0);
    times.back() = kDelayUs;
    t.ExpectCode(DYN_OK, StudentWait(t, times, /*share=*/1, &wait_us),
                 "staleness_wait with valid arguments");
    t.Expect(wait_us == kDelayUs, std::to_string(kDelayUs),
             std::to_string(wait_us));
}

// Availability is quoted in nines, so small errors close to 1 matter.
GRADED_TEST(Staleness, IsAccurateForExtremeInputs,
            "Availability is accurate to within 1e-9 for up to 64 replicas, "
            "and results are correct at the limits of every argument's range.")
{
    const double probabilities[] = {0,   1e-9,  0.01,     0.5,
                                    0.9, 0.999, 1 - 1e-9, 1};
    // Each entry is {N, R, W, f}.
    const quorum_sizes cases[] = {{64, 1, 64, 0},  {64, 32, 33, 0},
                                  {64, 63, 20, 0}, {64, 50, 58, 0},
                                  {13, 7, 4, 0},   {1, 1, 1, 0}};

    for (const quorum_sizes &sizes : cases)
        for (const double up : probabilities) {
            staleness_availability seen, expected = {0, 0, 0};
            long double choose = 1; // n choose k

            for (uint32_t k = 0; k <= sizes.n; k++) {
                const double likely = static_cast<double>(
                    choose * std::pow(static_cast<long double>(up), k) *
                    std::pow(1 - static_cast<long double>(up), sizes.n - k));

                expected.r_up += k >= sizes.r ? likely : 0;
                expected.w_up += k >= sizes.w ? likely : 0;
                expected.both_up += k >= sizes.r && k >= sizes.w ? likely : 0;
                choose = choose * (sizes.n - k) / (k + 1);
            }
            t.ExpectCode(DYN_OK, StudentAvailable(t, sizes, up, &seen),
                         "staleness_available with valid arguments");
            ExpectAvailability(t, expected, seen);
        }
    const uint32_t max = UINT32_MAX;
    const struct {
        std::vector<uint32_t> fresh_after;
        double share;
        uint64_t expected;
    } waits[] = {{{max}, 1, max},
                 {{max, 0, max, 5}, 1, max},
                 {{max, 0, max, 5}, 0.5, 5},
                 {{max, 0, max, 5}, 0.25, 0},
                 {{max, 7, max, 5}, 0, 0},
                 {{0, 0}, 1, 0},
                 {{1u << 31, 1}, 1, 1u << 31}};
    for (const auto &c : waits) {
        uint64_t seen = 0;

        t.ExpectCode(DYN_OK, StudentWait(t, c.fresh_after, c.share, &seen),
                     "staleness_wait with valid arguments");
        t.Expect(seen == c.expected, std::to_string(c.expected),
                 std::to_string(seen));
    }
}

} // namespace
} // namespace judge

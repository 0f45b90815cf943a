#include "lab2-quorum/staleness_model.h"

#include <algorithm>
#include <cmath>
#include <set>

namespace judge
{
namespace
{

constexpr size_t kModelTrials = 20000;

std::string Percent(double share)
{
    return Format("{:.2f} %", 100 * share);
}

std::string Real(double number)
{
    return Format("{:.15g}", number);
}

// Returns the earliest time by which `needed` of the given times have passed.
uint64_t TimeOfNthArrival(const std::vector<uint64_t> &times, uint32_t needed)
{
    uint64_t earliest = UINT64_MAX;

    for (const uint64_t candidate : times) {
        uint32_t arrived = 0;

        for (const uint64_t time : times)
            arrived += time <= candidate;
        if (arrived >= needed)
            earliest = std::min(earliest, candidate);
    }
    return earliest;
}

// Compares an observed distribution with the exact distribution. The two
// cumulative distribution functions must not differ by more than `tolerance` at
// any point.
void CompareDistributions(Trial &t, const std::string &what,
                          const Distribution &expected,
                          const std::vector<uint64_t> &seen, double tolerance)
{
    std::map<uint64_t, size_t> counts;
    double cumulative = 0, share = 0;

    for (const uint64_t time : seen)
        counts[time]++;
    for (const auto &[time, count] : counts)
        t.Expect(expected.contains(time),
                 what + " is a value that can result from some combination of "
                        "the samples",
                 Format("{} us, {} times, but no combination of the samples "
                        "produces it",
                        time, count));
    for (const auto &[time, probability] : expected) {
        cumulative += probability;
        share += static_cast<double>(counts[time]) /
                 static_cast<double>(seen.size());
        t.Expect(
            std::fabs(cumulative - share) <= tolerance,
            Format("{} is {} us or less with probability {}", what, time,
                   Percent(cumulative)),
            Format("{} of {} trials, which is too far off to be sampling error",
                   Percent(share), seen.size()));
    }
}

} // namespace

staleness_outcome OutcomeOf(const quorum_sizes &sizes,
                            const std::vector<staleness_delays> &delays)
{
    std::vector<uint64_t> acks, answers;
    std::vector<size_t> order;
    staleness_outcome outcome = {};

    for (size_t i = 0; i < delays.size(); i++) {
        acks.push_back(uint64_t{delays[i].write_us} + delays[i].ack_us);
        answers.push_back(uint64_t{delays[i].read_us} + delays[i].response_us);
        order.push_back(i);
    }
    outcome.put_us = TimeOfNthArrival(acks, sizes.w);
    outcome.get_us = TimeOfNthArrival(answers, sizes.r);
    std::ranges::stable_sort(
        order, [&](size_t a, size_t b) { return answers[a] < answers[b]; });
    order.resize(sizes.r);

    // A get can first become fresh only at time 0, or at a start time for which
    // its request and the put's value reach some replica simultaneously.
    std::vector<uint64_t> candidates = {0};
    for (const staleness_delays &of : delays) {
        const uint64_t asked = outcome.put_us + of.read_us;

        if (of.write_us > asked)
            candidates.push_back(of.write_us - asked);
    }
    std::ranges::sort(candidates);
    for (const uint64_t begins : candidates)
        for (const size_t i : order)
            if (outcome.put_us + begins + delays[i].read_us >=
                delays[i].write_us) {
                outcome.fresh_after_us = static_cast<uint32_t>(begins);
                return outcome;
            }
    throw std::logic_error("the model found no time at which the get is fresh");
}

double CombinationCount(const quorum_sizes &sizes, const Legs &legs)
{
    return std::pow(static_cast<double>(legs.write.size()) *
                        static_cast<double>(legs.ack.size()) *
                        static_cast<double>(legs.read.size()) *
                        static_cast<double>(legs.response.size()),
                    sizes.n);
}

OutcomeDistributions DistributionsOf(const quorum_sizes &sizes,
                                     const Legs &legs)
{
    const std::vector<uint32_t> *const each[] = {&legs.write, &legs.ack,
                                                 &legs.read, &legs.response};
    std::vector<size_t> drawn(4 * size_t(sizes.n), 0);
    std::vector<staleness_delays> delays(sizes.n);
    const double probability = 1 / CombinationCount(sizes, legs);
    OutcomeDistributions distributions;

    for (;;) {
        for (size_t i = 0; i < sizes.n; i++)
            delays[i] = {legs.write[drawn[4 * i]], legs.ack[drawn[4 * i + 1]],
                         legs.read[drawn[4 * i + 2]],
                         legs.response[drawn[4 * i + 3]]};
        const staleness_outcome outcome = OutcomeOf(sizes, delays);
        distributions.put[outcome.put_us] += probability;
        distributions.get[outcome.get_us] += probability;
        distributions.fresh_after[outcome.fresh_after_us] += probability;

        // Advance to the next combination by incrementing `drawn` as a
        // mixed-radix number with 4n digits.
        size_t digit = 0;
        while (digit < drawn.size() &&
               ++drawn[digit] == each[digit % 4]->size())
            drawn[digit++] = 0;
        if (digit == drawn.size())
            return distributions;
    }
}

staleness_availability AvailabilityOf(const quorum_sizes &sizes, double up)
{
    staleness_availability sum = {0, 0, 0};

    for (uint32_t set = 0; set < 1u << sizes.n; set++) {
        uint32_t are_up = 0;
        double probability = 1;

        for (uint32_t node = 0; node < sizes.n; node++) {
            const bool is_up = (set >> node & 1) == 1;

            are_up += is_up;
            probability *= is_up ? up : 1 - up;
        }
        sum.r_up += are_up >= sizes.r ? probability : 0;
        sum.w_up += are_up >= sizes.w ? probability : 0;
        sum.both_up += are_up >= sizes.r && are_up >= sizes.w ? probability : 0;
    }
    return sum;
}

quorum_sizes ChooseStalenessSizes(Trial &t, uint32_t max)
{
    quorum_sizes sizes = {};

    sizes.n = static_cast<uint32_t>(t.Between(1, max));
    sizes.r = static_cast<uint32_t>(t.Between(1, sizes.n));
    sizes.w = static_cast<uint32_t>(t.Between(1, sizes.n));
    return sizes;
}

std::vector<staleness_delays> ChooseDelays(Trial &t, uint32_t n, uint32_t bound)
{
    std::vector<staleness_delays> delays(n);
    std::set<uint32_t> reply_times;

    for (staleness_delays &of : delays) {
        // Make writes slower than reads. Otherwise, nearly every get would be
        // fresh.
        of.write_us = static_cast<uint32_t>(t.Choose(4 * uint64_t{bound}));
        of.ack_us = static_cast<uint32_t>(t.Choose(bound));
        of.read_us = static_cast<uint32_t>(t.Choose(bound));
        of.response_us = static_cast<uint32_t>(t.Choose(bound));
        while (!reply_times.insert(of.read_us + of.response_us).second)
            of.response_us++;
    }
    return delays;
}

void ExpectOutcome(Trial &t, const staleness_outcome &expected,
                   const staleness_outcome &seen)
{
    t.Expect(seen.put_us == expected.put_us && seen.get_us == expected.get_us &&
                 seen.fresh_after_us == expected.fresh_after_us,
             Show(expected), Show(seen));
}

void CompareSimulation(Trial &t, const quorum_sizes &sizes, const Legs &legs,
                       uint64_t seed)
{
    const OutcomeDistributions expected = DistributionsOf(sizes, legs);
    std::vector<staleness_outcome> outcomes;
    std::vector<uint64_t> put, get, fresh_after;

    t.ExpectCode(DYN_OK,
                 StudentMany(t, sizes, legs, &seed, kModelTrials, &outcomes),
                 "staleness_many with valid arguments");
    for (const staleness_outcome &outcome : outcomes) {
        put.push_back(outcome.put_us);
        get.push_back(outcome.get_us);
        fresh_after.push_back(outcome.fresh_after_us);
    }
    // By the Dvoretzky-Kiefer-Wolfowitz-Massart inequality, the probability of
    // exceeding the tolerance anywhere is at most 2 exp(-2 n tolerance^2).
    // Choose the tolerance that makes this bound 10^-10.
    const double tolerance = std::sqrt(std::log(2e10) / (2.0 * kModelTrials));
    CompareDistributions(t, "put_us", expected.put, put, tolerance);
    CompareDistributions(t, "get_us", expected.get, get, tolerance);
    CompareDistributions(t, "fresh_after_us", expected.fresh_after, fresh_after,
                         tolerance);
}

void ExpectAvailability(Trial &t, const staleness_availability &expected,
                        const staleness_availability &seen)
{
    const struct {
        const char *name;
        double expected, seen;
    } numbers[] = {{"r_up", expected.r_up, seen.r_up},
                   {"w_up", expected.w_up, seen.w_up},
                   {"both_up", expected.both_up, seen.both_up}};

    for (const auto &number : numbers)
        t.Expect(
            std::fabs(number.seen - number.expected) <= 1e-9,
            Format("{} {}, to within 1e-9", number.name, Real(number.expected)),
            std::string(number.name) + " " + Real(number.seen));
}

} // namespace judge

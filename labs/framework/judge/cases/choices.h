// choices.h: the single source of nondeterminism in a test.
//
// A test calls Choose(n) to get a number below n, and builds its inputs from
// the results. The numbers come from a seed, a recorded list, a fuzzer's input,
// or an exhaustive enumeration (schedule_enumerator.h).
//
// Once a recorded list is exhausted, every choice is 0. Truncating a list or
// zeroing its entries therefore always yields a valid, simpler input, which is
// how failing cases are shrunk (shrink.h). Write tests so that 0 selects the
// simplest alternative.
#pragma once

#include <algorithm>
#include <cstdint>
#include <random>
#include <vector>

namespace judge
{

// Receives a callback for each Choices::Turn call that is made after the
// recorded list is exhausted.
class TurnObserver
{
  public:
    // `at` is the index of the choice. May throw to end the run.
    virtual void AtTurn(size_t at, uint64_t bound, uint64_t state) = 0;

  protected:
    ~TurnObserver() = default;
};

class Choices
{
  public:
    static constexpr uint64_t kFullSizeCase = 3;

    // `number` is the position of the case in its test (see Scaled).
    explicit Choices(uint64_t seed, uint64_t number = kFullSizeCase);
    explicit Choices(std::vector<uint64_t> recorded);
    // `observer` may be null, and must outlive this object.
    Choices(std::vector<uint64_t> recorded, TurnObserver *observer);
    // Takes choices from a fuzzer's input. Each choice consumes as few bytes as
    // its bound requires, in little-endian order.
    static Choices OfBytes(const uint8_t *bytes, size_t size);
    // Like Choices(seed), but most choices from a small range are its minimum
    // or its maximum. With seed 0, all choices are 0.
    static Choices AtBoundaries(uint64_t seed);

    uint64_t Choose(uint64_t bound); // result is in [0, bound); bound >= 1

    // These three functions let a test shape the distribution of its seeded
    // cases, while it records only their contents. The result of Unrecorded or
    // Scaled may affect a case only through the `seeded` argument of ChooseAs.
    //
    // Like Choose, but returns `seeded` if the choices come from a seed.
    uint64_t ChooseAs(uint64_t bound, uint64_t seeded);
    // Returns a random number below `bound` without recording it as a choice.
    uint64_t Unrecorded(uint64_t bound)
    {
        return random_() % bound;
    }
    // Reduces a size in a test's first cases. Most bugs then fail a small case,
    // which is quick to shrink.
    uint64_t Scaled(uint64_t size) const
    {
        return size * (std::min(number_, kFullSizeCase) + 1) /
               (kFullSizeCase + 1);
    }

    // Makes a scheduling choice. A schedule enumerator tries every value of
    // such a choice. With any other source of choices, this is the same as
    // Choose. `state` is a hash of the run's state. Runs with equal hashes must
    // have the same possible continuations. May throw DuplicateState.
    uint64_t Turn(uint64_t bound, uint64_t state);

    // Returns all choices made so far, which can be used to replay the run.
    const std::vector<uint64_t> &Taken() const
    {
        return taken_;
    }

  private:
    enum class Source { Seed, Boundaries, List, Bytes };

    Source source_;
    std::vector<uint64_t> script_, taken_;
    std::vector<uint8_t> bytes_;
    size_t bytes_read_ = 0;
    uint64_t number_ = kFullSizeCase;
    std::mt19937_64 random_;
    TurnObserver *observer_ = nullptr;
};

// Combines two numbers into a seed that changes if either number changes.
uint64_t MixSeed(uint64_t a, uint64_t b);

} // namespace judge

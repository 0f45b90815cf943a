// choices.h: one source of all that is not determined.
//
// A test asks choose(n) for a number below n and builds its inputs from the
// answers. The answers come from a seed, from a recorded list, from a fuzzer's
// bytes or from an odometer that tries them all (schedule_enumerator.h). Beyond the end of
// a list they are 0. So a list can be cut and zeroed, and what comes out is still
// an input, only a simpler one: that is how a failing case shrinks (shrink.h).
// Make choice 0 the simplest one.
#pragma once

#include <cstdint>
#include <random>
#include <vector>

namespace judge
{

// Is notified of each call of Choices::Turn beyond the end of a recorded list.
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
    explicit Choices(uint64_t seed);
    explicit Choices(std::vector<uint64_t> recorded);
    // `observer` may be null, and must outlive this object.
    Choices(std::vector<uint64_t> recorded, TurnObserver *observer);
    // As few bytes a choice as its bound needs, the lowest first.
    static Choices OfBytes(const uint8_t *bytes, size_t size);

    uint64_t Choose(uint64_t bound); // [0, bound); bound >= 1

    // A choice of which an odometer tries every answer; other sources treat it like Choose.
    // Equal states mean that the same can follow. Throws DuplicateState.
    uint64_t Turn(uint64_t bound, uint64_t state);

    // All answers so far, to be played again.
    const std::vector<uint64_t> &Taken() const
    {
        return taken_;
    }

  private:
    enum class Source { Seed, List, Bytes };

    Source source_;
    std::vector<uint64_t> script_, taken_;
    std::vector<uint8_t> bytes_;
    size_t bytes_read_ = 0;
    std::mt19937_64 random_;
    TurnObserver *observer_ = nullptr;
};

// Mixes numbers into a seed that differs whenever one of them does.
uint64_t MixSeed(uint64_t a, uint64_t b);

} // namespace judge

#include "judge/cases/choices.h"

#include <utility>

namespace judge
{

Choices::Choices(uint64_t seed, uint64_t number)
    : source_(Source::Seed), number_(number), random_(seed)
{
}

Choices::Choices(std::vector<uint64_t> recorded)
    : Choices(std::move(recorded), nullptr)
{
}

Choices::Choices(std::vector<uint64_t> recorded, TurnObserver *observer)
    : source_(Source::List), script_(std::move(recorded)), observer_(observer)
{
}

Choices Choices::OfBytes(const uint8_t *bytes, size_t size)
{
    Choices choices{std::vector<uint64_t>()};

    choices.source_ = Source::Bytes;
    choices.bytes_.assign(bytes, bytes + size);
    return choices;
}

Choices Choices::AtBoundaries(uint64_t seed)
{
    Choices choices(seed);

    choices.source_ = seed == 0 ? Source::List : Source::Boundaries;
    return choices;
}

uint64_t Choices::Choose(uint64_t bound)
{
    // Larger ranges are keys, seeds and hashes rather than sizes.
    constexpr uint64_t kMaxSmallRange = 1 << 16;
    uint64_t value = 0;

    switch (source_) {
    case Source::Seed:
        value = random_() % bound; // modulo bias does not matter in tests
        break;
    case Source::Boundaries:
        if (const uint64_t kind = random_() % 4;
            kind == 3 || bound > kMaxSmallRange)
            value = random_() % bound;
        else if (kind == 2)
            value = bound - 1;
        break;
    case Source::List:
        if (taken_.size() < script_.size())
            value = script_[taken_.size()] % bound;
        break;
    case Source::Bytes:
        for (unsigned shift = 0; shift < 64 && (bound - 1) >> shift != 0 &&
                                 bytes_read_ < bytes_.size();
             shift += 8)
            value |= uint64_t{bytes_[bytes_read_++]} << shift;
        value %= bound;
        break;
    }
    taken_.push_back(value);
    return value;
}

uint64_t Choices::ChooseAs(uint64_t bound, uint64_t seeded)
{
    return source_ == Source::Seed ? taken_.emplace_back(seeded % bound)
                                   : Choose(bound);
}

uint64_t Choices::Turn(uint64_t bound, uint64_t state)
{
    if (observer_ != nullptr && taken_.size() >= script_.size())
        observer_->AtTurn(taken_.size(), bound, state);
    return Choose(bound);
}

uint64_t MixSeed(uint64_t a, uint64_t b)
{
    uint64_t z = a * 0x9e3779b97f4a7c15u + b + 0x632be59bd9b4e019u;

    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9u;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebu;
    return z ^ (z >> 31);
}

} // namespace judge

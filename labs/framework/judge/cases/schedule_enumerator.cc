#include "judge/cases/schedule_enumerator.h"

#include "judge/support/format.h"

#include <algorithm>
#include <stdexcept>
#include <string>
#include <utility>

namespace judge
{
namespace
{

constexpr unsigned kAtBits = 12, kToBits = 8;
static_assert(kMaxTurnIndex == (1u << kAtBits) - 1);
static_assert(kMaxTurnValue == (1u << kToBits) - 1);
static_assert(kMaxTurns * (kAtBits + kToBits) <= 64);

} // namespace

std::vector<uint64_t> ChoicesOf(const std::vector<ScheduleTurn> &turns)
{
    std::vector<uint64_t> choices;

    for (const ScheduleTurn &turn : turns) {
        choices.resize(std::max(choices.size(), turn.at + 1));
        choices[turn.at] = turn.to;
    }
    return choices;
}

uint64_t NumberOf(const std::vector<ScheduleTurn> &turns)
{
    uint64_t number = 0;

    for (const ScheduleTurn &turn : turns)
        number = (number << kAtBits | turn.at) << kToBits | turn.to;
    return number;
}

std::vector<ScheduleTurn> TurnsOf(uint64_t number)
{
    std::vector<ScheduleTurn> turns;

    for (; number != 0; number >>= kAtBits + kToBits)
        turns.insert(turns.begin(), {number >> kToBits & kMaxTurnIndex,
                                     number & kMaxTurnValue});
    return turns;
}

ScheduleEnumerator::ScheduleEnumerator(size_t max_turns) : max_turns_(max_turns)
{
    if (max_turns > kMaxTurns)
        throw std::logic_error(
            Format("a schedule can have at most {} turns", kMaxTurns));
    queue_.emplace_back();
}

bool ScheduleEnumerator::Next()
{
    if (queue_.empty())
        return false;
    turns_ = std::move(queue_.front());
    queue_.pop_front();
    runs_++;
    return true;
}

const std::vector<ScheduleTurn> &ScheduleEnumerator::Turns() const
{
    return turns_;
}

Choices ScheduleEnumerator::TheChoices()
{
    return Choices(ChoicesOf(turns_), this);
}

uint64_t ScheduleEnumerator::Runs() const
{
    return runs_;
}

uint64_t ScheduleEnumerator::Repeated() const
{
    return repeated_;
}

void ScheduleEnumerator::AtTurn(size_t at, uint64_t bound, uint64_t state)
{
    if (!states_.insert(state).second) {
        repeated_++;
        throw DuplicateState();
    }
    if (turns_.size() == max_turns_ || at > kMaxTurnIndex)
        return;
    for (uint64_t to = 1; to < bound && to <= kMaxTurnValue; to++) {
        std::vector<ScheduleTurn> turns = turns_;

        turns.push_back({at, to});
        queue_.push_back(std::move(turns));
    }
}

} // namespace judge

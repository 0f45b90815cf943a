// schedule_enumerator.h: enumerates all event schedules up to a bound.
//
//     ScheduleEnumerator enumerator(2);
//     while (enumerator.Next()) {
//         try {
//             run(enumerator.TheChoices());
//         } catch (const DuplicateState &) {
//         }
//     }
//
// In the default schedule, every choice is 0. A "turn" is a deviation from the
// default, that is, a scheduling choice with a nonzero value. A schedule is
// identified by its turns. Schedules with fewer turns are run first, so the
// first failure is close to minimal.
//
// The enumerator prunes schedules that differ only in the order of independent
// events, such as two deliveries to different nodes. A run reports its state at
// each scheduling choice (Choices::Turn). If an earlier run reached the same
// state with at least as many turns remaining, its continuations are already
// covered, and the current run is aborted with DuplicateState.
#pragma once

#include "judge/cases/choices.h"

#include <cstdint>
#include <deque>
#include <optional>
#include <unordered_set>
#include <vector>

namespace judge
{

// Thrown to abort a run that has reached an already visited state. This is not
// an error.
struct DuplicateState {
};

// A single turn: the choice at index `at` has the value `to`.
struct ScheduleTurn {
    size_t at = 0;
    uint64_t to = 0;
};

// Expands `turns` into a list of choices in which all other entries are 0.
std::vector<uint64_t> ChoicesOf(const std::vector<ScheduleTurn> &turns);

// NumberOf packs a schedule's turns into a case number, and TurnsOf unpacks
// them. The encoding limits the number of turns, and the index and value of
// each turn. The enumerator skips turns that exceed these limits.
constexpr size_t kMaxTurns = 3;
constexpr size_t kMaxTurnIndex = 4095;
constexpr uint64_t kMaxTurnValue = 255;
uint64_t NumberOf(const std::vector<ScheduleTurn> &turns);
std::vector<ScheduleTurn> TurnsOf(uint64_t number); // accepts any number

class ScheduleEnumerator final : public TurnObserver
{
  public:
    // Enumerates all schedules with at most `max_turns` turns. `max_turns` must
    // not exceed kMaxTurns.
    explicit ScheduleEnumerator(size_t max_turns);

    // Advances to the next schedule, or returns false if there are no more.
    // Must also be called before the first schedule.
    bool Next();
    const std::vector<ScheduleTurn> &Turns() const;
    // Returns the choices for one run of the current schedule. They must not
    // outlive the enumerator.
    Choices TheChoices();

    // Return the number of runs so far, and the number of runs that were
    // aborted as duplicates.
    uint64_t Runs() const;
    uint64_t Repeated() const;

    // Called by Choices at each new scheduling choice. Queues the alternative
    // schedules, or throws DuplicateState if `state` was already visited.
    void AtTurn(size_t at, uint64_t bound, uint64_t state) override;

  private:
    const size_t max_turns_;
    std::deque<std::vector<ScheduleTurn>> queue_;
    std::vector<ScheduleTurn> turns_;
    std::unordered_set<uint64_t> states_; // all states visited so far
    uint64_t runs_ = 0, repeated_ = 0;
};

} // namespace judge

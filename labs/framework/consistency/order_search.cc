#include "consistency/order_search.h"

#include <algorithm>
#include <string>
#include <unordered_set>

namespace judge
{
namespace
{

constexpr uint64_t kOpen = UINT64_MAX;
constexpr size_t kNone = SIZE_MAX;

// One frame of the depth-first search.
struct Level {
    // the operations linearized in this frame, in order
    std::vector<size_t> done;
    // The candidates for the next put. Each move first linearizes all puts in
    // `unread`; the move kNone linearizes only those puts.
    std::vector<size_t> moves;
    std::vector<size_t> unread;
    size_t next = 0; // index of the next move to try
};

class Search
{
  public:
    Search(const std::vector<RegisterOperation> &operations, uint64_t max_steps)
        : operations_(operations), max_steps_(max_steps)
    {
        int values = 1;

        for (const RegisterOperation &it : operations)
            values = std::max(values, it.value + 1);
        readers_.resize(values);
        sources_.resize(values);
        unknown_.resize(values);
        used_.resize(values);
        for (size_t i = 0; i < operations.size(); i++) {
            const RegisterOperation &it = operations[i];

            done_.push_back(it.returned == kOpen);
            (it.is_put ? sources_ : readers_)[it.value]++;
            if (it.returned == kOpen)
                unknown_[it.value].push_back(i);
        }
        for (int value = 0; value < values; value++)
            if (!unknown_[value].empty())
                unknown_values_.push_back(value);
    }

    OrderSearch Run()
    {
        OrderSearch result;

        for (size_t value = 1; value < readers_.size(); value++)
            if (readers_[value] > 0 && sources_[value] == 0)
                result.status = OrderSearch::Status::None;
        if (result.status == OrderSearch::Status::None)
            return result;
        result.status = Explore();
        result.steps = steps_;
        return result;
    }

  private:
    OrderSearch::Status Explore()
    {
        levels_.emplace_back();
        Expand();
        while (first_ < operations_.size()) {
            Level &level = levels_.back();

            if (steps_ > max_steps_)
                return OrderSearch::Status::StepLimit;
            if (level.next < level.moves.size()) {
                Apply(level.moves[level.next++]);
                Expand();
                continue;
            }
            Undo();
            if (levels_.empty())
                return OrderSearch::Status::None;
        }
        return OrderSearch::Status::Found;
    }

    void Linearize(size_t i)
    {
        const RegisterOperation &it = operations_[i];

        levels_.back().done.push_back(i);
        (it.is_put ? sources_ : readers_)[it.value]--;
        if (it.returned == kOpen)
            used_[it.value]++;
        else
            done_[i] = true;
        if (it.is_put)
            value_ = it.value;
    }

    void Apply(size_t put)
    {
        const std::vector<size_t> unread = levels_.back().unread;

        levels_.emplace_back();
        for (const size_t i : unread)
            Linearize(i);
        if (put != kNone)
            Linearize(put);
    }

    void Undo()
    {
        Level &level = levels_.back();

        for (const size_t i : level.done) {
            const RegisterOperation &it = operations_[i];

            (it.is_put ? sources_ : readers_)[it.value]++;
            if (it.returned == kOpen) {
                used_[it.value]--;
                continue;
            }
            done_[i] = false;
            first_ = std::min(first_, i);
        }
        levels_.pop_back();
    }

    // Collects the pending operations that no other pending operation precedes.
    // Returns the earliest return time among them. A put with an unknown
    // outcome can be linearized next only if it was invoked before that time.
    uint64_t FindWindow(std::vector<size_t> *window)
    {
        uint64_t limit = kOpen;

        window->clear();
        while (first_ < operations_.size() && done_[first_])
            first_++;
        for (size_t i = first_;
             i < operations_.size() && operations_[i].invoked < limit; i++) {
            steps_ += (i - first_) % 64 == 63;
            if (done_[i])
                continue;
            limit = std::min(limit, operations_[i].returned);
            window->push_back(i);
        }
        return limit;
    }

    // Completes a move: linearizes every get that can read the current value,
    // then computes the possible next moves.
    void Expand()
    {
        std::vector<size_t> window;
        uint64_t limit;
        size_t before;

        steps_++;
        do {
            before = levels_.back().done.size();
            limit = FindWindow(&window);
            for (const size_t i : window)
                if (!operations_[i].is_put && operations_[i].value == value_)
                    Linearize(i);
        } while (levels_.back().done.size() > before);
        // Dead end: the next put would overwrite a value that a pending get
        // must return, and no remaining put can restore that value.
        if (readers_[value_] > 0 && sources_[value_] == 0)
            return;
        FindMoves(window, limit);
        if (levels_.back().moves.size() > 1 &&
            !seen_.insert(Configuration()).second)
            levels_.back().moves.clear();
    }

    void FindMoves(const std::vector<size_t> &window, uint64_t limit)
    {
        Level &level = levels_.back();
        std::vector<size_t> puts, gets;

        for (const size_t i : window)
            if (!operations_[i].is_put)
                gets.push_back(i);
            else if (readers_[operations_[i].value] > 0)
                puts.push_back(i);
            else
                level.unread.push_back(i);
        // Among puts of the same value, it is enough to try the one that
        // returned first.
        OnePerValue(puts);
        for (const size_t i : puts)
            level.moves.push_back(i);
        OnePerValue(gets);
        for (const size_t i : gets) {
            const size_t value = operations_[i].value;
            const auto &unknown = unknown_[value];

            if (used_[value] < unknown.size() &&
                operations_[unknown[used_[value]]].invoked < limit)
                level.moves.push_back(unknown[used_[value]]);
        }
        if (!level.unread.empty())
            level.moves.push_back(kNone);
    }

    // Keeps only the earliest-returning operation for each value, and sorts the
    // result by return time.
    void OnePerValue(std::vector<size_t> &indexes) const
    {
        const auto &all = operations_;

        std::ranges::sort(indexes, [&](size_t a, size_t b) {
            return all[a].value != all[b].value
                       ? all[a].value < all[b].value
                       : all[a].returned < all[b].returned;
        });
        indexes.erase(std::unique(indexes.begin(), indexes.end(),
                                  [&](size_t a, size_t b) {
                                      return all[a].value == all[b].value;
                                  }),
                      indexes.end());
        std::ranges::sort(indexes, [&](size_t a, size_t b) {
            return all[a].returned < all[b].returned;
        });
    }

    // Returns the cache key for the current state. The key identifies the set
    // of linearized operations. It omits the register's value, because the next
    // operation is always a put. The scan can stop early, because an operation
    // that was invoked after first_ returned cannot have been linearized yet.
    std::string Configuration()
    {
        std::string key;
        const auto add = [&](uint64_t number) {
            key.append(reinterpret_cast<const char *>(&number), sizeof number);
        };

        add(first_);
        for (const int value : unknown_values_)
            add(used_[value]);
        for (size_t i = first_ + 1;
             i < operations_.size() &&
             operations_[i].invoked < operations_[first_].returned;
             i++)
            if (done_[i] && operations_[i].returned != kOpen)
                add(i);
        steps_ += key.size() / 256;
        return key;
    }

    const std::vector<RegisterOperation> &operations_;
    const uint64_t max_steps_;
    uint64_t steps_ = 0;
    size_t first_ = 0; // the first pending operation
    int value_ = 0;    // the value of the last linearized put
    // Whether each operation has been linearized. The flag is always set for
    // puts with an unknown outcome, which are tracked in used_ instead.
    std::vector<bool> done_;
    // These vectors are indexed by value. readers_ and sources_ count the
    // pending gets and puts, respectively. unknown_ lists the puts with an
    // unknown outcome, and used_ counts how many of them have been linearized.
    std::vector<size_t> readers_, sources_;
    std::vector<std::vector<size_t>> unknown_;
    std::vector<size_t> used_;
    std::vector<int> unknown_values_;
    std::vector<Level> levels_;
    std::unordered_set<std::string> seen_;
};

} // namespace

OrderSearch FindOrder(const std::vector<RegisterOperation> &operations,
                      uint64_t max_steps)
{
    return Search(operations, max_steps).Run();
}

} // namespace judge

#include "kit/consistency/histories.h"

#include "judge/support/contract.h"
#include "judge/support/format.h"

#include <algorithm>
#include <map>

namespace judge
{
namespace
{

// ---- A linearizable register ----

struct Client {
    size_t operation = SIZE_MAX; // the pending operation, if any
    bool took_effect = false;
};

class Registers
{
  public:
    Registers(Choices &choices, const RealRegister &config)
        : choices_(choices), config_(config), clients_(config.clients)
    {
    }

    History Draw()
    {
        while (Busy() || history_.size() < size_t(config_.operations))
            Step();
        return history_;
    }

  private:
    bool Busy() const
    {
        return std::ranges::any_of(clients_, [](const Client &it) {
            return it.operation != SIZE_MAX;
        });
    }

    void Step()
    {
        const int number = static_cast<int>(choices_.Choose(clients_.size()));
        Client &client = clients_[number];

        if (!late_.empty() && choices_.Choose(20) == 0) {
            const size_t at = choices_.Choose(late_.size());
            TakeEffect(late_[at]);
            late_.erase(late_.begin() + static_cast<ptrdiff_t>(at));
        } else if (client.operation == SIZE_MAX) {
            if (history_.size() < size_t(config_.operations))
                Invoke(client, number);
        } else if (!client.took_effect) {
            TakeEffect(client.operation);
            client.took_effect = true;
        } else {
            history_[client.operation].returned = now_++;
            client = {};
        }
    }

    void Invoke(Client &client, int number)
    {
        const int id = static_cast<int>(history_.size());
        const std::string value = Format("v{}", id);
        const bool put = choices_.Choose(2) == 0;
        Operation operation =
            put ? Put(id, value, now_++, kNever) : Get(id, {}, now_++, kNever);

        operation.client = number;
        operation.key = Format("k{}", choices_.Choose(config_.keys));
        client = {history_.size(), false};
        history_.push_back(operation);
        if (!put || choices_.Choose(100) >= uint64_t(config_.unknown))
            return;
        // Give the put an unknown outcome. Half of these puts fail immediately,
        // and the rest never return.
        if (choices_.Choose(2) == 0) {
            history_.back().returned = now_++;
            history_.back().code = DYN_EUNAVAILABLE;
        }
        late_.push_back(client.operation);
        client = {};
    }

    void TakeEffect(size_t index)
    {
        Operation &operation = history_[index];

        if (operation.is_put)
            content_[operation.key] = {operation.value};
        else
            operation.values = content_[operation.key];
    }

    Choices &choices_;
    RealRegister config_;
    std::vector<Client> clients_;
    History history_;
    std::map<std::string, std::vector<std::string>> content_;
    std::vector<size_t> late_; // puts that may still take effect
    uint64_t now_ = 1;
};

// ---- Brute-force search over all orders ----

class BruteForceSearch
{
  public:
    explicit BruteForceSearch(const History &history)
    {
        for (const Operation &it : history)
            if (it.is_put || (it.returned != kNever && it.code == DYN_OK))
                operations_.push_back(&it);
        placed_.resize(operations_.size());
    }

    // Returns whether the current partial order can be extended to all required
    // operations.
    bool Try()
    {
        bool complete = true;

        for (size_t i = 0; i < operations_.size(); i++)
            complete = complete && (placed_[i] || MayBeMissing(i));
        if (complete)
            return true;
        for (size_t i = 0; i < operations_.size(); i++)
            if (!placed_[i] && MayBeNext(i) && TryWith(i))
                return true;
        return false;
    }

  private:
    bool MayBeMissing(size_t i) const
    {
        return operations_[i]->returned == kNever ||
               operations_[i]->code != DYN_OK;
    }

    bool MayBeNext(size_t i) const
    {
        for (size_t other = 0; other < operations_.size(); other++)
            if (!placed_[other] && !MayBeMissing(other) &&
                operations_[other]->returned < operations_[i]->invoked)
                return false;
        return true;
    }

    bool TryWith(size_t i)
    {
        const Operation &it = *operations_[i];
        const auto before = content_;
        bool fits = true;

        if (it.is_put)
            content_[it.key] = {it.value};
        else
            fits = content_[it.key] == it.values;
        placed_[i] = true;
        fits = fits && Try();
        placed_[i] = false;
        content_ = before;
        return fits;
    }

    std::vector<const Operation *> operations_;
    std::vector<bool> placed_;
    std::map<std::string, std::vector<std::string>> content_;
};

} // namespace

History DrawReal(Choices &choices, const RealRegister &config)
{
    return Registers(choices, config).Draw();
}

History DrawAny(Choices &choices, int max_operations)
{
    const char *const values[] = {"a", "b", "c"};
    const size_t count = 1 + choices.Choose(max_operations);
    const bool two_keys = choices.Choose(3) == 0;
    std::vector<uint64_t> positions(2 * count);
    History history;

    for (size_t i = 0; i < positions.size(); i++)
        positions[i] = i + 1;
    for (size_t i = positions.size(); i > 1; i--)
        std::swap(positions[i - 1], positions[choices.Choose(i)]);
    for (size_t i = 0; i < count; i++) {
        const auto [from, to] =
            std::minmax(positions[2 * i], positions[2 * i + 1]);
        const uint64_t outcome = choices.Choose(8);
        const uint64_t end = outcome == 6 ? kNever : to;
        const int code = outcome == 7 ? DYN_EUNAVAILABLE : DYN_OK;
        const int id = static_cast<int>(i);
        const uint64_t value = choices.Choose(4);

        if (choices.Choose(2) == 0)
            history.push_back(Put(id, values[value % 3], from, end, code));
        else
            history.push_back(Get(
                id, value == 3 ? std::nullopt : std::optional(values[value]),
                from, end, code));
        if (two_keys && choices.Choose(2) == 0)
            history.back().key = "y";
    }
    return history;
}

bool HasOrderByBruteForce(const History &history)
{
    return BruteForceSearch(history).Try();
}

} // namespace judge

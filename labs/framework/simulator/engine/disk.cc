#include "simulator/engine/disk.h"

#include <cassert>

namespace judge::engine
{

size_t Disk::Bytes() const
{
    size_t bytes = 0;

    for (const auto &[key, value] : stored_)
        bytes += key.size() + value.size();
    for (const Undo &undo : undo_)
        bytes += undo.key.size() + (undo.value ? undo.value->size() : 0);
    return bytes;
}

void Disk::Write(std::string_view key, const slice *value)
{
    const auto found = stored_.find(key);

    assert(!full_);
    undo_.push_back({std::string(key), std::nullopt});
    if (found == stored_.end()) {
        if (value != nullptr)
            stored_.emplace(key, View(*value));
        return;
    }
    undo_.back().value = found->second;
    if (value != nullptr)
        found->second = View(*value);
    else
        stored_.erase(found);
}

bool Disk::Sync()
{
    if (!sync_fails_)
        undo_.clear();
    return !sync_fails_;
}

size_t Disk::Crash(size_t kept)
{
    const size_t lost = undo_.size() - kept;

    assert(kept <= undo_.size());
    for (; undo_.size() > kept; undo_.pop_back())
        Revert(undo_.back(), &stored_);
    undo_.clear();
    return lost;
}

std::vector<Entries> Disk::AfterCrash() const
{
    std::vector<Entries> states = {stored_};

    for (auto last = undo_.rbegin(); last != undo_.rend(); ++last) {
        states.push_back(states.back());
        Revert(*last, &states.back());
    }
    return states;
}

void Disk::Wipe()
{
    stored_.clear();
    undo_.clear();
    number_++;
}

void Disk::Revert(const Undo &undo, Entries *entries)
{
    if (undo.value)
        (*entries)[undo.key] = *undo.value;
    else
        entries->erase(undo.key);
}

} // namespace judge::engine

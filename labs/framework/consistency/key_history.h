// key_history.h: the operations on a single key, indexed to determine which
// puts a get may observe.
#pragma once

#include "consistency/history.h"

#include <map>
#include <string>
#include <vector>

namespace judge
{

class KeyHistory
{
  public:
    // All operations must have the same key, and must outlive this object.
    explicit KeyHistory(std::vector<const Operation *> operations);

    // Returns the puts, sorted by invocation.
    const std::vector<const Operation *> &Puts() const
    {
        return puts_;
    }
    // Returns the gets that received a reply (even an error), sorted by return
    // time.
    const std::vector<const Operation *> &Gets() const
    {
        return gets_;
    }

    // Returns the puts that wrote `value`, sorted by invocation.
    const std::vector<const Operation *> &
    PutsOf(const std::string &value) const;

    // Returns the puts that `get` may have read: those that wrote its value and
    // were invoked before it returned. Empty if the get returned no value.
    std::vector<const Operation *> Sources(const Operation &get) const;

    // Returns the latest put that overwrote `put` before `get` was invoked, or
    // null if there is none. Such a put was invoked after `put` was
    // acknowledged, and was acknowledged before `get` was invoked. A null `put`
    // stands for the key's initial, empty state.
    const Operation *Replaced(const Operation *put, const Operation &get) const;

  private:
    std::vector<const Operation *> puts_, gets_, none_;
    std::map<std::string, std::vector<const Operation *>> by_value_;
    // returned_ holds the successful puts, sorted by return time. latest_[i] is
    // the most recently invoked put among returned_[0..i].
    std::vector<const Operation *> returned_, latest_;
};

// Splits a history by key. The result points into `history`. Throws InfraError
// if an operation returned before it was invoked.
std::map<std::string, KeyHistory> SplitByKey(const History &history);

// Reports a get that returned more than one value, which is impossible for a
// register.
std::optional<Finding> SeveralValues(const std::string &rule,
                                     const Operation &get);

// Reports `get` if no put of `value` had been invoked by the time the get
// returned.
std::optional<Finding> Invented(const std::string &rule, const KeyHistory &key,
                                const Operation &get, const std::string &value);

// Reports a stale read: `get` returned a value that `newer` had already
// overwritten. `newer` is a result of Replaced or ReplacedForAll.
Finding Stale(const std::string &rule, const KeyHistory &key,
              const Operation &get, const Operation &newer);

// Returns a put that makes the result of `get` stale, or null if the result may
// be current. A value is stale only if every put that the get may have read was
// overwritten. An empty result is stale once any put has been acknowledged.
const Operation *ReplacedForAll(const KeyHistory &key, const Operation &get);

} // namespace judge

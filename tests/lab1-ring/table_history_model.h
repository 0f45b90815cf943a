// table_history_model.h: random sequences of joins and leaves under strategy 3.
#pragma once

#include "lab1-ring/twin_model.h"

#include <functional>

namespace judge
{

// Checks one change. `model` already includes the change. `before` and `after`
// are the tables of owners, which are empty while there are no members.
using ChangeCheck = std::function<void(
    const RingModel &model, const Nodes &before, const Nodes &after)>;

// Runs a history that starts with an empty ring and in which all nodes have
// weight 1.
void RunEqualHistory(Trial &t, const ChangeCheck &check);

// Runs a history with unequal weights. It favours the rare changes that have to
// move a partition between two existing members.
void RunWeightedHistory(Trial &t, const ChangeCheck &check);

} // namespace judge

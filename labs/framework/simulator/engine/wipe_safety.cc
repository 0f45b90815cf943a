#include "simulator/engine/wipe_safety.h"

#include "consistency/causal.h"

#include <algorithm>
#include <set>

namespace judge::engine
{

bool IsSafeToWipe(uint32_t node, const Setup &setup, const Nodes &nodes,
                  const Clients &clients)
{
    std::vector<const Operation *> puts;
    std::vector<std::string> keys;
    std::vector<std::set<std::string>> equivalent_values;

    if (!setup.held || nodes[node].lie != ByzantineMode::None)
        return false;
    for (const Operation &operation : clients.Operations())
        if (operation.is_put &&
            (Succeeded(operation) || (operation.returned == kNever &&
                                      clients.IsPending(operation.id)))) {
            puts.push_back(&operation);
            keys.push_back(operation.key);
            equivalent_values.push_back(
                DescendantValues(clients.Operations(), operation));
        }
    // Any unsynced put or delete may or may not survive a crash, so check every
    // possible state of each disk.
    std::vector<bool> here(puts.size()), elsewhere(puts.size());
    for (uint32_t i = 0; i < setup.nodes; i++) {
        if (nodes[i].lie != ByzantineMode::None)
            continue;
        std::vector<bool> always(puts.size(), true);
        for (const Entries &disk : nodes[i].disk.AfterCrash()) {
            const auto held = setup.held(nodes.SetupOf(i), disk, keys);

            for (size_t put = 0; put < puts.size(); put++) {
                const bool holds = std::ranges::any_of(
                    held[put], [&](const std::string &value) {
                        return equivalent_values[put].contains(value);
                    });
                if (i == node && holds)
                    here[put] = true;
                always[put] = always[put] && holds;
            }
        }
        for (size_t put = 0; i != node && put < puts.size(); put++)
            elsewhere[put] = elsewhere[put] || always[put];
    }
    for (size_t put = 0; put < puts.size(); put++)
        if (here[put] && !elsewhere[put])
            return false;
    return true;
}

} // namespace judge::engine

// power_failure.h: checks that acknowledged puts survive a crash of all nodes.
//
// If only some nodes crash, the others can hide a replica that keeps its values
// in memory. These checks catch it without help from the monitors.
#pragma once

#include "simulator/sibling_workloads.h"

namespace judge
{

constexpr const char *kPowerFailureRule =
    "an acknowledged put survives a crash of all nodes";

inline void RestartAllNodes(World *world)
{
    for (uint32_t node = 0; node < world->Nodes().size(); node++)
        world->Crash(node);
    for (uint32_t node = 0; node < world->Nodes().size(); node++)
        world->Restart(node);
}

// Writes a new key through `node`, and reads it after all nodes have crashed.
// The cluster must be healthy.
inline void ExpectPutSurvivesPowerFailure(Trial &t, World *world,
                                          const Setup &setup, uint32_t node)
{
    const int put =
        PutValue(world, node, "durable", "kept", kWithoutContext,
                 setup.give_up_ms, "a put succeeds in a healthy cluster");

    RestartAllNodes(world);
    GetLatestValues(t, world, node, "durable", {"kept"}, setup.give_up_ms,
                    kPowerFailureRule, {put});
}

// Catches a node that persists only some of its data, such as short keys, small
// values, the first value of a key, or as many keys as fit into an index.
inline void ExpectEveryKeySurvivesPowerFailure(Trial &t,
                                               const std::string &program)
{
    const Setup setup =
        StoreOf(program, /*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/2);
    const std::string rule = "a request succeeds in a healthy cluster";
    std::vector<std::pair<std::string, std::string>> entries = {
        {"overwritten", "new"},
        {"empty", ""},
        {"large", std::string(100 * 1000, 'v')},
        {std::string(KEY_SIZE_MAX, '\xff'), "long key"},
        {std::string(2, '\0'), "binary key"}};
    std::vector<int> puts;

    while (entries.size() < 140)
        entries.emplace_back(Format("key{}", entries.size()),
                             ValueName(entries.size()));
    t.SetMonitored(false); // they are slow with this many keys
    World world(t, setup);
    PutValue(&world, Node(1), "overwritten", "old", kWithoutContext,
             setup.give_up_ms, rule);
    const int read = GetValues(&world, Node(1), "overwritten", {"old"},
                               setup.give_up_ms, rule);
    for (const auto &[key, value] : entries) {
        const bool overwrites =
            puts.empty() && !Speaks(program, PROTOCOL_REGISTER);

        puts.push_back(PutValue(&world, Node(1), key, value,
                                overwrites ? read : kWithoutContext,
                                setup.give_up_ms, rule));
    }
    RestartAllNodes(&world);
    for (size_t i = 0; i < entries.size(); i++)
        GetLatestValues(t, &world, Node(1 + i % 2), entries[i].first,
                        {entries[i].second}, setup.give_up_ms,
                        kPowerFailureRule, {puts[i]});
    world.Close();
}

} // namespace judge

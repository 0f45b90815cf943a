// failure_scripts.cc: conformance scripts for the lab 4 store. They cover
// fallback nodes, hints, lost disks and anti-entropy.
#include "kit/conformance/scripts.h"

#include "simulator/test_helpers.h"

namespace judge
{
namespace
{

Setup Store(uint32_t nodes, uint32_t r, uint32_t w)
{
    Setup setup;

    setup.program = "dynamo";
    setup.nodes = nodes;
    setup.n = 3;
    setup.r = r;
    setup.w = w;
    setup.ring = {RING_TOKENS, 8, 64, 1};
    setup.give_up_ms = kNeverMs;
    setup.sloppy = 1;
    setup.handoff_ms = 100;
    return setup;
}

// Returns a setup with strict quorums and anti-entropy.
Setup Synced(uint32_t nodes, uint32_t r, uint32_t w)
{
    Setup setup = Store(nodes, r, w);

    setup.sloppy = 0;
    setup.sync_ms = 100;
    return setup;
}

// A set of keys, their owners, and the remaining nodes.
struct KeyGroup {
    std::vector<std::string> keys; // all keys have the same owners
    std::vector<node_id> owners, others;
};

KeyGroup KeyGroupOf(const Setup &setup, size_t keys = 1)
{
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x");
    KeyGroup group;

    for (int i = 0; group.keys.size() < keys; i++) {
        const std::string key = i == 0 ? "x" : "x" + std::to_string(i);

        if (ReplicasOf(setup, key) == owners)
            group.keys.push_back(key);
    }
    for (const uint32_t owner : owners)
        group.owners.push_back(owner + 1);
    for (const uint32_t other : OthersThan(setup, owners))
        group.others.push_back(other + 1);
    return group;
}

std::vector<node_id> AllBut(const Setup &setup, node_id node)
{
    std::vector<node_id> others;

    for (node_id other = 1; other <= setup.nodes; other++)
        if (other != node)
            others.push_back(other);
    return others;
}

// Two of the three owners are down, and W is 2. Puts and gets succeed only with
// sloppy quorums, which route both to the same fallback nodes.
Script TwoOwnersDown(const std::string &name, Setup setup)
{
    const KeyGroup group = KeyGroupOf(setup, 2);
    const std::string old = group.keys[0], key = group.keys[1];
    const bool sloppy = setup.sloppy != 0;
    const auto IfSloppy = [sloppy](const Result &result) {
        return sloppy ? result : kUnavailable;
    };
    if (!sloppy)
        setup.give_up_ms = kSoonMs;
    Script script(name, setup);

    script.Put(group.owners[0], old, "a");
    script.Crash(group.owners[1]).Crash(group.owners[2]);
    script.Put(group.owners[0], key, "b", IfSloppy(Done()));
    script.Get(group.owners[0], key, IfSloppy(Value("b")));
    script.Get(group.others[0], key, IfSloppy(Value("b")));
    if (sloppy)
        script.Put(group.others[1], key, "c")
            .Get(group.others[0], key, Values({"b", "c"}));
    script.Restart(group.owners[1]).Restart(group.owners[2]);
    if (sloppy)
        script.AwaitConvergence();
    for (const node_id owner : group.owners)
        script.Get(owner, old, Value("a"));
    if (!sloppy) // the outcome of the failed put is unknown
        return script;
    for (node_id node = 1; node <= setup.nodes; node++)
        script.Get(node, key, Values({"b", "c"}));
    return script;
}

// All owners are down. Three fallback nodes accept the puts, and later hand
// them off to the owners.
Script AllOwnersDown()
{
    const Setup setup = Store(6, 2, 2);
    const KeyGroup group = KeyGroupOf(setup);
    Script script("FailureAllOwnersDown", setup);

    for (const node_id owner : group.owners)
        script.Crash(owner);
    script.Put(group.others[0], "x", "a").Get(group.others[1], "x", Value("a"));
    script.GetAs("a", group.others[2], "x", Value("a"));
    script.PutAfter("a", group.others[1], "x", "b");
    for (const node_id owner : group.owners)
        script.Restart(owner);
    script.AwaitConvergence();
    for (const node_id other : group.others)
        script.Crash(other);
    for (const node_id owner : group.owners)
        script.Get(owner, "x", Value("b"));
    return script;
}

// Checks a node's local data by isolating the node and then reading from it.
void ExpectLocalValue(Script *script, node_id node,
                      const std::vector<std::string> &keys,
                      const Result &expected)
{
    script->CutOff(node, AllBut(script->Cluster(), node));
    for (const std::string &key : keys)
        script->Get(node, key, expected);
    script->JoinTo(node, AllBut(script->Cluster(), node));
}

Script OwnerComesBack(const std::string &name, const Setup &setup)
{
    const KeyGroup group = KeyGroupOf(setup, 3);
    const node_id away = group.owners[2];
    Script script(name, setup);

    script.Put(group.owners[0], group.keys[0], "a")
        .AwaitConvergence()
        .Crash(away);
    for (const std::string &key : group.keys)
        script.GetAs("of " + key, group.owners[0], key,
                     key == group.keys[0] ? Value("a") : Nothing());
    for (const std::string &key : group.keys)
        script.PutAfter("of " + key, group.owners[1], key, "b");
    script.Restart(away).AwaitConvergence();
    ExpectLocalValue(&script, away, group.keys, Value("b"));
    return script;
}

// An owner is paused, so a fallback node accepts the put on its behalf. After
// the owner resumes, it must receive the put.
Script OwnerIsPaused()
{
    const Setup setup = Store(5, 1, 3);
    const KeyGroup group = KeyGroupOf(setup);
    const node_id away = group.owners[1];
    Script script("FailureOwnerIsPaused", setup);

    script.Put(group.owners[0], "x", "a").AwaitConvergence();
    script.GetAs("a", group.owners[0], "x", Value("a")).Pause(away);
    script.PutAfter("a", group.owners[2], "x", "b")
        .Resume(away)
        .AwaitConvergence();
    ExpectLocalValue(&script, away, {"x"}, Value("b"));
    return script;
}

// Each side of the partition has enough nodes for a sloppy quorum. After
// handoff, the two sides' puts are siblings.
Script TwoSidesOfACut()
{
    const Setup setup = Store(6, 2, 2);
    const KeyGroup group = KeyGroupOf(setup);
    const node_id left = group.owners[0], right = group.owners[1];
    const std::vector<node_id> lefts = {left, group.others[0], group.others[1]},
                               rights = {right, group.owners[2],
                                         group.others[2]};
    Script script("FailureTwoSidesOfACut", setup);

    script.Put(left, "x", "a")
        .AwaitConvergence()
        .GetAs("a", right, "x", Value("a"));
    for (const node_id node : lefts)
        script.CutOff(node, rights);
    script.PutAfter("a", left, "x", "b").PutAfter("a", right, "x", "c");
    for (const node_id node : lefts)
        script.JoinTo(node, rights);
    script.AwaitConvergence();
    for (node_id node = 1; node <= setup.nodes; node++)
        script.Get(node, "x", Values({"b", "c"}));
    script.GetAs("bc", left, "x", Values({"b", "c"}));
    script.PutAfter("bc", right, "x", "d")
        .Get(group.others[0], "x", Value("d"));
    return script;
}

// Hinted handoff restores only the puts that an owner missed while it was down.
// The earlier contents of its lost disk are restored only by anti-entropy.
Script ComesBackWithoutItsDisk(const std::string &name, const Setup &setup)
{
    const KeyGroup group = KeyGroupOf(setup, 2);
    const node_id away = group.owners[2];
    Script script(name, setup);

    script.Put(group.owners[0], group.keys[0], "a")
        .AwaitConvergence()
        .Crash(away);
    script.Put(group.owners[0], group.keys[1], "b");
    script.RestartEmpty(away).AwaitConvergence(
        setup.sync_ms > 0 ? "" : group.keys[1]);
    ExpectLocalValue(&script, away, {group.keys[0]},
                     setup.sync_ms > 0 ? Value("a") : Nothing());
    ExpectLocalValue(&script, away, {group.keys[1]}, Value("b"));
    return script;
}

// A node that loses its disk also loses its counter. If it kept its old actor
// ID, it would count from 1 again, and its new puts would collide with its
// earlier ones.
Script CoordinatesWithoutItsDisk()
{
    const Setup setup = Synced(3, 2, 2);
    Script script("FailureCoordinatesWithoutItsDisk", setup);

    script.Put(1, "x", "a").Put(1, "x", "b").AwaitConvergence().RestartEmpty(1);
    script.Put(1, "x", "c").AwaitConvergence();
    script.GetAs("abc", 2, "x", Values({"a", "b", "c"}));
    script.PutAfter("abc", 1, "x", "d").Get(3, "x", Value("d"));
    script.AwaitConvergence()
        .RestartEmpty(1)
        .Put(1, "x", "e")
        .AwaitConvergence();
    for (node_id node = 1; node <= 3; node++)
        script.Get(node, "x", Values({"d", "e"}));
    return script;
}

} // namespace

std::vector<Script> FailureScripts()
{
    Setup strict = Store(5, 2, 2);

    strict.sloppy = 0;
    return {
        TwoOwnersDown("FailureOthersStandIn", Store(5, 2, 2)),
        TwoOwnersDown("FailureStrictRefuses", strict),
        AllOwnersDown(),
        OwnerComesBack("FailureHintedHandoff", Store(5, 1, 2)),
        OwnerComesBack("FailureAntiEntropyAlone", Synced(5, 1, 2)),
        OwnerIsPaused(),
        TwoSidesOfACut(),
        ComesBackWithoutItsDisk("FailureHintsAfterALostDisk", Store(5, 1, 2)),
        ComesBackWithoutItsDisk("FailureAllAfterALostDisk", Synced(5, 1, 2)),
        CoordinatesWithoutItsDisk(),
    };
}

} // namespace judge

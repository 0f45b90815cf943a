#include "harness/interpreter/show.h"

#include "harness/base/columns.h"
#include "harness/scenario/replicas.h"

extern "C" {
#include "runtime/programs.h"
}

#include <algorithm>

namespace judge
{
namespace
{

template <typename T>
bool Contains(const std::vector<T> &list, const T &item)
{
    return std::find(list.begin(), list.end(), item) != list.end();
}

std::string StateOf(const Stage &stage, node_id node)
{
    return !stage.IsUp(node) ? "down" : stage.IsPaused(node) ? "paused" : "up";
}

std::string NodeLabel(node_id node)
{
    return "node " + std::to_string(node);
}

std::string ListOrNobody(const std::vector<node_id> &nodes)
{
    return nodes.empty() ? "nobody" : NodeList(nodes);
}

} // namespace

std::string ShowKey(Stage &stage, const std::string &key)
{
    const std::vector<node_id> owners = OwnersOf(stage, key);
    std::vector<node_id> order = owners;
    std::string text = (owners.size() == 1 ? "owner: " : "preference list: ") +
                       NodeList(owners) + "\n";

    for (const node_id node : stage.Nodes())
        if (!Contains(owners, node))
            order.push_back(node);
    for (const node_id node : order) {
        const KeyCopy replica = ReplicasAt(stage, node, {key})[0];
        const std::string label = Left(NodeLabel(node), 8) + " ";
        const std::string end = stage.IsRunning(node)
                                    ? "\n"
                                    : "   (" + StateOf(stage, node) + ")\n";

        if (!replica.values.empty())
            text += label + replica.text + end;
        else if (Contains(owners, node))
            text += label + "nothing" + end;
        for (const StoredHint &hint : HintsAt(stage, node))
            if (hint.key == key)
                text += label + "hint for " + NodeLabel(hint.owner) + ": " +
                        hint.replica.text + end;
    }
    return text;
}

std::string ShowNode(Stage &stage, node_id node,
                     const std::vector<std::string> &keys)
{
    const NodeSetup setup = stage.SetupOf(node);
    const std::vector<KeyCopy> replicas = ReplicasAt(stage, node, keys);
    std::string copies,
        text = NodeLabel(node) + " is " + StateOf(stage, node) + "\n";

    for (size_t i = 0; i < keys.size(); i++)
        if (!replicas[i].values.empty())
            copies +=
                Left(ScriptWord(keys[i]), 8) + " " + replicas[i].text + "\n";
    text += copies.empty() ? "it holds none of the keys used so far\n" : copies;
    for (const StoredHint &hint : HintsAt(stage, node))
        text += Left(ScriptWord(hint.key), 8) + " hint for " +
                NodeLabel(hint.owner) + ": " + hint.replica.text + "\n";
    if (!program_is_dynamo(setup.program.c_str()) || !stage.IsRunning(node))
        return text;
    if (setup.gossip_ms > 0)
        text +=
            "members: " + NodeList(StatusList(stage, node, "members")) + "\n";
    return text +
           "suspects: " + ListOrNobody(StatusList(stage, node, "suspects")) +
           "\n";
}

std::string ShowCluster(Stage &stage,
                        const std::set<std::pair<node_id, node_id>> &cuts)
{
    std::string text;

    for (const node_id node : stage.Nodes()) {
        std::vector<node_id> unreachable;

        for (const auto &[from, to] : cuts)
            if (from == node)
                unreachable.push_back(to);
        text += Left(NodeLabel(node), 8) + " " + StateOf(stage, node) +
                (unreachable.empty()
                     ? ""
                     : ", cannot send to " + NodeList(unreachable)) +
                "\n";
    }
    return text;
}

std::string ShowPutLocations(Stage &stage, const Operation &put)
{
    std::vector<node_id> holders;
    std::string hints;

    for (const node_id node : stage.Nodes()) {
        if (Contains(ReplicasAt(stage, node, {put.key})[0].values, put.value))
            holders.push_back(node);
        for (const StoredHint &hint : HintsAt(stage, node))
            if (hint.key == put.key && Contains(hint.replica.values, put.value))
                hints += "; " + NodeLabel(node) + " holds a hint for " +
                         NodeLabel(hint.owner);
    }
    return (holders.empty()       ? "stored on no owner"
            : holders.size() == 1 ? "stored on node " + NodeList(holders)
                                  : "stored on nodes " + NodeList(holders)) +
           hints;
}

} // namespace judge

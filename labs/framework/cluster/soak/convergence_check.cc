#include "cluster/soak/convergence_check.h"

#include "cluster/node_store.h"
#include "cluster/stage/real_stage.h"
#include "cluster/stage/replicas.h"
#include "judge/api/placement_model.h"
#include "judge/api/stored_hints.h"

extern "C" {
#include "dynamo/gossip.h"
}

#include <algorithm>
#include <set>

namespace judge
{

bool ConvergenceStatus::Reached() const
{
    return hints == 0 && views == 1 &&
           finding.verdict == Finding::Verdict::Holds;
}

std::string ConvergenceStatus::Show() const
{
    std::string text = Format("{} not yet delivered; {} compared",
                              Count(hints, "hint"), Count(keys, "key"));

    if (views > 1)
        text += Format("; the nodes have {} different membership views", views);
    if (finding.verdict != Finding::Verdict::Holds)
        text += "; " + finding.text;
    return text;
}

namespace
{

// Returns the sibling sets that a node stores as a replica. The store layout is
// known only for the reference solution. For a hosted node, this function
// therefore looks up each of `keys` through the student's code.
Content SetsOf(const RealCluster &cluster, node_id node, const Content &store,
               const std::vector<std::string> &keys)
{
    Content sets;

    if (!cluster.Setup().node.empty())
        return ReplicaEntriesIn(store);
    const std::vector<KeyCopy> replicas =
        ReplicasIn(SetupOfNode(cluster, node), store, keys);
    for (size_t i = 0; i < keys.size(); i++)
        if (!replicas[i].encoded.empty())
            sets[keys[i]] = replicas[i].encoded;
    return sets;
}

ConvergenceStatus CompareStores(const RealCluster &cluster,
                                const std::vector<node_id> &members,
                                const std::vector<std::string> &keys)
{
    const Placement placement(cluster.Setup().ring, members);
    const std::string view_key(1, static_cast<char>(GOSSIP_VIEW_KEY));
    std::map<std::string, std::vector<uint32_t>> owners;
    std::set<std::string> views;
    ConvergenceStatus agreement;

    for (const node_id node : cluster.Nodes()) {
        const Content store = ReadStore(cluster.StoreFolder(node));
        const auto view = store.find(view_key);

        views.insert(view == store.end() ? "" : view->second);
        agreement.hints += CountHints(store);
        agreement.stores[node] = SetsOf(cluster, node, store, keys);
        for (const auto &[key, set] : agreement.stores[node])
            if (!owners.contains(key))
                owners[key] = placement.Owners(key, cluster.Setup().n);
    }
    agreement.keys = owners.size();
    agreement.views = views.size();
    agreement.finding = Converged(agreement.stores, owners);
    return agreement;
}

// Describes a replica that is stored on a node that does not own the key.
// Returns an empty string if there is no such replica.
std::string FindMisplacedReplica(const ConvergenceStatus &agreement,
                                 const Placement &placement, size_t n)
{
    for (const auto &[node, store] : agreement.stores)
        for (const auto &[key, set] : store) {
            const std::vector<node_id> owners = placement.Owners(key, n);

            if (!std::ranges::contains(owners, node))
                return Format(
                    "node {} holds \"{}\" but is not one of its owners", node,
                    key);
        }
    return "";
}

} // namespace

ConvergenceStatus CheckConvergence(const RealCluster &cluster)
{
    return CompareStores(cluster, cluster.Nodes(), {});
}

ConvergenceStatus CheckConvergence(const RealCluster &cluster,
                                   const std::vector<node_id> &members,
                                   const std::vector<std::string> &keys)
{
    ConvergenceStatus agreement = CompareStores(cluster, members, keys);
    const std::string misplaced = FindMisplacedReplica(
        agreement, {cluster.Setup().ring, members}, cluster.Setup().n);

    if (agreement.finding.verdict == Finding::Verdict::Holds &&
        !misplaced.empty())
        agreement.finding =
            Broken("a node hands over the keys that it no longer owns to their "
                   "owners",
                   misplaced);
    return agreement;
}

} // namespace judge

// store_versions.cc: every version has its own dot or clock, and supersedes
// exactly the versions that its put has read.
#include "judge/api/graded_test.h"
#include "simulator/monitors/store_puts.h"
#include "simulator/monitors/store_rules.h"

namespace judge::stores
{
namespace
{

class VersionRules : public StoreRules
{
  public:
    using StoreRules::StoreRules;

    void OnNewVersion(Key &key, const Put &put, const SetRef &set) override
    {
        if (state_.HasFixedTargets() && !key.IsOwner(put.coordinator))
            Fail("only a replica of the key coordinates a put", put,
                 ", but is not one of the key's replicas", Harm::Unsafe);
        for (const Put &other : key.puts)
            if (&other != &put && other.version != nullptr &&
                other.actor == put.actor)
                CheckCounter(put, other);
        if (state_.dotted)
            CheckDottedSet(key, put, *set);
    }

    // A node can learn that a version was superseded only from a set that it
    // receives, or from the context of a put.
    void OnSend(const KeyMessage &sent) override
    {
        const VersionSet &known = *sent.key.holdings[sent.node].known;

        if (sent.set == nullptr || Includes(known, *sent.set))
            return;
        BrokenRule broken = {
            "a set changes only when the node merges a received set or applies "
            "a put, and a put supersedes only the versions that it has read",
            SendText(sent) +
                ", but all the sets and puts that it has received "
                "add up to " +
                Text(known),
            Harm::Unsafe, sent.node};

        for (const Version *version : known.versions)
            if (!Contains(*sent.set, version) && Covers(*sent.set, version)) {
                broken.seen += ". No put that has read " +
                               Text(*version, state_.dotted) +
                               " has reached the node";
                broken.ops = {sent.key.creators.at(version)->op};
                break;
            }
        state_.Break(broken);
    }

    void OnPutResult(node_id node, Key &key, const Put &put, int code) override
    {
        if (!IsRejection(code))
            return;
        if (put.version != nullptr)
            state_.Break({"a put that was rejected never takes effect",
                          Format("{} rejected {} with {}, but {} has already "
                                 "created its version {}",
                                 NodeText(node), state_.NameOf(put),
                                 CodeName(code), NodeText(put.coordinator),
                                 Text(*put.version, state_.dotted)),
                          Harm::Unsafe,
                          node,
                          {put.op}});
        if (put.context && !StoreState::IsLarge(key) && !HasMaxCounter(key))
            state_.Break({"a put is rejected only if its context is invalid or "
                          "it exceeds a limit",
                          Format("{} rejected {} with {}, but its context {} "
                                 "is valid and the key's set is small",
                                 NodeText(node), state_.NameOf(put),
                                 CodeName(code), Text(*put.context)),
                          Harm::None,
                          node,
                          {put.op}});
    }

  private:
    // Returns whether a test has used a counter that is close to UINT64_MAX.
    static bool HasMaxCounter(const Key &key)
    {
        for (const Put &put : key.puts)
            for (const auto &[actor, counter] :
                 put.context.value_or(Counters()))
                if (counter >= UINT64_MAX - key.puts.size())
                    return true;
        return false;
    }

    [[noreturn]] void Fail(const std::string &rule, const Put &put,
                           const std::string &detail, Harm harm,
                           std::vector<int> ops = {})
    {
        ops.insert(ops.begin(), put.op);
        state_.Break({rule,
                      NodeText(put.coordinator) + " created the version " +
                          Text(*put.version, state_.dotted) + " for " +
                          state_.NameOf(put) + detail,
                      harm, put.coordinator, ops});
    }

    // Compares a new version with an older version of the same actor.
    void CheckCounter(const Put &put, const Put &other)
    {
        const uint64_t counter = CounterOf(put.version->clock, put.actor),
                       taken = CounterOf(other.version->clock, put.actor);
        const auto fail = [&](const std::string &rule,
                              const std::string &when) {
            Fail(rule, put,
                 ", but " + NodeText(other.coordinator) + " already used " +
                     Text(*other.version, state_.dotted) + " for " +
                     state_.NameOf(other) + " at " + At(other.created) + when,
                 Harm::Unsafe, {other.op});
        };

        // A crash can delay the first appearance of a version, so the order of
        // two versions is known only if their puts did not overlap.
        if (counter == taken ||
            (counter < taken && other.created < put.arrived))
            fail("a new version's counter is higher than every counter that "
                 "the same actor ID has used for the key",
                 "");
        if (other.coordinator != put.coordinator)
            fail("no two nodes use the same actor ID", "");
        if (other.disk != put.disk)
            fail("a node that has lost its disk uses a new actor ID",
                 ", on an earlier disk");
    }

    void CheckDottedSet(const Key &key, const Put &put, const VersionSet &set)
    {
        const VersionSet read = {true, *put.context, {}};
        const VersionSet &held = *key.holdings[put.coordinator].promised;

        if (!Includes(set, read))
            Fail("a put supersedes all versions that its context covers", put,
                 Format(", whose context is {}, but the resulting set {} {}",
                        Text(read.clock), Text(set), ShortfallText(set, read)),
                 Harm::Unsafe);
        if (put.handler == state_.handler && !Includes(set, held))
            Fail(state_.lab4 ? "a put is applied to the node's own set merged "
                               "with all its hints for the key"
                             : "a put is applied to the node's whole set",
                 put,
                 Format(" while it held {}, but the resulting set {} {}",
                        Text(held), Text(set), ShortfallText(set, held)),
                 Harm::Unsafe, MissingPuts(key, set, held));
    }
};

} // namespace

std::unique_ptr<StoreRules> CreateVersionRules(StoreState &state)
{
    return std::make_unique<VersionRules>(state);
}

} // namespace judge::stores

// store_durability.cc: a node stores a set before it reveals or acknowledges
// it, and keeps each version until it is superseded or handed off.
#include "simulator/monitors/store_rules.h"

namespace judge::stores
{
namespace
{

const char *const kKeepsRule = "a replica keeps every version that it has "
                               "acknowledged or reported, until the version is "
                               "superseded";

class DurabilityRules : public StoreRules
{
  public:
    using StoreRules::StoreRules;

    // If the node crashed now, it would give its next put the same counter.
    void OnNewVersion(Key &key, const Put &put, const SetRef &set) override
    {
        const node_id node = put.coordinator;
        const SetRef needed =
            put.handler == state_.handler ? set : Restricted(*set, put.version);
        const SetRef stored = state_.FindShortfall(node, key, needed);

        // If the set is the result of a get, the store need not include it.
        if (stored != nullptr &&
            (needed == set || !Covers(*stored, put.version)))
            Fail("a coordinator stores a new version before it sends the "
                 "version to any node",
                 Format("{} sent the new version of {} from {} without having "
                        "stored it",
                        NodeText(node), KeyText(key.name), state_.NameOf(put)),
                 node, put.node, key, *stored, *needed);
        CheckPromises(node, put.node, key);
    }

    void OnSend(const KeyMessage &sent) override
    {
        if (IsAck(sent.raw.kind) && sent.request != nullptr) {
            const SetRef &set = sent.request->set;

            if (const SetRef stored =
                    state_.FindShortfall(sent.node, sent.key, set))
                Fail("a replica acknowledges a set only after it has stored "
                     "the result of merging it",
                     SendText(sent) + " without having stored the merged set",
                     sent.node, sent.peer, sent.key, *stored, *set);
            CheckPromises(sent.node, sent.peer, sent.key);
        } else if (sent.raw.kind == MESSAGE_VERSIONS) {
            CheckReport(sent);
        }
    }

  private:
    // Returns the part of a set that the version's own clock covers.
    static SetRef Restricted(const VersionSet &set, const Version *version)
    {
        VersionSet part = {set.dotted, version->clock, {}};

        for (const Version *other : set.versions)
            if (Descends(part.clock, other->clock))
                part.versions.push_back(other);
        return std::make_shared<VersionSet>(std::move(part));
    }

    // `peer` is a node that is likely to read the key from `node`.
    [[noreturn]] void Fail(const std::string &rule, const std::string &cause,
                           node_id node, node_id peer, Key &key,
                           const VersionSet &stored, const VersionSet &needed)
    {
        const auto describe = [&](const VersionSet &set) {
            return Text(set) + ", which " + ShortfallText(set, needed);
        };
        const auto explain = [&](const message &sent) -> std::string {
            const SetRef set = sent.kind == MESSAGE_VERSIONS
                                   ? key.decoder.Decode(View(sent.versions))
                                   : nullptr;

            if (set == nullptr || Includes(*set, needed))
                return "";
            return cause + ". The test then crashed it, and it reported " +
                   describe(*set);
        };
        CrashDemo demo = {CrashDemo::GetAtPeer, key.name, explain, peer};

        demo.needs_late_write = true;
        state_.Break({rule,
                      cause + ". Its disk held " + describe(stored),
                      Harm::Unsafe,
                      node,
                      MissingPuts(key, stored, needed),
                      {},
                      demo});
    }

    // Checks that a write has not replaced versions that it should have kept.
    void CheckPromises(node_id node, node_id peer, Key &key)
    {
        const SetRef &promised = key.holdings[node].promised;

        if (const SetRef stored = state_.FindShortfall(node, key, promised))
            Fail(kKeepsRule,
                 Format("{} no longer stores versions of {} that it had "
                        "acknowledged or reported",
                        NodeText(node), KeyText(key.name)),
                 node, peer, key, *stored, *promised);
    }

    void CheckReport(const KeyMessage &sent)
    {
        const SetRef &promised = sent.key.holdings[sent.node].promised;

        if (sent.set == promised)
            return;
        if (!Includes(*sent.set, *promised))
            state_.Break({kKeepsRule,
                          SendText(sent) + ", which " +
                              ShortfallText(*sent.set, *promised) +
                              ". The node previously held " + Text(*promised) +
                              (state_.lab4 ? ", including its hints" : ""),
                          Harm::Unsafe, sent.node,
                          MissingPuts(sent.key, *sent.set, *promised)});
        // During a membership change, a reply to a coordinator can include
        // versions that the node has fetched but not stored.
        if (state_.gossip && !sent.background)
            return;
        if (const SetRef stored =
                state_.FindShortfall(sent.node, sent.key, sent.set))
            Fail("a replica reports only versions that it has stored",
                 Format("{} reported versions of {} that it had not stored",
                        NodeText(sent.node), KeyText(sent.key.name)),
                 sent.node, sent.peer, sent.key, *stored, *sent.set);
    }
};

} // namespace

std::unique_ptr<StoreRules> CreateDurabilityRules(StoreState &state)
{
    return std::make_unique<DurabilityRules>(state);
}

} // namespace judge::stores

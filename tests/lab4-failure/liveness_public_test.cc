// liveness_public_test.cc: tests that repair makes progress while clients keep
// writing, and while the faults outside a healthy core of nodes never end.
#include "judge/api/placement_model.h"
#include "lab4-failure/store_fixture.h"
#include "lab4-failure/student_sloppy.h"
#include "simulator/single_node.h"
#include "trace/reader.h"

extern "C" {
#include "wire/wire.h"
}

namespace judge
{
namespace
{

// ---- Parts C and E ----

constexpr uint32_t kShortestRoundMs = 20; // ten round trips
constexpr size_t kStrandedKeys = 8;

struct BusyConditions {
    uint32_t nodes, n, tokens;
    uint32_t faulty;            // the number of nodes outside the core
    uint32_t old_keys;          // the keys that one node of the core lacks
    uint32_t write_interval_ms; // of each client
};

class BusyCluster
{
  public:
    BusyCluster(Trial &t, const Setup &setup, const BusyConditions &conditions)
        : t_(t), conditions_(conditions), setup_(Completed(setup)),
          world_(t, setup_), placement_(setup_.ring, world_.Nodes()),
          stale_(DrawNode(t, setup_)), core_(OthersThan(setup_, {stale_}))
    {
        for (uint32_t i = 0; i < conditions.faulty; i++)
            core_.erase(core_.begin() + long(t.Choose(core_.size())));
    }

    void ExpectRepair()
    {
        WriteOldKeys();
        BreakOtherNodes();
        if (HasAllModules())
            StrandHints();
        // A busy key can delay the other hints, for which handoff.h has no
        // exact budget. This allows three rounds per hint.
        const uint64_t budget_ms =
            setup_.sync_ms > 0
                ? ConvergenceMs(setup_,
                                missing_.size() + clients_.size() +
                                    (HasAllModules() ? kStrandedKeys : 0))
                : RecoveryDetectionMs(setup_) +
                      (20 + 3 * conditions_.old_keys) * setup_.handoff_ms;
        uint64_t check_ms = 4 * kShortestRoundMs;

        world_.Restart(stale_);
        has_restarted_ = true;
        for (uint64_t ms = 1; !missing_.empty(); ms++) {
            StepClients(ms);
            world_.Quiet(/*ms=*/1);
            if (ms < std::min(check_ms, budget_ms))
                continue;
            check_ms += check_ms / 3; // reading a replica is slow
            ForgetRepairedKeys();
            if (ms == budget_ms && !missing_.empty())
                Fail(missing_.front(), budget_ms);
        }
        world_.Close();
    }

  private:
    // A client that reads and rewrites one key in a loop.
    struct BusyClient {
        std::string key;
        uint32_t node;
        int op = -1;
        uint64_t due_ms = 0;
    };

    struct Mention {
        node_id from, to;
        message_kind kind;
    };

    // Hints would repair a node that was merely down, so if all modules are
    // enabled, the test wipes the stale node's disk instead.
    bool HasAllModules() const
    {
        return setup_.sloppy != 0 && setup_.sync_ms > 0;
    }

    Setup Completed(Setup setup)
    {
        // Other tests check safety, and monitors are slow.
        t_.SetMonitored(false);
        setup.ring.tokens = conditions_.tokens;
        setup.retry_ms = kShortestRoundMs / 4;
        setup.give_up_ms = static_cast<uint32_t>(FailoverMs(setup, /*down=*/1));
        setup.event_limit *= 4;
        setup.on_send = [this](uint32_t from, uint32_t to,
                               std::string_view bytes) {
            OnSend(from, to, bytes);
        };
        return setup;
    }

    // Returns another healthy owner, if the stale node owns the key too.
    std::optional<uint32_t> CoOwner(const std::string &key) const
    {
        const std::vector<node_id> owners = placement_.Owners(key, setup_.n);

        for (const node_id owner : owners)
            if (std::ranges::contains(owners, IdOf(stale_)) &&
                std::ranges::contains(core_, Node(owner)))
                return Node(owner);
        return std::nullopt;
    }

    // The clients' keys sort before and after the old keys.
    void WriteOldKeys()
    {
        constexpr int kMaxTries = 2000;

        if (!HasAllModules())
            world_.Crash(stale_);
        for (int i = 0; i < kMaxTries && missing_.size() < conditions_.old_keys;
             i++) {
            const std::string prefix = clients_.empty()       ? "busy-"
                                       : clients_.size() == 1 ? "very-busy-"
                                                              : "old-";
            const std::string key = prefix + std::to_string(1000 + i);
            const std::optional<uint32_t> owner = CoOwner(key);

            if (!owner)
                continue;
            world_.BeginPut(*owner, key, "old");
            if (prefix == "old-")
                missing_.push_back(key);
            else
                clients_.push_back({key, *owner});
        }
        // Wait until the retries have ended.
        world_.Quiet(setup_.give_up_ms + kShortestRoundMs);
        for (const Operation &put : world_.Operations())
            ExpectReplyCode(&world_, put.id, DYN_OK,
                            "a put succeeds while at most one node is down");
        if (HasAllModules())
            world_.Wipe(stale_);
        // Without anti-entropy, only the hints on healthy nodes can be
        // delivered.
        if (setup_.sync_ms == 0)
            std::erase_if(missing_, [this](const std::string &key) {
                return !HintHolderOf(key);
            });
    }

    std::optional<uint32_t> HintHolderOf(const std::string &key) const
    {
        for (const uint32_t node : core_)
            if (!StoredHint(world_.Stored(node), IdOf(stale_), key).empty())
                return node;
        return std::nullopt;
    }

    void BreakOtherNodes()
    {
        constexpr uint64_t kFaults = 3; // down, cannot receive, cannot send

        for (const uint32_t node : OthersThan(setup_, core_)) {
            if (node == stale_)
                continue;
            const uint64_t fault = t_.Choose(kFaults);

            if (fault == 0)
                world_.Crash(node);
            else
                for (const uint32_t other : OthersThan(setup_, {node}))
                    world_.Cut(fault == 1 ? other : node,
                               fault == 1 ? node : other);
        }
    }

    // Leaves the healthy nodes with hints that they can never deliver.
    void StrandHints()
    {
        for (size_t i = 0; i < kStrandedKeys; i++) {
            world_.BeginPut(core_[i % core_.size()], KeyNumber(i), "stranded");
            world_.Quiet(kShortestRoundMs);
        }
    }

    void StepClients(uint64_t ms)
    {
        for (BusyClient &client : clients_) {
            if (client.op >= 0 && world_.IsPending(client.op))
                continue;
            if (client.op >= 0 && !OperationOf(world_, client.op).is_put &&
                Succeeded(OperationOf(world_, client.op))) {
                client.op = world_.PutAfter(client.node, client.key,
                                            ValueName(ms), client.op);
            } else if (ms >= client.due_ms) {
                client.op = world_.BeginGet(client.node, client.key);
                client.due_ms = ms + conditions_.write_interval_ms;
            }
        }
    }

    void ForgetRepairedKeys()
    {
        const std::vector<std::string> keys = std::exchange(missing_, {});
        NodeSetup reader = NodeOf(setup_, IdOf(stale_));

        reader.is_peer = reader.self % 2 == 0;
        reader.sync_ms = 0;
        const auto sets = StoredSetsOf(reader, world_.Stored(stale_), keys);

        for (size_t i = 0; i < keys.size(); i++)
            if (!HasValue(sets[i], "old"))
                missing_.push_back(keys[i]);
    }

    // Records the latest message that names each old key, even in a student's
    // own format.
    void OnSend(uint32_t from, uint32_t to, std::string_view bytes)
    {
        constexpr size_t kKeySize = sizeof "old-1000" - 1;
        message sent;

        for (size_t at = bytes.find("old-"); has_restarted_ && at != bytes.npos;
             at = bytes.find("old-", at + 1))
            if (message_decode(&sent, Slice(bytes)) == DYN_OK)
                mentions_[std::string(bytes.substr(at, kKeySize))] = {
                    IdOf(from), IdOf(to), sent.kind};
    }

    [[noreturn]] void Fail(const std::string &key, uint64_t budget_ms)
    {
        const std::optional<uint32_t> holder = HintHolderOf(key);
        const auto mention = mentions_.find(key);
        std::string seen =
            "after " +
            std::string(HasAllModules() ? "a disk wipe, " : "an outage, ") +
            NodeName(IdOf(stale_)) + " still lacks " + KeyText(key) +
            ", which " + NodeName(IdOf(holder.value_or(*CoOwner(key)))) +
            (holder ? " holds as a hint. " : " has. ");

        t_.Concerns(key);
        seen += mention == mentions_.end()
                    ? "No message named it"
                    : Format("It was last named in a {} from {} to {}",
                             Quoted(message_label(mention->second.kind)),
                             NodeName(mention->second.from),
                             NodeName(mention->second.to));
        seen += Format(". Meanwhile, a round lasted only ten round trips, and "
                       "clients rewrote two other keys every {} ms",
                       conditions_.write_interval_ms);
        if (conditions_.faulty > 0)
            seen += Format(
                ". {} stayed unreachable{}",
                Count(conditions_.faulty, "other node"),
                HasAllModules() ? ", so some hints were undeliverable" : "");
        Violation violation = t_.ViolationOf(
            Format("node {} receives the keys that it lacks within {} of its "
                   "restart",
                   IdOf(stale_), Count(budget_ms / kShortestRoundMs, "round")),
            seen);

        violation.is_summary = true; // the trace would show only the other keys
        throw violation;
    }

    Trial &t_;
    const BusyConditions conditions_;
    bool has_restarted_ = false; // whether the stale node has restarted
    const Setup setup_;
    World world_;
    const Placement placement_;
    const uint32_t stale_;
    std::vector<uint32_t> core_; // the other healthy nodes
    std::vector<std::string> missing_;
    std::vector<BusyClient> clients_;
    std::map<std::string, Mention> mentions_; // by key
};

// Returns two extremes, which are one large range and many small ones, followed
// by random conditions. `spares` is the minimum number of nodes beyond N.
std::vector<BusyConditions> DrawBusyConditions(Trial &t, uint32_t spares)
{
    const auto between = [&](uint32_t min, uint32_t max) {
        return static_cast<uint32_t>(t.Between(min, max));
    };
    const uint32_t n = between(2, 5), nodes = between(n + spares, 10);

    return {{2 + spares, 2, /*tokens=*/1, /*faulty=*/0, /*old_keys=*/100,
             /*write_interval_ms=*/2},
            {9, 5, /*tokens=*/32, /*faulty=*/spares > 0 ? 3u : 6u,
             /*old_keys=*/40, /*write_interval_ms=*/40},
            {nodes, n, between(1, 32), between(0, nodes - 2), between(1, 50),
             between(2, 40)}};
}

// Catches a hint scan that keeps restarting because of new writes or dead
// owners.
GRADED_WORLD(Handoff, MakesProgressInABusyDamagedCluster, /*cases=*/1,
             /*explored=*/0,
             "Healthy nodes deliver their hints to each other while clients "
             "keep writing and other nodes stay faulty.")
{
    for (const BusyConditions &each : DrawBusyConditions(t, /*spares=*/1)) {
        Setup setup = SloppyStoreOf(each.nodes, each.n, /*r=*/1, /*w=*/each.n);

        setup.handoff_ms = kShortestRoundMs;
        BusyCluster(t, setup, each).ExpectRepair();
    }
}

// Part E can be completed without sloppy.c and handoff.c.
bool CanKeepHints(Trial &t)
{
    std::vector<target> targets;

    return CanOpen(SloppyStoreOf(/*nodes=*/2, /*n=*/1, /*r=*/1, /*w=*/1)) &&
           SloppyTargets(t, {1}, {false}, /*n=*/1, &targets) == DYN_OK;
}

// Catches a comparison that restarts after a write or at the end of a round, or
// that waits for hinted handoff.
GRADED_WORLD(AntiEntropy, MakesProgressInABusyDamagedCluster, /*cases=*/1,
             /*explored=*/0,
             "Healthy owners repair every older key while clients keep writing "
             "and other nodes stay faulty. This test also uses sloppy.c and "
             "handoff.c, if they are implemented.")
{
    const auto run = [&](const BusyConditions &each, bool with_hints) {
        Setup setup = (with_hints ? SloppyStoreOf : SyncedStoreOf)(
            each.nodes, each.n, /*r=*/1, /*w=*/1);

        setup.sync_ms = kShortestRoundMs;
        BusyCluster(t, setup, each).ExpectRepair();
    };
    const std::vector<BusyConditions> drawn =
        DrawBusyConditions(t, /*spares=*/0);

    run(drawn[0], /*with_hints=*/false);
    run(drawn[1], /*with_hints=*/false);
    const bool has_hints = CanKeepHints(t);

    run(drawn[2], has_hints);
    run({4, 2, /*tokens=*/8, /*faulty=*/2, /*old_keys=*/10,
         /*write_interval_ms=*/20},
        has_hints);
}

} // namespace
} // namespace judge

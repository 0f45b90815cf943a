// register_interrupted_public_test.cc: public tests of the operations that
// follow a failed or stalled operation (part B).
#include "consistency/linearizable.h"
#include "lab2-quorum/register_fixture.h"

namespace judge
{
namespace
{

enum class Ending { Timeout, Crash, Recovery };

// Ends a stalled operation in the given way, and restores all links. After
// Ending::Recovery, the operation is still pending until its next retry.
void EndStalled(World *world, const Setup &setup, uint32_t node, int op,
                Ending ending)
{
    if (ending == Ending::Crash) {
        world->Crash(node);
        world->Restart(node);
    } else if (ending == Ending::Timeout) {
        Await(world, op, setup.give_up_ms + 3 * setup.retry_ms);
    }
    JoinAll(world);
}

// Starts a put and stalls it after it has reached at most one other replica.
// `ending` selects what then happens to the stalled put.
void InterruptPut(Trial &t, World *world, const Setup &setup, uint32_t node,
                  const std::string &value, Ending ending)
{
    std::vector<uint32_t> reached;

    if (t.Choose(2) == 1)
        reached.push_back(ReplicasOf(setup, "x")[t.Choose(setup.n)]);
    const int put = StartStalledPut(world, setup, node, "x", value, reached);
    EndStalled(world, setup, node, put, ending);
    if (ending == Ending::Recovery)
        Await(world, put, setup.give_up_ms);
}

// Catches an implementation that undoes too much after a failed put, or that
// treats a repeated value as if it had already been written.
GRADED_WORLD(Register, IsLinearizableAfterInterruptedPuts, /*cases=*/3,
             /*explored=*/40,
             "The register stays linearizable if puts time out or are "
             "interrupted, and if clients write the same value again.")
{
    Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");

    setup.give_up_ms = 8 * setup.retry_ms;
    for (const uint32_t writer : {OthersThan(setup, replicas)[0], replicas[0]})
        for (const bool repeats : {false, true}) {
            World world(t, setup);
            uint64_t puts = 0;
            const auto next_value = [&] {
                return ValueName(repeats ? t.Choose(2) : puts++);
            };
            const auto run_without_a_replica = [&](uint32_t node, bool is_put) {
                const uint32_t absent = replicas[t.Choose(setup.n)];

                if (absent != node)
                    CutFromAll(&world, absent);
                ExpectCompletes(&world, setup,
                                is_put ? PutVia(node, "x", next_value())
                                       : GetVia(node, "x"));
                JoinAll(&world);
            };

            for (const Ending ending :
                 {Ending::Timeout, Ending::Crash, Ending::Recovery}) {
                InterruptPut(t, &world, setup, writer, next_value(), ending);
                run_without_a_replica(writer, /*is_put=*/true);
                const uint32_t node = DrawNode(t, setup);
                run_without_a_replica(node, /*is_put=*/t.Choose(3) == 2);
            }
            world.Expect(Linearizable(world.Operations()));
            world.Close();
        }
}

// Runs many operations through one coordinator, to simulate a long uptime.
// Each round uses a new key, which keeps the history easy to check.
class InterruptedSeries
{
  public:
    InterruptedSeries(Trial &t, const Setup &setup, bool is_replica)
        : t_(t), setup_(setup), is_replica_(is_replica), world_(t, setup)
    {
    }

    // Interrupts an operation in its second phase, optionally uses another key,
    // and then runs the next operation on the first key.
    void Run(bool stalls_get, Ending ending, bool other_key, bool then_put)
    {
        const std::string key = NextKey();
        const std::vector<uint32_t> replicas = ReplicasOf(setup_, key);
        const uint32_t holder = is_replica_ ? kCoordinator : replicas[0];
        const uint32_t absent = replicas[replicas[2] == holder ? 1 : 2];
        int op = StartStalledPut(&world_, setup_, kCoordinator, key, "a",
                                 /*reached=*/{holder});

        if (stalls_get) {
            EndStalled(&world_, setup_, kCoordinator, op, Ending::Timeout);
            CutFromAll(&world_, absent);
            op = StartStalledGet(&world_, setup_, kCoordinator, key);
        }
        EndStalled(&world_, setup_, kCoordinator, op, ending);
        if (other_key)
            Complete(/*is_put=*/then_put || t_.Choose(2) == 1, NextKey());
        // The get's quorum includes the replica that holds the partially
        // written value. If possible, the put's quorum excludes that replica.
        CutFromAll(&world_, then_put && !is_replica_ ? holder : absent);
        Complete(then_put, key);
        JoinAll(&world_);
        if (ending == Ending::Recovery)
            Await(&world_, op, setup_.give_up_ms);
    }

    void Finish()
    {
        world_.Expect(Linearizable(world_.Operations()));
        world_.Close();
    }

  private:
    static constexpr uint32_t kCoordinator = Node(1);

    // Returns an unused key for which the coordinator has the required role.
    std::string NextKey()
    {
        for (;;) {
            const std::string key = Format("x{}", ++keys_);
            const uint32_t other =
                OthersThan(setup_, ReplicasOf(setup_, key))[0];

            if ((other != kCoordinator) == is_replica_)
                return key;
        }
    }

    void Complete(bool is_put, const std::string &key)
    {
        ExpectCompletes(&world_, setup_,
                        is_put ? PutVia(kCoordinator, key, "b")
                               : GetVia(kCoordinator, key));
    }

    Trial &t_;
    const Setup setup_;
    const bool is_replica_;
    World world_;
    uint64_t keys_ = 0;
};

// Catches an implementation that keeps state from a failed operation, such as a
// cached write-back, or that forgets the version of a failed put.
GRADED_WORLD(
    Register, RecoversFromInterruptedOperations, /*cases=*/1, /*explored=*/0,
    "After a put or a write-back has stalled, timed out or crashed, the "
    "next operation through the same coordinator is correct.")
{
    Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.give_up_ms = 6 * setup.retry_ms;
    for (const bool is_replica : {false, true}) {
        InterruptedSeries series(t, setup, is_replica);

        for (const Ending ending :
             {Ending::Timeout, Ending::Recovery, Ending::Crash})
            for (const bool stalls_get : {false, true})
                for (const bool other_key : {false, true})
                    for (const bool then_put : {false, true})
                        series.Run(stalls_get, ending, other_key, then_put);
        series.Finish();
    }
}

} // namespace
} // namespace judge

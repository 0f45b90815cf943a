// dotted_store_public_test.cc: public tests of dvv_program.
#include "lab3-vclock/store_model.h"

namespace judge
{
namespace
{

// ---- Part E: dvv_program ----

GRADED_WORLD(DottedStore, KeepsBothOfTwoWritesThroughOneCoordinator, 1, 0,
             "If two clients read the same values and then put through the "
             "same coordinator, both puts are kept.")
{
    Setup setup = StoreOf("dvv", 3, 3, 2, 2);
    World world(t, setup);
    const std::string rule =
        "a put supersedes only the values that its client has read";

    PutValue(&world, 0, "x", "old", -1, 40, rule);
    const int get = GetValues(&world, 1, "x", {"old"}, 20, rule);
    const int b = PutValue(&world, 0, "x", "b", get, 40, rule);
    const int c = PutValue(&world, 0, "x", "c", get, 40, rule);
    int both = -1;
    for (uint32_t node = 0; node < 3; node++)
        both = GetValues(&world, node, "x", {"b", "c"}, 20, rule, {get, b, c});
    PutValue(&world, 0, "x", "blind", -1, 40, rule);
    GetValues(&world, 1, "x", {"b", "c", "blind"}, 20, rule);
    PutValue(&world, 2, "x", "both", both, 40, rule);
    const int all = GetValues(&world, 1, "x", {"both", "blind"}, 20, rule);
    PutValue(&world, 1, "x", "all", all, 40, rule);
    for (uint32_t node = 0; node < 3; node++)
        GetValues(&world, node, "x", {"all"}, 20, rule);
    world.Close();
}

GRADED_WORLD(DottedStore, LosesNothingInWhateverOrderMessagesArrive, 16, 2000,
             "When two clients get and put through the same coordinator, no "
             "acknowledged put is lost, regardless of the order in which "
             "messages arrive.")
{
    Setup setup = StoreOf("dvv", 3, 3, 2, 2);

    setup.order = Order::Chosen;
    ExpectRacingPutsLoseNothing(t, setup);
}

GRADED_SCHEDULES(
    DottedStore, LosesNothingWhicheverMessageIsLate, 1, 1500, 2, 2500,
    "No acknowledged put is lost, no matter which one or two messages are "
    "delayed.")
{
    Setup setup = StoreOf("dvv", 3, 3, 2, 2);

    setup.order = Order::Chosen;
    ExpectRacingPutsLoseNothing(t, setup);
}

GRADED_WORLD(DottedStore, LosesNothingWhateverClientsDo, 10, 600,
             "No put is lost or duplicated when messages are lost, no matter "
             "which nodes the clients use or whether they read before "
             "writing.")
{
    Setup setup =
        StoreOf("dvv", static_cast<uint32_t>(t.Between(3, 5)), 3, 2, 2);
    ReadModifyWriteLoad shoppers;

    shoppers.keys = 2;
    setup.faults = DrawFaults(t, MessageFaultLimits());
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

GRADED_WORLD(DottedStore, LosesNothingWhileNodesCrash, 12, 400,
             "No put is lost or duplicated when nodes crash at any point and "
             "restart from their local stores, no matter what the clients do.")
{
    Setup setup =
        StoreOf("dvv", static_cast<uint32_t>(t.Between(3, 5)), 3, 2, 2);
    ReadModifyWriteLoad shoppers;

    shoppers.clients = 4;
    shoppers.keys = 2;
    setup.faults = DrawFaults(t, Everything());
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

} // namespace
} // namespace judge

#include "lab2-quorum/figures_run.h"

#include "lab2-quorum/register_fixture.h"

namespace judge
{

std::string StaleGet()
{
    Trial trial(nullptr, Choices(std::vector<uint64_t>{}));

    trial.Trace(",\"test\":\"A get right after a put\",\"seed\":\"0x0\","
                "\"case\":0,\"lab\":\"lab2\","
                "\"page\":\"handouts/lab2.html#stale\"");
    Setup setup = RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/1, /*w=*/1);
    setup.read_at_the_end = false;
    World world(trial, setup);
    world.Client({PutVia(Node(1), "x", "a"),
                  PutVia(Node(1), "x", "b").AfterMs(20), GetVia(Node(3), "x"),
                  GetVia(Node(3), "x").AfterMs(20)});
    world.Run();
    world.Close();
    return world.Trace().Text();
}

} // namespace judge
